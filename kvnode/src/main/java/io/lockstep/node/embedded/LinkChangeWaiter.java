package io.lockstep.node.embedded;

import io.grpc.StatusRuntimeException;
import io.lockstep.api.AuthGrpc;
import io.lockstep.api.AuthStatusRequest;
import io.lockstep.proto.fault.LinkFaultFormatter;
import io.lockstep.proto.fault.LinkFaults;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Waits until the nodes behave as the faults of their links allow, by the rules of {@code kv cut} and {@code kv heal}.
 * It only reads, and never throws: a wait ends with its timeout, or with an interrupt, whose flag stays set. The caller
 * does not hold the cluster's lock, so other threads may add faults meanwhile.
 */
record LinkChangeWaiter(List<RestartableNode> members, Supplier<LinkFaults> faults) {
    private static final Logger LOG = LoggerFactory.getLogger(LinkChangeWaiter.class);
    private static final Duration CATCH_UP_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration CHANGE_TIMEOUT = Duration.ofSeconds(30);
    private static final long ATTEMPT_SECONDS = 2;
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    /** Lets the nodes apply the writes so far, so that a node that is cut off next has them. */
    void catchUp() {
        await(this::servesIfItCan, CATCH_UP_TIMEOUT);
    }

    /** Returns once the majority serves and has caught up, and the others know that they have no leader. */
    void awaitChange() {
        List<Integer> late = await(member -> knowsIfCutOff(member) && servesIfItCan(member), CHANGE_TIMEOUT);
        if (!late.isEmpty() && !Thread.currentThread().isInterrupted()) {
            LOG.warn(
                    "the links have changed, but {} did not react within {} s",
                    LinkFaultFormatter.names(late),
                    CHANGE_TIMEOUT.toSeconds());
        }
    }

    /** Returns the nodes that have not met the condition in time. */
    private List<Integer> await(Predicate<RestartableNode> condition, Duration timeout) {
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        Deque<RestartableNode> missing = new ArrayDeque<>(members);
        while (!missing.isEmpty()
                && System.nanoTime() - deadlineNanos < 0
                && !Thread.currentThread().isInterrupted()) {
            RestartableNode member = missing.remove();
            if (member.canAnswer() && !condition.test(member)) {
                missing.add(member);
                LockSupport.parkNanos(POLL_NANOS);
            }
        }
        return missing.stream().map(RestartableNode::number).sorted().toList();
    }

    private boolean knowsIfCutOff(RestartableNode member) {
        LinkFaults now = faults.get();
        return now.cuts().isEmpty()
                || isInMajority(member, now)
                || member.node().leaderId() == 0;
    }

    /** Reads the auth status, which is linearizable, needs no user, and works at a standby without its source. */
    private boolean servesIfItCan(RestartableNode member) {
        if (!isInMajority(member, faults.get().cuttingDelaysAbove(member.reliableDelay()))) {
            return true;
        }
        try {
            AuthGrpc.newBlockingStub(member.channel())
                    .withDeadlineAfter(ATTEMPT_SECONDS, TimeUnit.SECONDS)
                    .authStatus(AuthStatusRequest.getDefaultInstance());
            return true;
        } catch (StatusRuntimeException notYet) {
            return false;
        }
    }

    private boolean isInMajority(RestartableNode member, LinkFaults links) {
        return links.majority(node -> members.get(node).canAnswer()).contains(member.number());
    }
}
