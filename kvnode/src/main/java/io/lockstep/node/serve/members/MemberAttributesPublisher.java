package io.lockstep.node.serve.members;

import io.lockstep.node.base.version.Version;
import io.lockstep.node.config.NodeConfig;
import io.lockstep.node.serve.propose.Proposer;
import io.lockstep.node.state.apply.FeatureLevel;
import io.lockstep.proto.log.Command;
import io.lockstep.proto.log.PublishMember;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Publishes this member's client URLs in the replicated member list, together with the highest feature level (set of
 * commands) that the member supports. It does so by proposing a command, and retries until the command has been
 * applied.
 */
public final class MemberAttributesPublisher implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(MemberAttributesPublisher.class);
    private static final long TRY_SECONDS = 5;
    private static final long PAUSE_MILLIS = 500;

    private final PublishMember record;
    private final Proposer proposer;
    private final ScheduledExecutorService clock;
    private final CompletableFuture<Void> published = new CompletableFuture<>();

    /** Written by the thread that closes the node, read by the clock. */
    private volatile boolean closed;

    private MemberAttributesPublisher(PublishMember record, Proposer proposer, ScheduledExecutorService clock) {
        this.record = record;
        this.proposer = proposer;
        this.clock = clock;
    }

    /** @param clientUrls how clients reach this member */
    public static MemberAttributesPublisher start(
            NodeConfig config,
            long memberId,
            List<String> clientUrls,
            Proposer proposer,
            ScheduledExecutorService clock) {
        PublishMember.Builder record = PublishMember.newBuilder()
                .setMemberId(memberId)
                .setName(config.name())
                .setMaxFeatureLevel(FeatureLevel.SUPPORTED)
                .setProductVersion(Version.TEXT);
        MemberAttributesPublisher publisher = new MemberAttributesPublisher(
                record.addAllClientUrls(clientUrls).build(), proposer, clock);
        publisher.publish();
        return publisher;
    }

    /** Completes once this member has applied the command. Its callbacks must not block. */
    public CompletableFuture<Void> published() {
        return published;
    }

    private void publish() {
        if (closed) {
            return;
        }
        proposer.propose(
                        Command.newBuilder().setPublishMember(record),
                        System.nanoTime() + TimeUnit.SECONDS.toNanos(TRY_SECONDS))
                .whenComplete((result, failure) -> {
                    if (failure == null && result.rejection() != null) {
                        LOG.warn("the cluster rejected this member's client addresses: {}", result.rejection());
                    } else if (failure == null) {
                        published.complete(null);
                    } else if (!closed) {
                        // Applying the command twice is harmless, so retry even after an unknown outcome.
                        clock.schedule(this::publish, PAUSE_MILLIS, TimeUnit.MILLISECONDS);
                    }
                });
    }

    @Override
    public void close() {
        closed = true;
    }
}
