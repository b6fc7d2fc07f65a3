package io.lockstep.node.raft.leadership;

import io.lockstep.node.raft.leadership.FailoverRules.Contact;
import io.lockstep.node.raft.leadership.FailoverRules.Moment;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Random;
import java.util.Set;

/** The followers of a lost leader, each with {@link FailoverRules} around a model of JRaft's pre-vote. Times are in milliseconds. */
final class SimulatedPreVote {
    static final int TIMEOUT = 1_000;
    private static final long MILLI = 1_000_000;

    /** @param faultPercent how many messages are lost, and how many are repeated */
    record Network(int maxDelay, int faultPercent) {}

    private record Event(long time, Runnable action) {}

    final Random random;
    final List<Follower> followers = new ArrayList<>();

    private final Network network;
    private final Queue<Event> events = new PriorityQueue<>(Comparator.comparingLong(Event::time));
    private final Map<Follower, Long> passed = new LinkedHashMap<>();
    private long time;

    SimulatedPreVote(int voters, Network network, long seed) {
        this.random = new Random(new Random(seed).nextLong());
        this.network = network;
        for (int number = 1; number < voters; number++) {
            followers.add(new Follower("n" + number, seed % 2 == 0 ? 0 : random.nextInt(3)));
        }
    }

    /** Returns the times at which members have passed. No real vote follows, so the others keep trying. */
    List<Long> runUntil(long end) {
        while (!events.isEmpty() && events.peek().time() < end) {
            time = events.peek().time();
            events.remove().action().run();
        }
        return List.copyOf(passed.values());
    }

    void at(long when, Runnable action) {
        events.add(new Event(when, action));
    }

    private void send(Runnable delivery) {
        int fate = random.nextInt(100);
        int copies = fate < network.faultPercent() ? 0 : fate < 2 * network.faultPercent() ? 2 : 1;
        for (int copy = 0; copy < copies; copy++) {
            at(time + 1 + random.nextInt(network.maxDelay()), delivery);
        }
    }

    private Moment now() {
        return new Moment(new Contact(1, 0), time * MILLI);
    }

    final class Follower {
        private final String name;
        private final int lastIndex;
        private final FailoverRules rules;
        private final Set<Follower> grants = new HashSet<>();
        private long scheduledNanos = -1;

        Follower(String name, int lastIndex) {
            this.name = name;
            this.lastIndex = lastIndex;
            this.rules = new FailoverRules(name, TIMEOUT * MILLI);
        }

        void loseLeader() {
            rules.onLeaderLost(followers.stream().map(each -> each.name).toList(), now());
            scheduleTurn();
        }

        private void scheduleTurn() {
            long nanos = rules.nextTurnNanos(now()).orElse(scheduledNanos);
            if (nanos != scheduledNanos) {
                scheduledNanos = nanos;
                at(nanos / MILLI, this::takeTurn);
            }
        }

        private void takeTurn() {
            if (rules.takeTurn(now()) && !passed.containsKey(this)) {
                grants.clear();
                followers.stream().filter(other -> other != this).forEach(other -> send(() -> other.onRequest(this)));
            }
            scheduleTurn();
        }

        private void onRequest(Follower candidate) {
            if (rules.isLeaderLost(now())
                    && candidate.lastIndex >= lastIndex
                    && rules.grants(candidate.name, candidate.lastIndex == lastIndex, now())) {
                send(() -> candidate.onGrant(this));
            }
            scheduleTurn();
        }

        private void onGrant(Follower voter) {
            if (rules.countsGrantOf(voter.name, now()) && grants.add(voter) && 2 * grants.size() >= followers.size()) {
                passed.putIfAbsent(this, time);
            }
        }
    }
}
