package io.lockstep.console.tour;

import io.grpc.Channel;
import io.lockstep.client.Endpoint;
import io.lockstep.client.KvClient;
import io.lockstep.console.fault.FaultInjector.Action;
import io.lockstep.node.embedded.EmbeddedCluster;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** One site of the tour: three members, each with at most one fault. Thread safe. */
final class TourSite implements AutoCloseable {
    static final int MEMBERS = 3;
    static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final EmbeddedCluster cluster;
    private final KvClient client;

    /** Changed under this object's lock. The page's polls read it without the lock, since a restart holds that for long. */
    private final Map<Integer, Action> faults = new ConcurrentHashMap<>();

    private boolean closed;

    TourSite() {
        // A server's default timing, so that a failover takes as long as it would in production.
        this.cluster = EmbeddedCluster.builder(MEMBERS)
                .timing(Duration.ofMillis(100), Duration.ofSeconds(1))
                .start();
        this.client = KvClient.builder()
                .endpoints(cluster.endpoints())
                .timeout(Duration.ofSeconds(10))
                .build();
    }

    KvClient client() {
        return client;
    }

    List<String> addresses() {
        return client.endpoints().stream().map(Endpoint::toString).toList();
    }

    int awaitLeader() {
        cluster.awaitReady(TIMEOUT);
        return cluster.awaitLeader();
    }

    Optional<Channel> leader() {
        return cluster.leader().stream().mapToObj(cluster::channel).findFirst();
    }

    Optional<Action> fault(int member) {
        return Optional.ofNullable(faults.get(member));
    }

    /** Replaces the member's fault. */
    synchronized void apply(Action action, int member) {
        if (closed || faults.get(member) == action) {
            return;
        }
        cluster.resume(member);
        if (faults.get(member) == Action.KILL) {
            cluster.restart(member);
        }
        faults.put(member, action);
        switch (action) {
            case KILL -> cluster.kill(member);
            case PAUSE -> cluster.pause(member);
            case HEAL -> faults.remove(member);
            case SLOW, CUT -> {} // holdSlowMembers and the partition below act on the table
        }
        cluster.partition(IntStream.range(0, MEMBERS)
                .filter(each -> faults.get(each) != Action.CUT)
                .boxed()
                .collect(Collectors.toSet()));
    }

    void applyToAll(Action action) {
        IntStream.range(0, MEMBERS).forEach(member -> apply(action, member));
    }

    synchronized void holdSlowMembers(boolean held) {
        faults.forEach((member, fault) -> {
            if (fault == Action.SLOW && held) {
                cluster.pause(member);
            } else if (fault == Action.SLOW) {
                cluster.resume(member);
            }
        });
    }

    @Override
    public synchronized void close() {
        closed = true;
        client.close();
        cluster.close();
    }
}
