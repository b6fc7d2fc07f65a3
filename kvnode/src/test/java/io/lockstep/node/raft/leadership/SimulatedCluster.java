package io.lockstep.node.raft.leadership;

import io.lockstep.node.raft.leadership.SimulatedFault.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/** The clock, the network and the faults of some voters and one learner. Times are in milliseconds. */
final class SimulatedCluster {
    static final long MILLI = 1_000_000;
    private static final int DEAD_PEER_MILLIS = 2_000;

    /** Each has its own threads, so after a pause they resume in any order. */
    enum Channel {
        TIMER,
        CONTROL,
        DATA
    }

    private record Event(long time, long number, Runnable action) implements Comparable<Event> {
        @Override
        public int compareTo(Event other) {
            return time == other.time ? Long.compare(number, other.number) : Long.compare(time, other.time);
        }
    }

    final SplittableRandom random;
    final int voters;
    final List<SimulatedFault> faults;
    final List<SimulatedMember> members = new ArrayList<>();
    /** What the members did, for the message of a failed test. */
    final List<String> history = new ArrayList<>();

    /** Whether the followers have no writes to forward, so that they call the leader only if it asks them to. */
    final boolean isIdle;

    long now;
    long committedAt;

    private final Queue<Event> events = new PriorityQueue<>();
    private final int[] resumeDelays;
    private final int thinPeriod;
    private long eventCount;

    SimulatedCluster(int voters, List<SimulatedFault> faults, long seed) {
        this.random = new SplittableRandom(seed);
        this.voters = voters;
        this.faults = faults;
        this.isIdle = seed % 4 == 3;
        this.resumeDelays = random.ints(Channel.values().length, 0, 5).toArray();
        this.thinPeriod = random.nextInt(1_500, 4_000);
        for (int id = 1; id <= voters + 1; id++) {
            members.add(new SimulatedMember(this, id));
        }
        members.forEach(SimulatedMember::start);
        member(1).raft.standForElection();
        faults.forEach(
                fault -> at(fault.fromMillis(), () -> member(fault.member()).onFault(fault)));
    }

    SimulatedMember member(long id) {
        return members.get((int) id - 1);
    }

    long nanos() {
        return now * MILLI;
    }

    void runUntil(long end) {
        while (!events.isEmpty() && events.element().time() <= end) {
            Event event = events.remove();
            now = event.time();
            event.action().run();
        }
        now = end;
    }

    void note(int member, String what) {
        history.add(now + " ms: member " + member + " " + what);
    }

    private void at(long time, Runnable action) {
        events.add(new Event(time, eventCount++, action));
    }

    /** Runs the action in the process of a member, which may be paused or gone by then. */
    void run(int member, Channel channel, long time, Runnable action) {
        at(time, () -> {
            long resumesAt = resumesAt(member);
            if (resumesAt > now) {
                run(member, channel, resumesAt + resumeDelays[channel.ordinal()], action);
            } else if (!member(member).isDown) {
                action.run();
            }
        });
    }

    /** Sends a request, on a connection that the sender has opened. */
    void send(int from, int to, Channel channel, Runnable delivery) {
        if (!isBlocked(from, to, now)) {
            respond(from, to, channel, delivery);
        }
    }

    /** Sends a response, on the connection of its request. */
    void respond(int from, int to, Channel channel, Runnable delivery) {
        boolean isTooLarge = channel == Channel.DATA && (has(Kind.WRONG_MTU, from) || has(Kind.WRONG_MTU, to));
        if (isTooLarge || isCut(from, to, now)) {
            return;
        }
        long arrival = now + 2;
        if (isThin(from, to) && (member(from).raft.leads() || member(to).raft.leads())) {
            boolean isHeldUp = channel == Channel.CONTROL && now % thinPeriod > 300;
            arrival = isHeldUp ? now - now % thinPeriod + thinPeriod : now + 100;
        }
        run(to, channel, arrival, delivery);
    }

    /** A member that is short of CPU runs for 0.1 s of each 0.5 s. */
    private long resumesAt(int member) {
        long end = now;
        for (SimulatedFault fault : faults) {
            if (fault.member() == member && fault.isOn(now) && fault.kind() == Kind.PAUSE) {
                end = Math.max(end, fault.untilMillis());
            } else if (fault.member() == member && fault.isOn(now) && fault.kind() == Kind.SHORT_OF_CPU) {
                end = Math.max(end, now % 500 < 100 ? now : now - now % 500 + 500);
            }
        }
        return end;
    }

    boolean has(Kind kind, int member) {
        return had(kind, member, now);
    }

    boolean had(Kind kind, int member, long time) {
        for (SimulatedFault fault : faults) {
            if (fault.kind() == kind && fault.member() == member && fault.isOn(time)) {
                return true;
            }
        }
        return false;
    }

    private boolean hadLink(Kind kind, int one, int other, long time) {
        for (SimulatedFault fault : faults) {
            if (fault.kind() == kind && fault.joins(one, other) && fault.isOn(time)) {
                return true;
            }
        }
        return false;
    }

    private boolean isThin(int one, int other) {
        return hadLink(Kind.THIN_LINK, one, other, now);
    }

    boolean isCut(int one, int other, long time) {
        return had(Kind.ISOLATION, one, time)
                || had(Kind.ISOLATION, other, time)
                || hadLink(Kind.CUT_LINK, one, other, time);
    }

    /** Whether a firewall blocks the connections that one member opens to another. */
    boolean isBlocked(int from, int to, long time) {
        for (SimulatedFault fault : faults) {
            boolean hits =
                    fault.kind() == Kind.BLOCKED_PORT || (fault.kind() == Kind.BLOCKED_DIAL && fault.other() == from);
            if (hits && fault.member() == to && fault.isOn(time)) {
                return true;
            }
        }
        return false;
    }

    /** Whether a member still has a connection to a peer, which it drops after a silence. */
    boolean isConnected(int member, int peer) {
        return !member(peer).isDown && !(isSilent(member, peer, now) && isSilent(member, peer, now - DEAD_PEER_MILLIS));
    }

    private boolean isSilent(int member, int peer, long time) {
        return isCut(member, peer, time) || isBlocked(member, peer, time) || had(Kind.PAUSE, peer, time);
    }

    /** Whether the writes of a majority's clients can reach this member. */
    boolean isCalledByMajority(int id) {
        long blocked = IntStream.of(member(id).otherVoterIds)
                .filter(voter -> isBlocked(voter, id, now))
                .count();
        return 2 * (voters - blocked) > voters;
    }
}
