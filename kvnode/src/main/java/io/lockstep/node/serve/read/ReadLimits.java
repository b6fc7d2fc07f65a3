package io.lockstep.node.serve.read;

import io.lockstep.node.error.NoLeaderTimeout;
import java.time.Duration;

/**
 * The limits on reads that wait until this node's state is recent enough. Reads wait in groups called <em>rounds</em>,
 * and each round asks once for the commit index (see {@code ReadRounds}). The timeouts work together as follows:
 *
 * <ul>
 *   <li>No read waits beyond its own deadline. The deadline comes from the client's call, and is at most 7 s in the
 *       future ({@code RpcLimits.Requests.timeout}).
 *   <li>{@code roundTimeout} limits how long a round may take to obtain the commit index. After that time, the round's
 *       reads join a new round, so that one lost message does not make them time out. The leader uses the same timeout
 *       when it determines the index for another member, because that member would ignore a later response. The timeout
 *       is extended while CPU time is short.
 *   <li>Once the commit index is known, only the read's deadline applies. A node that applies entries slowly therefore
 *       responds late, instead of failing the read.
 *   <li>If a read still needs the commit index and there is no leader, the read is refused halfway to its deadline.
 *       {@link NoLeaderTimeout} derives a lower and an upper limit for this wait from {@code electionTimeout}.
 *   <li>{@link #sourceTimeout} limits how long a standby site waits for a response from its source, the site that it
 *       follows. Other rounds may start in the meantime.
 *   <li>{@code pause} is the delay before the next round after a round has failed. It also applies while the reads of
 *       the previous round are still being answered.
 * </ul>
 *
 * @param maxWaiting how many reads may wait. Further reads are refused with {@code TOO_MANY_REQUESTS}. This number is
 *     higher than the limits on calls and on streams combined. Those limits already give each client a share, so a read
 *     does not need a separate permit
 * @param maxUnapplied how many rounds may wait for this node to apply their commit index. At this limit, no new round
 *     starts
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
