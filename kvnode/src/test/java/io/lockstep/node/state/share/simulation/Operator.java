package io.lockstep.node.state.share.simulation;

import io.lockstep.node.error.KvException;
import io.lockstep.proto.log.Command;
import io.lockstep.proto.share.ChangeShareRequest;
import io.lockstep.proto.share.Join;
import io.lockstep.proto.share.SetLinks;
import io.lockstep.proto.share.Share;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Runs the commands of {@code kv site}, and follows the advice in refusals. */
final class Operator {
    private static final Pattern REJOIN = Pattern.compile("at site (\\w+), run kv site share .* --copy");
    private static final Pattern ACCEPT_CLOCK = Pattern.compile("kv site accept-clock (\\w+) at site (\\w+)");

    private final World world;
    private final Oracle oracle;

    Operator(World world, Oracle oracle) {
        this.world = world;
        this.oracle = oracle;
    }

    /** Lets a site join the given ones, each of which learns of it. */
    void share(Site site, Join.Keys keys, List<Site> peers) {
        world.tell(site, (site.shares() ? "rejoin " : "join ") + keys, peers);
        if (keys == Join.Keys.COPY) {
            site.knowledge.clear();
        } else if (keys == Join.Keys.MERGE) {
            // A merge skips the check in both directions, so a restored peer keeps what this site has deleted.
            oracle.mayBringBackKeys(site);
            peers.stream()
                    .filter(peer -> peer.shares() && peer.share().getFormerCount() > 0)
                    .forEach(oracle::mayBringBackKeys);
        }
        if (keys != Join.Keys.OWN || !site.shares()) {
            // A newcomer can't tell that one of its peers has expelled another, and passes that one's old rows on.
            peers.stream().filter(this::wasExpelled).forEach(oracle::mayBringBackKeys);
        }
        join(site, keys, peers);
        peers.forEach(peer -> join(peer, Join.Keys.OWN, List.of(site)));
    }

    private boolean wasExpelled(Site site) {
        return world.others(site).stream()
                .flatMap(other -> other.share().getExpelledList().stream())
                .anyMatch(expelled -> expelled.getSite().equals(site.name));
    }

    private void join(Site site, Join.Keys keys, List<Site> peers) {
        Join.Builder join = Join.newBuilder()
                .setSite(site.name)
                .setRule(world.rule)
                .setRetentionMillis(World.RETENTION_MILLIS)
                .setKeys(keys);
        peers.forEach(peer -> join.addPeersBuilder().setSite(peer.name).addEndpoints("http://" + peer.name));
        boolean copies = keys == Join.Keys.COPY
                || (keys == Join.Keys.OWN && site.shares() && site.share().getStage() == Share.Stage.COPYING);
        Map<String, String> unadopted = copies ? Map.of() : oracle.unadopted(site);
        site.mustRun(change(ChangeShareRequest.newBuilder().setJoin(join)));
        oracle.adopted(site, unadopted);
        oracle.check(site, true);
    }

    /** Makes sure that the site and each other one are peers. */
    void connect(Site site) {
        List<Site> strangers = world.others(site).stream()
                .filter(other -> site.peer(other).isEmpty() || other.peer(site).isEmpty())
                .toList();
        if (!strangers.isEmpty()) {
            share(site, Join.Keys.OWN, strangers);
        }
    }

    /** Expels the site at all others. */
    void expel(Site site) {
        for (Site other : world.others(site)) {
            if (other.peer(site).isPresent() && other.share().getStage() != Share.Stage.COPYING) {
                world.tell(other, "expel", site);
                other.mustRun(change(ChangeShareRequest.newBuilder().setExpel(site.name)));
            }
        }
    }

    void setLinks(Site site, boolean cut) {
        if (site.share().getPeersList().stream().anyMatch(peer -> peer.getCut() != cut)) {
            world.tell(site, cut ? "cut" : "heal", "");
            site.mustRun(change(ChangeShareRequest.newBuilder()
                    .setLinks(SetLinks.newBuilder().setCut(cut))));
        }
    }

    void followAdvice(KvException.Rejected refusal) {
        String text = refusal.getMessage();
        Matcher rejoin = REJOIN.matcher(text);
        Matcher clock = ACCEPT_CLOCK.matcher(text);
        if (text.contains("malformed")) {
            throw refusal;
        } else if (rejoin.find()) {
            world.tell("operator", "advice", text.substring(0, rejoin.start()));
            Site site = world.named(rejoin.group(1));
            share(site, mayCopy(site) && world.oneIn(2) ? Join.Keys.COPY : Join.Keys.MERGE, world.others(site));
        } else if (clock.find()) {
            Site site = world.named(clock.group(2));
            world.tell(site, "accept clock", clock.group(1));
            site.mustRun(change(ChangeShareRequest.newBuilder().setAcceptClock(clock.group(1))));
        }
    }

    /** One site at a time becomes a copy, so that there is always something to copy. */
    boolean mayCopy(Site site) {
        return world.sharing().stream().noneMatch(each -> each.share().getStage() == Share.Stage.COPYING)
                && !world.others(site).isEmpty();
    }

    private static Command.Builder change(ChangeShareRequest.Builder change) {
        return Command.newBuilder().setChangeShare(change.setPrefix(Site.PREFIX));
    }
}
