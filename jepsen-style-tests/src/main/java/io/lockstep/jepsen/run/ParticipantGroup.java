package io.lockstep.jepsen.run;

import io.lockstep.harness.cluster.Cluster;
import io.lockstep.jepsen.client.Parallel;
import io.lockstep.jepsen.nemesis.FaultKind;
import io.lockstep.jepsen.nemesis.Nemesis;
import io.lockstep.jepsen.participant.LeaseParticipant;
import io.lockstep.jepsen.participant.LockParticipant;
import io.lockstep.jepsen.participant.Participant;
import io.lockstep.jepsen.participant.ParticipantHistory;
import io.lockstep.jepsen.participant.RecipeParticipant;
import io.lockstep.jepsen.participant.TimelineParticipant;
import io.lockstep.jepsen.participant.WatchParticipant;
import io.lockstep.jepsen.recipe.numbered.NumberedWriteRunner;
import io.lockstep.jepsen.workload.BackgroundWorkload;
import io.lockstep.jepsen.workload.MixWorkload;
import io.lockstep.jepsen.workload.StandbyWorkload;
import io.lockstep.jepsen.workload.WatchWorkload;
import io.lockstep.jepsen.workload.WorkloadCatalog;
import java.net.InetSocketAddress;
import java.util.List;

/** The participants that a workload runs alongside its client threads: watches, leases, locks or recipes. */
record ParticipantGroup(List<Participant> all) implements AutoCloseable {
    static ParticipantGroup of(TestOptions options, Cluster cluster) {
        long seed = options.seed();
        boolean losesWrites = options.faults().stream().anyMatch(FaultKind::losesWrites);
        return new ParticipantGroup(
                switch (options.workload()) {
                    case StandbyWorkload.NAME ->
                        losesWrites
                                ? List.of()
                                : List.of(
                                        watchers(StandbyWorkload.SOME_KEY, cluster, seed),
                                        leases(cluster, seed),
                                        numbered(cluster, options));
                    case WatchWorkload.NAME -> List.of(watchers(WatchWorkload.SOME_KEY, cluster, seed));
                    case BackgroundWorkload.LEASE ->
                        List.of(leases(cluster, seed).withLateHolders());
                    case BackgroundWorkload.LOCK -> List.of(locks(cluster, seed));
                    case BackgroundWorkload.RECIPES -> List.of(recipes(cluster, seed));
                    case BackgroundWorkload.MANAGED -> List.of(managed(cluster, seed));
                    case BackgroundWorkload.ONCE -> List.of(numbered(cluster, options));
                    case BackgroundWorkload.TIMELINES -> List.of(new TimelineParticipant(cluster));
                    case MixWorkload.NAME ->
                        List.of(
                                watchers(MixWorkload.SOME_KEY, cluster, seed),
                                leases(cluster, seed),
                                locks(cluster, seed));
                    default -> List.of();
                });
    }

    private static Participant watchers(String someKey, Cluster cluster, long seed) {
        String prefix = someKey.substring(0, someKey.indexOf('/') + 1);
        return new WatchParticipant(cluster.hosts(), cluster.clientPort(), prefix, someKey, cluster::compactedTo, seed);
    }

    private static LeaseParticipant leases(Cluster cluster, long seed) {
        return new LeaseParticipant(
                cluster.hosts(), cluster.clientPort(), BackgroundWorkload.OTHERS_PREFIX + "lease/", seed);
    }

    private static Participant locks(Cluster cluster, long seed) {
        return new LockParticipant(cluster.hosts(), cluster.clientPort(), BackgroundWorkload.OTHERS_PREFIX, seed);
    }

    private static Participant recipes(Cluster cluster, long seed) {
        return RecipeParticipant.withOwnLeases(
                cluster.hosts(), cluster.clientPort(), BackgroundWorkload.OTHERS_PREFIX, seed);
    }

    private static Participant numbered(Cluster cluster, TestOptions options) {
        var members = cluster.hosts().stream()
                .map(host -> new InetSocketAddress(host, cluster.clientPort()))
                .toList();
        boolean newTimelines = WorkloadCatalog.hasSites(options.workload())
                || options.faults().stream().anyMatch(fault -> fault.group() == FaultKind.Group.OPERATOR);
        return RecipeParticipant.numbered(
                new NumberedWriteRunner(members, BackgroundWorkload.OTHERS_PREFIX, options.seed()), newTimelines);
    }

    private static Participant managed(Cluster cluster, long seed) {
        return RecipeParticipant.managed(cluster.hosts(), cluster.clientPort(), BackgroundWorkload.OTHERS_PREFIX, seed);
    }

    boolean holdLeases() {
        return all.stream().anyMatch(LeaseParticipant.class::isInstance);
    }

    /** Makes the participants stop changing the store. Call it after all faults are undone. */
    void settle() {
        Parallel.each(all, participant -> participant.settle(Nemesis.RECOVERY));
    }

    /** Waits until the participants have finished, and returns their records. */
    List<ParticipantHistory> histories(long lastRevision) {
        return all.stream()
                .map(participant -> {
                    participant.awaitEnd(lastRevision, Nemesis.RECOVERY);
                    return participant.history();
                })
                .toList();
    }

    @Override
    public void close() {
        all.forEach(Participant::close);
    }
}
