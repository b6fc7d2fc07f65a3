package io.lockstep.node.raft.leadership;

import com.google.common.collect.BiMap;
import com.google.common.collect.ImmutableBiMap;
import com.google.protobuf.ByteString;
import io.lockstep.node.raft.PeerMessenger;
import io.lockstep.node.raft.leadership.Observation.Health;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Asks other members whether they are healthy, and responds to the same request from them. A member is healthy if its
 * work, such as writing the log and applying entries, makes progress.
 */
final class PeerHealth {
    static final String KIND = "pace";

    /** The response for each state of health. */
    private static final BiMap<Health, ByteString> PAYLOADS = ImmutableBiMap.of(
            Health.HEALTHY, ByteString.EMPTY,
            Health.DAMAGED, ByteString.copyFromUtf8("damaged"),
            Health.UNFIT, ByteString.copyFromUtf8("slow"));

    private final PeerMessenger messenger;
    private final Duration timeout;

    /** The members with a question in flight. Added by the watchdog, removed by event loops. */
    private final Set<Long> asked = ConcurrentHashMap.newKeySet();

    /** The latest responses, by member id. Written by event loops; read and replaced by the watchdog. */
    private Map<Long, Health> responses = new ConcurrentHashMap<>();

    /** Written by the watchdog, read by event loops. */
    private volatile Health own = Health.UNFIT;

    PeerHealth(PeerMessenger messenger, Duration timeout) {
        this.messenger = messenger;
        this.timeout = timeout;
    }

    CompletableFuture<ByteString> respond() {
        return CompletableFuture.completedFuture(Objects.requireNonNull(PAYLOADS.get(own)));
    }

    void setOwn(Health health) {
        own = health;
    }

    /** Returns that member's latest response since {@link #forget}. */
    Health of(long memberId) {
        return responses.getOrDefault(memberId, Health.UNFIT);
    }

    /**
     * Discards the stored responses and those still in flight. They would become outdated, because this member has
     * stopped asking.
     */
    void forget() {
        responses = new ConcurrentHashMap<>();
    }

    /** Returns whether that member responds now, healthy or not. Any thread may call this. */
    CompletableFuture<Boolean> responds(long memberId) {
        return messenger.call(memberId, KIND, ByteString.EMPTY, timeout).handle((response, failure) -> failure == null);
    }

    void ask(List<Long> others) {
        Map<Long, Health> latest = responses;
        for (long member : others) {
            if (asked.add(member)) {
                messenger.call(member, KIND, ByteString.EMPTY, timeout).whenComplete((response, failure) -> {
                    latest.put(
                            member,
                            failure == null ? PAYLOADS.inverse().getOrDefault(response, Health.UNFIT) : Health.UNFIT);
                    asked.remove(member);
                });
            }
        }
    }
}
