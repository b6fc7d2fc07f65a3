package io.lockstep.node.state.share.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.node.error.KvException;
import io.lockstep.proto.share.ConflictRule;
import io.lockstep.proto.share.Join;
import io.lockstep.proto.share.Share;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** One seeded run: random steps and faults, and then the healing, after which S7 and S10 must hold. */
final class History implements AutoCloseable {
    private static final int MAX_ROUNDS = 40;

    private final World world;
    private final Oracle oracle;
    private final Clients clients;
    private final Links links;
    private final Operator operator;
    /** Only some runs have each of the heavy faults, so that the others get far without them. */
    private final boolean restores;

    private final boolean expels;

    History(World world) {
        this.world = world;
        this.oracle = new Oracle(world);
        this.clients = new Clients(world, oracle);
        this.links = new Links(world, oracle);
        this.operator = new Operator(world, oracle);
        this.restores = world.disk != null || !world.oneIn(3);
        this.expels = world.oneIn(3);
    }

    void run() {
        Stream.of("a", "b", "c", "d")
                .limit(2 + world.random.nextInt(3))
                .forEach(name -> world.sites.add(new Site(name, world)));
        clients.fill(world.sites.get(0), false);
        join(world.sites.get(1), List.of(world.sites.get(0)));
        world.sites.stream().skip(2).filter(site -> world.oneIn(2)).forEach(site -> join(site, world.sharing()));
        for (int steps = 30 + world.random.nextInt(300); steps > 0; steps--) {
            world.nowMillis += world.oneIn(3) ? 0 : world.random.nextInt(2_000);
            world.count("steps");
            step(world.any(world.sites));
        }
        heal();
        requireAllOldThingsGo();
        if (world.level >= 4) {
            new DiskRollback(world).run();
        }
    }

    private void join(Site site, List<Site> peers) {
        if (world.oneIn(3)) {
            operator.share(site, Join.Keys.OWN, peers);
        } else {
            clients.fill(site, world.disk == null && world.oneIn(40));
            operator.share(site, operator.mayCopy(site) && world.oneIn(3) ? Join.Keys.COPY : Join.Keys.MERGE, peers);
        }
    }

    private void step(Site site) {
        int dice = world.random.nextInt(100);
        if (!site.shares()) {
            if (dice < 5) {
                join(site, world.sharing());
            }
        } else if (dice < 22) {
            clients.write(site);
        } else if (dice < 25) {
            clients.resolve(site);
        } else if (dice < 60) {
            pull(site, world.any(world.others(site)));
        } else if (dice < 62) {
            pullAll();
        } else if (dice < 64) {
            quietHour();
        } else if (dice < 72) {
            sometimesAdvised(links::deliverOldPage);
        } else if (dice < 84) {
            links.tend(site);
        } else {
            disturb(site);
        }
    }

    private void pullAll() {
        world.sharing().forEach(site -> world.others(site).forEach(from -> pull(site, from)));
    }

    /** Makes it likely that deletions are confirmed and forgotten, so that backups become too old. */
    private void quietHour() {
        pullAll();
        pullAll();
        pass(World.RETENTION_MILLIS + 60_000);
        world.sharing().stream().filter(site -> !world.oneIn(3)).forEach(links::tend);
    }

    private void pull(Site site, Site from) {
        if (!site.away && !from.away) {
            sometimesAdvised(() -> links.pull(site, from, false));
        }
    }

    private void sometimesAdvised(Runnable exchange) {
        try {
            exchange.run();
        } catch (KvException.Rejected refusal) {
            world.count("refusals");
            if (world.oneIn(4) || refusal.getMessage().contains("malformed")) {
                operator.followAdvice(refusal);
            }
        }
    }

