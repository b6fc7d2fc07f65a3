package io.lockstep.node.embedded;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import io.lockstep.api.DeleteRangeRequest;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.RangeRequest;
import io.lockstep.node.KvNode;
import io.lockstep.node.error.KvError;
import io.lockstep.proto.fault.LinkFaults;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Waits until the nodes agree on a leader and answer calls. It blocks and polls, which is good enough for tests. An
 * interrupt ends a wait with an exception, and its flag stays set.
 */
final class ReadinessWaiter {
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(2);
    private static final long MAX_CALL_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** A key that never exists. Deleting it takes the whole write path and changes nothing, not even the revision. */
    private static final ByteString NO_KEY = ByteString.copyFromUtf8("\0lockstep/ready");

    private final List<RestartableNode> members;
    private final Supplier<LinkFaults> faults;

    ReadinessWaiter(List<RestartableNode> members, Supplier<LinkFaults> faults) {
        this.members = members;
        this.faults = faults;
    }

    /** @param awaited asked before each attempt for the nodes that must answer */
    void await(Supplier<List<Integer>> awaited, Duration timeout) {
        long deadlineNanos = deadlineAfter(timeout);
        String problem = "no leader";
        while (problem != null) {
            List<Integer> nodes = awaited.get();
            if (nodes.isEmpty()) {
                throw new ClusterStartException("none of the running nodes can reach a majority: " + advice());
            }
            if (System.nanoTime() - deadlineNanos > 0) {
                throw new ClusterStartException("the cluster is not ready after " + timeout + ": " + problem);
            }
            problem = agreed(nodes) ? ask(nodes, deadlineNanos) : disagreement(nodes);
            if (problem != null) {
                pause("waiting for the cluster to be ready");
            }
        }
    }

    /** Unlike {@code toNanos}, the conversion saturates. The sum may wrap, since only differences are compared. */
    private static long deadlineAfter(Duration timeout) {
        return System.nanoTime() + Math.max(0, TimeUnit.NANOSECONDS.convert(timeout));
    }

    private static void pause(String activity) {
        ClusterStartException.throwIfInterrupted(activity);
        LockSupport.parkNanos(POLL_NANOS);
    }

    private boolean agreed(List<Integer> nodes) {
        long leader = node(nodes.get(0)).leaderId();
        return leader != 0 && nodes.stream().allMatch(node -> node(node).leaderId() == leader);
    }

    private String disagreement(List<Integer> nodes) {
        StringBuilder text = new StringBuilder("the nodes do not agree on a leader:");
        for (int node : nodes) {
            long leader = node(node).leaderId();
            text.append(" ")
                    .append(members.get(node).name())
                    .append(leader == 0 ? " knows none;" : " follows " + Long.toHexString(leader) + ";");
        }
        return text.append(" ").append(advice()).toString();
    }

    private @Nullable String ask(List<Integer> nodes, long deadlineNanos) {
        try {
            stub(nodes.get(0), deadlineNanos)
                    .deleteRange(DeleteRangeRequest.newBuilder().setKey(NO_KEY).build());
        } catch (StatusRuntimeException e) {
            if (!isReadyAnyway(e)) {
                return members.get(nodes.get(0)).name() + " refuses a write: " + e.getStatus();
            }
        }
        for (int node : nodes) {
            try {
                stub(node, deadlineNanos)
                        .range(RangeRequest.newBuilder().setKey(NO_KEY).build());
            } catch (StatusRuntimeException e) {
                if (!isReadyAnyway(e)) {
                    return members.get(node).name() + " refuses a read: " + e.getStatus();
                }
            }
        }
        return null;
    }

    /**
     * Whether a node that refuses a call in this way is ready nonetheless. With auth enabled, a node checks permissions
     * only after it has caught up. A standby refuses all writes, and also linearizable reads while its source is
     * unreachable.
     */
    private static boolean isReadyAnyway(StatusRuntimeException refusal) {
        String text = String.valueOf(refusal.getStatus().getDescription());
        return Stream.of(
                        KvError.USER_EMPTY,
                        KvError.SITE_FOLLOWS,
                        KvError.SITE_SUPERSEDED,
                        KvError.SITE_UNCONFIRMED,
                        KvError.SOURCE_UNREACHABLE)
                .anyMatch(error -> text.startsWith(error.text()));
    }

    private KVGrpc.KVBlockingStub stub(int node, long deadlineNanos) {
        long left = Math.max(1, Math.min(MAX_CALL_NANOS, deadlineNanos - System.nanoTime()));
        return KVGrpc.newBlockingStub(members.get(node).channel()).withDeadlineAfter(left, TimeUnit.NANOSECONDS);
    }

    OptionalInt leader(List<Integer> nodes) {
        return nodes.stream()
                .filter(node -> node(node).isLeader())
                .max(Comparator.comparingLong(node -> node(node).term()))
                .map(OptionalInt::of)
                .orElse(OptionalInt.empty());
    }

    int awaitLeader(Supplier<List<Integer>> nodes, Duration timeout) {
        long deadlineNanos = deadlineAfter(timeout);
        OptionalInt leader = leader(nodes.get());
        while (leader.isEmpty()) {
            if (System.nanoTime() - deadlineNanos > 0) {
                throw new ClusterStartException("no node leads after " + timeout + ": " + advice());
            }
            pause("waiting for a leader");
            leader = leader(nodes.get());
        }
        return leader.getAsInt();
    }

    /** Names the test's own faults, which are the likeliest cause and leave nothing in the log. */
    private String advice() {
        LinkFaults links = faults.get();
        String injected = members.stream()
                .flatMap(member -> member.describeFault(links).stream())
                .collect(Collectors.joining("; "));
        return injected.isEmpty()
                ? "see the log"
                : injected + "; heal() ends cuts and delays, and recover() all faults";
    }

    private KvNode node(int number) {
        return members.get(number).node();
    }
}
