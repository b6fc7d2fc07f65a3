package io.lockstep.node.raft.leadership;

import com.google.protobuf.ByteString;
import io.lockstep.node.raft.transport.PeerTransport;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongPredicate;

/**
 * Asks other members to call back on the connection that carries their forwarded writes, and responds to the same
 * request from them. The response says whether the member could win an election without the vote of the one who asks.
 * See {@link InboundSilenceRule}.
 */
final class CallbackProbe {
    private static final String KIND = "call-back";

    /** Needs no handler, because only its arrival matters. */
    private static final String CALLBACK_KIND = "callback";

    private static final ByteString NEEDS_YOUR_VOTE = ByteString.copyFromUtf8("needs-your-vote");

    private final PeerTransport transport;
    private final Duration timeout;

    /** The members with a request in flight. Added by the watchdog, removed by event loops. */
    private final Set<Long> asked = ConcurrentHashMap.newKeySet();

    /** Written by event loops, read by the watchdog. */
    private final Set<Long> electable = ConcurrentHashMap.newKeySet();

    /** @param reachesMajorityWithout is called by event loops */
    CallbackProbe(PeerTransport transport, Duration timeout, LongPredicate reachesMajorityWithout) {
        this.transport = transport;
        this.timeout = timeout;
        transport.calls().handle(KIND, (from, payload) -> {
            transport.calls().notify(from, CALLBACK_KIND, ByteString.EMPTY);
            return CompletableFuture.completedFuture(
                    reachesMajorityWithout.test(from) ? ByteString.EMPTY : NEEDS_YOUR_VOTE);
        });
    }

    Observation.Calls of(long memberId) {
        return new Observation.Calls(transport.callSilenceNanos(memberId), electable.contains(memberId));
    }

    void ask(List<Long> others) {
        others.stream().filter(asked::add).forEach(this::ask);
    }

    private void ask(long member) {
        transport.clientCalls().call(member, KIND, ByteString.EMPTY, timeout).whenComplete((response, failure) -> {
            if (failure == null && response.isEmpty()) {
                electable.add(member);
            } else {
                electable.remove(member);
            }
            asked.remove(member);
        });
    }
}
