package io.lockstep.node.archive;

import io.lockstep.node.archive.ModelStore.Write;
import io.lockstep.proto.site.History;
import io.lockstep.proto.site.Timeline;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/** Weeks to months of the clusters that write one archive. Each kind of trouble occurs in about a third of the lives. */
final class ModelArchiveHistory {
    private static final long HOUR = Duration.ofHours(1).toMillis();
    private static final long[] JUMPS = {HOUR, 2 * HOUR, 72 * HOUR, 365 * 24 * HOUR};
    private static final int STEPS = 50;

    enum Trouble {
        WRONG_CLOCKS,
        LOST_OBJECTS,
        GAPS,
        FORKS
    }

    final Random random;
    final ModelStore store = new ModelStore();
    final Set<Trouble> troubles = EnumSet.noneOf(Trouble.class);
    final List<ModelCluster> clusters = new ArrayList<>();
    final Map<LeaderRun, ModelCluster> writers = new HashMap<>();
    long now = 20_000 * ModelCluster.DAY;
    private int ids;
    private ModelCluster main;
    private ModelCluster.Image image;

    ModelArchiveHistory(long seed) throws IOException {
        random = new Random(new SplittableRandom(seed).nextLong());
        Stream.of(Trouble.values()).filter(trouble -> random.nextInt(3) == 0).forEach(troubles::add);
        main = start(fresh());
        image = main.image();
        long pace = HOUR << random.nextInt(7);
        for (int step = 0; step < STEPS; step++) {
            pass(pace, random.nextInt(8) > 0);
            happen();
        }
        if (random.nextBoolean()) {
            pass(HOUR, true);
        }
    }

    int nextId() {
        return ++ids;
    }

    private void pass(long maxMillis, boolean isStoreUp) throws IOException {
        List<ModelCluster> alive =
                clusters.stream().filter(cluster -> cluster.diedMillis > now).toList();
        for (int writes = random.nextInt(4); writes > 0; writes--) {
            now += 1 + random.nextLong(maxMillis / 3);
            alive.get(random.nextInt(alive.size())).write();
        }
        now += 1 + random.nextLong(maxMillis / 3);
        for (ModelCluster cluster : isStoreUp ? alive : List.<ModelCluster>of()) {
            cluster.archive();
        }
        now += 2_000;
    }

    private void happen() throws IOException {
        int dice = random.nextInt(40);
        if (dice < 3) {
            main.elect();
            main.offsetMillis = random.nextInt(-400, 400);
        } else if (dice == 3) {
            main.write();
            main.depose();
        } else if (dice == 4) {
            image = main.image();
        } else if (dice < 9 && troubles.contains(Trouble.values()[dice - 5])) {
            switch (Trouble.values()[dice - 5]) {
                case WRONG_CLOCKS -> jump();
                case LOST_OBJECTS ->
                    store.names.remove(store.names
                            .all()
                            .get(random.nextInt(store.names.all().size())));
                case GAPS -> {
                    pass(HOUR, false);
                    main.cutLog();
                }
                case FORKS -> fork();
            }
        }
    }

    private void jump() throws IOException {
        main.offsetMillis = JUMPS[random.nextInt(JUMPS.length)] * (random.nextBoolean() ? 1 : -1);
        if (random.nextBoolean()) {
            main.elect();
        }
        for (int steps = random.nextInt(4); steps >= 0; steps--) {
            pass(HOUR / 2, random.nextInt(4) > 0);
        }
        main.offsetMillis = 0;
        pass(HOUR / 10, random.nextBoolean());
    }

    /** Disks are set back, wiped or restored. The former cluster may continue. */
    private void fork() throws IOException {
        main.diedMillis = random.nextInt(4) == 0 ? Long.MAX_VALUE : now;
        now += 60_000;
        main = start(
                switch (random.nextInt(3)) {
                    case 0 -> image;
                    case 1 -> fresh();
                    default -> restored();
                });
    }

    private ModelCluster start(ModelCluster.Image disks) throws IOException {
        ModelCluster cluster = new ModelCluster(this, disks);
        clusters.add(cluster);
        cluster.archive();
        return cluster;
    }

    private Timeline.Builder timeline(long parentRevision) {
        return Timeline.newBuilder()
                .setId(nextId())
                .setParentRevision(parentRevision)
                .setStartedMillis(now);
    }

    private ModelCluster.Image fresh() {
        return new ModelCluster.Image(
                1,
                List.of(new Write(nextId(), 0, 1, now, now)),
                History.newBuilder().addTimelines(timeline(1)).build(),
                0);
    }

    private ModelCluster.Image restored() {
        List<Write> log = new ArrayList<>(image.log());
        Timeline.Builder timeline = timeline(log.get(log.size() - 1).revision()).setCause(Timeline.Cause.RESTORE);
        log.add(new Write(nextId(), log.size(), now, now, now));
        return new ModelCluster.Image(
                nextId(),
                log,
                image.history().toBuilder().addTimelines(timeline).build(),
                now);
    }

    /** After a pause, a clock that is behind may not fall. Its own objects then expire by that clock. */
    void onExpiry(List<ObjectName> deleted) {
        for (ObjectName name : deleted) {
            if (Math.min(name.millis(), store.objects.get(name).trueMillis())
                    > now - ModelCluster.RETENTION.toMillis()) {
                throw new AssertionError("retention has deleted an object of the window: " + name);
            }
        }
    }
}
