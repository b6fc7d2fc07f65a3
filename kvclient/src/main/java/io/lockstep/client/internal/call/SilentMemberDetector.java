package io.lockstep.client.internal.call;

import io.grpc.Status;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Moves calls away from a silent member, as its {@link SilenceRule} decides. All attempts share one timer, which runs
 * only while some are in flight. So a quick call costs only an entry in a set.
 *
 * <p>The lock is shared by the calling threads and the event loops. Calls are sent and cancelled outside it.
 */
final class SilentMemberDetector {
    private final EndpointBalancer balancer;
    private final SilenceRule<EndpointChannel> rule;
    private final Set<CallAttempt<?, ?>> attempts = new LinkedHashSet<>();
    private boolean polling;

    SilentMemberDetector(EndpointBalancer balancer, List<EndpointChannel> channels) {
        this.balancer = balancer;
        this.rule = new SilenceRule<>(channels, System.nanoTime());
    }

    synchronized void add(CallAttempt<?, ?> attempt) {
        attempts.add(attempt);
        if (!polling) {
            polling = true;
            balancer.schedule(SilenceRule.MIN_SILENCE_NANOS, this::poll);
        }
    }

    /** @param answered whether the member has answered, even with an error */
    synchronized void remove(CallAttempt<?, ?> attempt, boolean answered) {
        if (attempts.remove(attempt) && answered) {
            long nowNanos = System.nanoTime();
            rule.answered(attempt.channel(), attempt.sentTracer().nanosUntil(nowNanos), nowNanos);
        }
    }

    synchronized boolean isSilent(EndpointChannel channel) {
        return rule.isSilent(channel);
    }

    private void poll() {
        SilenceRule.Decision<EndpointChannel> decision = decide();
        for (EndpointChannel channel : decision.checks()) {
            StreamHealthCheck.send(channel).thenAccept(status -> checkEnded(channel, status));
        }
        for (var move : decision.moves().entrySet()) {
            balancer.leave(move.getKey(), move.getValue());
            attemptsAt(move.getKey()).forEach(CallAttempt::leaveIfRepeatable);
        }
    }

    private synchronized SilenceRule.Decision<EndpointChannel> decide() {
        long nowNanos = System.nanoTime();
        Map<EndpointChannel, SilenceRule.Waiting> waiting = new HashMap<>();
        for (CallAttempt<?, ?> attempt : attempts) {
            waiting.merge(attempt.channel(), attempt.waiting(nowNanos), SilenceRule.Waiting::and);
            if (attempt.sentTracer().takeProgress()) {
                rule.heard(attempt.channel(), nowNanos);
            }
        }
        SilenceRule.Decision<EndpointChannel> decision = rule.poll(waiting, nowNanos);
        polling = !attempts.isEmpty();
        if (polling) {
            balancer.schedule(decision.pauseNanos(), this::poll);
        }
        return decision;
    }

    private synchronized void checkEnded(EndpointChannel channel, Status status) {
        boolean answered =
                status.isOk() || AttemptFailure.of(status, false, true).evidence() == AttemptFailure.Evidence.SERVER;
        rule.checkEnded(channel, answered, System.nanoTime());
    }

    private synchronized List<CallAttempt<?, ?>> attemptsAt(EndpointChannel channel) {
        return attempts.stream().filter(each -> each.channel() == channel).toList();
    }
}