    private void disturb(Site site) {
        switch (world.random.nextInt(13)) {
            case 0, 1, 2 -> pass(world.oneIn(3) ? World.RETENTION_MILLIS / 2 : World.RETENTION_MILLIS + 60_000);
            case 3 -> {
                site.skewMillis = world.oneIn(5) ? 300_000 : world.random.nextInt(50_000) - 25_000;
                world.tell(site, "skew", site.skewMillis);
            }
            case 4 -> {
                site.away = !site.away && world.oneIn(2);
                world.count("away or back");
            }
            case 5 -> operator.setLinks(site, world.oneIn(4));
            case 6 -> {
                world.tell(site, "restart", "");
                site.restart();
                oracle.check(site, false);
            }
            case 7, 8 -> backUp(site);
            case 9, 10 -> restore(site);
            case 11 -> operator.connect(site);
            default -> {
                if (expels && world.oneIn(2)) {
                    operator.expel(site);
                }
            }
        }
    }

    private void pass(long millis) {
        world.tell("time", "time passes", TimeUnit.MILLISECONDS.toMinutes(millis) + " min");
        world.nowMillis += millis;
    }

    private void backUp(Site site) {
        if (restores) {
            world.tell(site, "backup", site.backups.size());
            site.takeBackup();
        }
    }

    private void restore(Site site) {
        if (!site.backups.isEmpty()) {
            int backup = world.random.nextInt(site.backups.size());
            world.tell(site, "restore", backup);
            site.restore(site.backups.get(backup));
            operator.setLinks(site, world.oneIn(8));
            oracle.check(site, false);
        }
    }

    private void heal() {
        world.tell("operator", "healing", "");
        for (Site site : world.sharing()) {
            operator.connect(site);
            operator.setLinks(site, false);
        }
        comeToRest();
        requireAgreement();
    }

    /** Time stands still here. A round in which no site proposes anything ends the exchange. */
    private void comeToRest() {
        String refused = "";
        for (int round = 0; round < MAX_ROUNDS; round++) {
            boolean busy = false;
            refused = "";
            for (Site site : world.sharing()) {
                busy |= links.tend(site);
                for (Site from : world.others(site)) {
                    try {
                        busy |= links.pull(site, from, true);
                    } catch (KvException.Rejected refusal) {
                        refused = refusal.getMessage();
                        operator.followAdvice(refusal);
                    }
                }
            }
            if (!busy && refused.isEmpty()) {
                return;
            }
        }
        throw new AssertionError(
                refused.isEmpty() ? "S10: the sites don't come to rest" : "S7: a link stays down: " + refused);
    }

    private void requireAgreement() {
        Site first = world.sites.get(0);
        for (Site site : world.sharing()) {
            assertThat(site.share().getStage()).as("S7: the stage of %s", site).isEqualTo(Share.Stage.READY);
            assertThat(site.store.keys("k/", Site.END))
                    .as("S7: the keys of %s and %s", site, first)
                    .isEqualTo(first.store.keys("k/", Site.END));
            assertThat(site.conflicts())
                    .as("S7: the conflicts of %s and %s", site, first)
                    .isEqualTo(first.conflicts());
        }
        first.conflicts().forEach(conflict -> world.count("conflicts at rest"));
    }

    /** Rules 5 and 7 leave nothing behind, and change no key. A dropped conflict may uncover a deletion. */
    private void requireAllOldThingsGo() {
        List<Long> before = keyChanges();
        for (int time = 0; time < 4; time++) {
            pass(World.RETENTION_MILLIS + World.MAX_SKEW_MILLIS);
            comeToRest();
        }
        requireAgreement();
        assertThat(keyChanges()).as("S10: the revisions at rest").isEqualTo(before);
        for (Site site : world.sharing()) {
            assertThat(site.share().getDeletions())
                    .as("deletions that %s never forgets", site)
                    .isZero();
            if (world.rule == ConflictRule.NEWEST) {
                assertThat(site.conflicts())
                        .as("conflicts that %s never drops, without an adopted key", site)
                        .allMatch(conflict ->
                                conflict.getVersionsList().stream().anyMatch(version -> version.getClockMicros() <= 2));
            }
        }
    }

    private List<Long> keyChanges() {
        return world.sharing().stream().map(site -> site.store.keyChanges()).toList();
    }

    @Override
    public void close() {
        world.sites.forEach(Site::close);
    }
}
