package io.lockstep.jepsen.nemesis;

import io.lockstep.harness.cluster.Cluster;
import io.lockstep.harness.process.Pause;
import java.io.IOException;
import java.util.List;

/**
 * What was written last is with a bare majority, because the others were cut off. Then one of those who have it is damaged or
 * emptied, and the rest of them are down. Those who are there are a majority by number, and must not go on without it.
 */
final class LastCopy implements Fault {
    /** Time for several elections. */
    private static final long TEMPTING_MILLIS = 4_000;

    private final Cluster cluster;
    private final List<Integer> down;
    private final Fault behind;
    private final Damage damage;

    private interface Harm {
        Damage to(Cluster cluster, List<Integer> nodes);
    }

    private LastCopy(Cluster cluster, List<Integer> all, Harm harm) {
        int minority = (all.size() - 1) / 2;
        this.cluster = cluster;
        this.behind = NetworkFaults.apart(cluster, all.subList(0, minority));
        this.damage = harm.to(cluster, all.subList(minority, minority + 1));
        this.down = all.subList(minority + 1, all.size());
    }

    static Fault damaged(Cluster cluster, List<Integer> all) {
        return new LastCopy(cluster, all, Damage::logFlipped);
    }

    static Fault emptied(Cluster cluster, List<Integer> all) {
        return new LastCopy(cluster, all, Damage::emptied);
    }

    @Override
    public String begin() throws IOException {
        return behind.begin();
    }

    @Override
    public String last(long millis) throws IOException {
        Pause.millis(millis);
        // In this order: those who were cut off must not get it from anybody.
        String problems = cluster.kill(down) + damage.harm() + behind.end() + damage.startHarmed();
        Pause.millis(TEMPTING_MILLIS);
        return problems;
    }

    @Override
    public String end() throws IOException {
        return cluster.start(down) + damage.end();
    }

    @Override
    public String detail() {
        return damage.detail();
    }
}
