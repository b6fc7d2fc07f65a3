package io.lockstep.node.serve.read;

import io.lockstep.node.error.LeaderPatience;
import java.time.Duration;

/**
 * The limits on waiting reads. The timeouts fit together as follows:
 *
 * <ul>
 *   <li>The read's own deadline ends every wait. It comes with the call: at most 7 s from now
 *       ({@code RpcLimits.Requests.timeout}).
 *   <li>{@code roundTimeout} is how long a round may take to find its index. Then its reads join a new round, so that
 *       one lost message does not make them time out. The same timeout applies when the leader finds the index for
 *       another member, because that member would ignore a later answer. It is longer while CPU time is short.
 *   <li>Once the index is known, only the deadline counts: a node that applies slowly answers late, but it answers.
 *   <li>A read that still needs a leader and finds none is refused halfway to its deadline, within limits that
 *       {@link LeaderPatience} derives from {@code electionTimeout}.
 *   <li>{@link #sourceTimeout} is how long a standby waits for its source to answer. Other rounds may start meanwhile.
 *   <li>{@code pause} delays the next round after a failure, or while the last round's reads are still being answered.
 * </ul>
 *
 * @param maxWaiting how many reads may wait; further ones are refused with {@code TOO_MANY_REQUESTS}. It exceeds
 *     the limits on calls and streams together, which have shares, so a read needs no permit of its own
 * @param maxUnapplied how many rounds may wait for this node to apply their index; at this limit no new round starts
 */
public record ReadLimits(
        int maxWaiting, int maxUnapplied, Duration electionTimeout, Duration roundTimeout, Duration pause) {
    public static ReadLimits of(Duration electionTimeout) {
        Duration roundTimeout = electionTimeout.multipliedBy(3).dividedBy(2);
        return new ReadLimits(131_072, 1_000, electionTimeout, roundTimeout, Duration.ofMillis(10));
    }

    /**
     * How long a standby waits for its source to answer: {@code roundTimeout}, but no longer than {@code maxUnapplied}
     * pauses, which limits how many rounds start in the meantime.
     */
    public Duration sourceTimeout() {
        Duration most = pause.multipliedBy(maxUnapplied);
        return roundTimeout.compareTo(most) < 0 ? roundTimeout : most;
    }
}
