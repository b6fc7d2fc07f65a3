package io.lockstep.jepsen.nemesis;

import io.lockstep.harness.cluster.Cluster;
import io.lockstep.harness.process.ProblemList;
import io.lockstep.harness.process.Wait;
import java.io.IOException;
import java.util.List;

/**
 * Destroys the last reachable copy of the newest writes. First a minority is partitioned, so only a bare majority gets
 * these writes. Then one node of that majority is damaged or emptied, and the others are killed. The damaged node and
 * the former minority are now a majority by number, but they must not continue without the writes.
 */
final class LastReplicaLossFault implements Fault {
    /** How long the damaged node and the former minority run without the others: enough for several elections. */
    private static final long TEMPTING_MILLIS = 4_000;

    private final Cluster cluster;
    private final List<Integer> down;
    private final Fault behind;
    private final DataCorruptionFault corruption;

    private interface Harm {
        DataCorruptionFault to(Cluster cluster, List<Integer> nodes);
    }

    private LastReplicaLossFault(Cluster cluster, List<Integer> all, Harm harm) {
        int minority = (all.size() - 1) / 2;
        this.cluster = cluster;
        this.behind = NetworkFaults.partition(cluster, all.subList(0, minority));
        this.corruption = harm.to(cluster, all.subList(minority, minority + 1));
        this.down = all.subList(minority + 1, all.size());
    }

    static Fault damaged(Cluster cluster, List<Integer> all) {
        return new LastReplicaLossFault(cluster, all, DataCorruptionFault::logFlipped);
    }

    static Fault emptied(Cluster cluster, List<Integer> all) {
        return new LastReplicaLossFault(cluster, all, DataCorruptionFault::emptied);
    }

    @Override
    public ProblemList begin() throws IOException {
        return behind.begin();
    }

    @Override
    public ProblemList sustain(long millis) throws IOException {
        Wait.millis(millis);
        // Kill the nodes before healing the partition: the partitioned nodes must not get the newest writes from
        // anybody.
        ProblemList problems = cluster.kill(down)
                .and(corruption.killAndCorrupt())
                .and(behind.end())
                .and(corruption.startCorrupted());
        Wait.millis(TEMPTING_MILLIS);
        return problems;
    }

    @Override
    public ProblemList end() throws IOException {
        return cluster.start(down).and(corruption.end());
    }

    @Override
    public String detail() {
        return corruption.detail();
    }
}
