package io.lockstep.node.raft;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/** Asks other members whether they are healthy, which means that their work progresses. Also answers that question. */
final class PeerHealth {
    static final String KIND = "pace";

    private static final ByteString HEALTHY = ByteString.EMPTY;
    private static final ByteString SLOW = ByteString.copyFromUtf8("slow");

    private final PeerMessenger messenger;
    private final Duration timeout;

    /** The members with a question in flight. Added by the watchdog, removed by event loops. */
    private final Set<Long> asked = ConcurrentHashMap.newKeySet();

    /** The latest answers, by member id. Written by event loops; read and replaced by the watchdog. */
    private Map<Long, Boolean> answers = new ConcurrentHashMap<>();

    /** Written by the watchdog, read by event loops. */
    private volatile boolean selfIsHealthy;

    PeerHealth(PeerMessenger messenger, Duration timeout) {
        this.messenger = messenger;
        this.timeout = timeout;
    }

    CompletableFuture<ByteString> answer() {
        return CompletableFuture.completedFuture(selfIsHealthy ? HEALTHY : SLOW);
    }

    void setSelfHealthy(boolean isHealthy) {
        selfIsHealthy = isHealthy;
    }

    /** Whether that member's latest answer since {@link #forget} was that it is healthy. */
    boolean isHealthy(long memberId) {
        return answers.getOrDefault(memberId, false);
    }

    /** Drops the answers, also those in flight, because nobody refreshes them. */
    void forget() {
        answers = new ConcurrentHashMap<>();
    }

    void ask(List<Long> others) {
        Map<Long, Boolean> latest = answers;
        for (long member : others) {
            if (asked.add(member)) {
                messenger.call(member, KIND, ByteString.EMPTY, timeout).whenComplete((answer, failure) -> {
                    // A release before 0.3.0 has no handler. It responds, so it counts as healthy.
                    latest.put(member, failure == null ? answer.equals(HEALTHY) : PeerMessenger.lacksHandler(failure));
                    asked.remove(member);
                });
            }
        }
    }
}
