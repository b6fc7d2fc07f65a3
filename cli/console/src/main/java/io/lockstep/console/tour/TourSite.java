package io.lockstep.console.tour;

import io.grpc.Channel;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.client.Endpoint;
import io.lockstep.client.KvClient;
import io.lockstep.console.fault.FaultInjector;
import io.lockstep.console.fault.FaultInjector.Action;
import io.lockstep.node.embedded.EmbeddedCluster;
import io.lockstep.proto.fault.LinkFaults;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;

/** One site of the tour: three members, whose faults act as those of {@code kv up} do. Thread safe. */
final class TourSite implements AutoCloseable {
    static final int MEMBERS = 3;
    static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final EmbeddedCluster cluster;
    private final KvClient client;

    /**
     * The members that are killed or paused. It and {@code links} change under this object's lock. The page's polls read
     * them without the lock, since a fault holds that for long.
     */
    private final Map<Integer, Action> down = new ConcurrentHashMap<>();

    private volatile LinkFaults links = LinkFaults.none(MEMBERS);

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
        return Optional.ofNullable(down.get(member)).or(() -> Optional.ofNullable(Action.ofLinks(links, member)));
    }

    synchronized void apply(Action action, int member) {
        if (closed) {
            return;
        }
        switch (action) {
            case CUT -> {
                links = links.cut(Set.of(member));
                cluster.cut(member);
            }
            case SLOW -> slowDown(member);
            case PAUSE, KILL -> takeDown(action, member);
            case HEAL -> heal(List.of(member));
        }
    }

    synchronized void applyToAll(Action action) {
        List<Integer> all = IntStream.range(0, MEMBERS).boxed().toList();
        if (action != Action.HEAL) {
            all.stream().filter(member -> down.get(member) != Action.KILL).forEach(member -> apply(action, member));
        } else if (!closed) {
            heal(all);
        }
    }

    private void slowDown(int member) {
        if (links.cut(Set.of(member)).equals(links)) {
            throw new CommandFailed("the links of this member are cut, so they can't be slow: press Heal first");
        }
        links = links.slow(Set.of(member), FaultInjector.DELAY);
        cluster.cut(FaultInjector.DELAY, member);
    }

    private void takeDown(Action action, int member) {
        if (down.get(member) == Action.KILL) {
            throw new CommandFailed("this member does not run: Heal starts it");
        }
        down.put(member, action);
        if (action == Action.KILL) {
            cluster.kill(member);
        } else {
            cluster.pause(member);
        }
    }

    private void heal(List<Integer> members) {
        for (int member : members) {
            cluster.resume(member);
            if (down.get(member) == Action.KILL) {
                cluster.restart(member);
            }
            down.remove(member);
        }
        links = LinkFaults.none(MEMBERS);
        cluster.heal();
        if (down.size() <= MEMBERS / 2) {
            cluster.awaitReady(TIMEOUT);
        }
    }

    @Override
    public synchronized void close() {
        closed = true;
        client.close();
        cluster.close();
    }
}
