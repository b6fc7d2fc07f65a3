package io.lockstep.client.internal.call;

import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.Status;
import io.lockstep.client.Endpoint;
import io.lockstep.client.internal.batch.WriteBatchSequencer;
import io.lockstep.proto.batch.BatchMessages;
import io.lockstep.proto.write.BatchRequest;
import io.lockstep.proto.write.BatchResponse;
import io.lockstep.proto.write.TicketRequest;
import io.lockstep.proto.write.TicketResponse;
import io.lockstep.proto.write.WritesGrpc;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One attempt of a batch, or of the request for its ticket. The first write that still waits chooses the endpoint and
 * provides the headers.
 */
final class BatchAttempt<Q, A> implements CallAttempt.Owner<Q, A> {
    /** How long a write waits past its deadline for the attempt to end, which may show that the failure is definite. */
    private static final long GRACE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private final WriteBatchSender writer;
    private final List<NumberedWrite> writes;
    private final RetryingCall.Spec<Q, A> spec;
    private final RetryingCall<?, ?> first;
    private final CallAttempt<Q, A> attempt;
    private final long endNanos;

    private BatchAttempt(
            WriteBatchSender writer,
            List<NumberedWrite> writes,
            RetryingCall.Spec<Q, A> spec,
            @Nullable Endpoint silent) {
        this.writer = writer;
        this.writes = writes;
        this.spec = spec;
        this.first = writes.stream()
                .filter(write -> !write.isDone())
                .findFirst()
                .orElse(writes.get(0))
                .call();
        this.endNanos = System.nanoTime() + spec.timeoutNanos();
        this.attempt = new CallAttempt<>(this, first.nextChannel(silent));
        writes.forEach(write -> write.call().attemptsAt(attempt.channel()));
    }

    /** @param silent an endpoint to avoid */
    static BatchAttempt<?, ?> of(
            WriteBatchSender writer, WriteBatchSequencer.Batch<NumberedWrite> batch, @Nullable Endpoint silent) {
        List<NumberedWrite> writes = batch.writes();
        long nowNanos = System.nanoTime();
        LongSummaryStatistics times = writes.stream()
                .filter(write -> !write.isDone())
                .mapToLong(write -> write.call().repeatableAttemptNanos(nowNanos))
                .summaryStatistics();
        BatchRequest request = batch.request();
        if (request == null) {
            // Use the shortest remaining time, so that no write ends as unknown before it was even sent.
            long nanos = times.getCount() == 0 ? 1 : times.getMin();
            return new BatchAttempt<>(
                    writer,
                    writes,
                    new RetryingCall.Spec<>(
                            WritesGrpc.getTicketMethod(),
                            TicketRequest.getDefaultInstance(),
                            RetryingCall.Kind.READ,
                            nanos),
                    silent);
        }
        // A member waits for other members or sites until the attempt's deadline, so such a write gets all its time.
        long nanos = BatchMessages.mustBeAlone(writes.get(0).write())
                ? writes.get(0).call().attemptNanos()
                : Math.max(1, times.getMax());
        return new BatchAttempt<>(
                writer,
                writes,
                new RetryingCall.Spec<>(WritesGrpc.getBatchMethod(), request, RetryingCall.Kind.WRITE, nanos),
                silent);
    }

    void start() {
        // The gRPC context of one caller must not cancel the writes of others.
        Context.ROOT.run(attempt::start);
    }

    /** Whether the write's deadline comes before this attempt's. */
    boolean outlasts(NumberedWrite write) {
        return endNanos - write.call().deadlineNanos() > GRACE_NANOS
                && !write.need().waitsForOutcome()
                && !write.isDone();
    }

    @Override
    public RetryingCall.Spec<Q, A> spec() {
        return spec;
    }

    @Override
    public EndpointBalancer balancer() {
        return first.balancer();
    }

    @Override
    public Metadata headers() {
        return first.headers();
    }

    @Override
    public long attemptNanos() {
        return Math.max(1, endNanos - System.nanoTime());
    }

    @Override
    public boolean requiresLeader() {
        return first.requiresLeader();
    }

    @Override
    public boolean mayMove() {
        return first.mayLeaveSilentMember();
    }

    @Override
    public boolean isDone() {
        return writes.stream().allMatch(NumberedWrite::isDone);
    }

    @Override
    public void cancelIfUnwanted() {
        if (balancer().isClosed()) {
            attempt.cancel("the client was closed");
        } else if (isDone()) {
            attempt.cancel("cancelled by the caller");
        }
    }

    @Override
    public void answered(EndpointChannel channel, A response) {
        balancer().answered(channel, response);
        if (response instanceof BatchResponse results) {
            balancer().written(results);
            writer.answered(results.getNext(), results);
        } else {
            writer.answered((TicketResponse) response, BatchResponse.getDefaultInstance());
        }
    }

    @Override
    public void failed(EndpointChannel channel, RetryPlan.Failed failed) {
        AttemptFailure failure = failed.failure();
        // A proxy may refuse a method that it does not know with any code.
        boolean ofProxy = spec.kind() == RetryingCall.Kind.READ
                && failure.retry() == AttemptFailure.Retry.NEVER
                && failure.evidence() == AttemptFailure.Evidence.SERVER
                && !failure.isFromServer();
        writer.failed(channel, failed, ofProxy || failure.code() == Status.Code.UNIMPLEMENTED);
    }
}
