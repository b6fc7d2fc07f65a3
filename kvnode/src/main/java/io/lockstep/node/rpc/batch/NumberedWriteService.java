package io.lockstep.node.rpc.batch;

import static io.lockstep.node.rpc.AccessRule.USER;
import static io.lockstep.node.rpc.JsonPaths.json;

import com.google.protobuf.Message;
import io.lockstep.api.Ack;
import io.lockstep.node.error.SiteRefusal;
import io.lockstep.node.rpc.ErrorMapping;
import io.lockstep.node.rpc.RpcCall;
import io.lockstep.node.rpc.RpcDefinition;
import io.lockstep.node.rpc.UnaryRpc;
import io.lockstep.node.rpc.access.Authorization;
import io.lockstep.node.rpc.kv.AckLevelWriter;
import io.lockstep.node.rpc.kv.ReadExecutor;
import io.lockstep.node.rpc.kv.WriteCommandFactory;
import io.lockstep.node.rpc.metrics.CallbackMetrics;
import io.lockstep.node.rpc.node.NodeServices;
import io.lockstep.node.state.mvcc.ReadOnlyTxn;
import io.lockstep.proto.batch.BatchMessages;
import io.lockstep.proto.log.Command;
import io.lockstep.proto.log.NumberedBatch;
import io.lockstep.proto.log.WriterRecord;
import io.lockstep.proto.site.SiteRecord;
import io.lockstep.proto.timeline.TimelineLists;
import io.lockstep.proto.write.BatchRequest;
import io.lockstep.proto.write.BatchResponse;
import io.lockstep.proto.write.TicketRequest;
import io.lockstep.proto.write.TicketResponse;
import io.lockstep.proto.write.Write;
import io.lockstep.proto.write.WritesGrpc;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;

/** Serves numbered writes, which the cluster deduplicates: issues tickets, and executes batches. */
public final class NumberedWriteService {
    private final NodeServices node;
    private final ReadExecutor reads;
    private final AckLevelWriter writes;
    private final WriteCommandFactory commands;
    private final Authorization authorization;
    private final BatchValidator validator;

    /** Both counters are written by the threads that answer, and read for the metrics. */
    private final LongAdder executed = new LongAdder();

    private final LongAdder repeated = new LongAdder();

    public NumberedWriteService(
            NodeServices node, ReadExecutor reads, AckLevelWriter writes, WriteCommandFactory commands) {
        this.node = node;
        this.reads = reads;
        this.writes = writes;
        this.commands = commands;
        this.authorization = new Authorization(node);
        this.validator = new BatchValidator(commands, authorization, node.quota());
        CallbackMetrics metrics = new CallbackMetrics(node.metrics());
        metrics.counter(
                "lockstep_numbered_writes_total",
                "Numbered writes that were executed through this member.",
                executed::sum);
        metrics.counter(
                "lockstep_repeated_writes_total",
                "Retries of numbered writes that this member answered with their first outcome.",
                repeated::sum);
    }

    public List<RpcDefinition> rpcs() {
        return List.of(
                new UnaryRpc<>(WritesGrpc.getTicketMethod(), USER, json("writes/ticket"), this::ticket),
                new UnaryRpc<>(
                        WritesGrpc.getBatchMethod(),
                        USER,
                        json("writes/batch"),
                        (request, call) -> batch(withId(request, call), call)));
    }

    private static BatchRequest withId(BatchRequest request, RpcCall call) {
        String header = call.caller().requestId();
        return request.hasId() || header == null
                ? request
                : request.toBuilder().setId(RequestIdCodec.parse(header)).build();
    }

    /** A ticket names the site's timeline, which a new or restored cluster gets only just after its first election. */
    private CompletableFuture<?> awaitTimeline(RpcCall call) {
        SiteRecord site = node.status().site();
        SiteRefusal.requireLeading(site);
        return TimelineLists.newestId(site.getTimelinesList()) != 0
                ? CompletableFuture.completedFuture(null)
                : node.sites().beginTimeline(call.deadlineNanos());
    }

    private CompletableFuture<TicketResponse> ticket(TicketRequest request, RpcCall call) {
        return awaitTimeline(call)
                .thenCompose(ready -> reads.local(call, ReadExecutor.Cost.POINT, (view, header) -> {
                    // A standby has its source's timeline, but not its deduplication table.
                    SiteRefusal.requireLeading(view.site());
                    return ticket(
                                    view.site(),
                                    TimelineLists.newestId(view.site().getTimelinesList()))
                            .setHeader(header)
                            .build();
                }));
    }

    private TicketResponse.Builder ticket(SiteRecord site, long timeline) {
        return TicketResponse.newBuilder()
                .setTicket(RequestIdCodec.ticket(timeline, node.submitter().executedBatches()))
                .setHasStandbys(site.getStandbysCount() > 0);
    }

    private CompletableFuture<BatchResponse> batch(BatchRequest request, RpcCall call) {
        NumberedBatch.Builder batch = RequestIdCodec.numbered(request);
        return awaitTimeline(call)
                .thenCompose(ready -> validator.check(request.getWritesList(), call))
                .thenCompose(checked -> {
                    Ack ack = commands.ack(request.getWrites(0), call);
                    boolean nothingToConfirm =
                            checked.size() == 1 && checked.get(0).hasRejected();
                    return writes.submit(
                            Command.newBuilder().setBatch(batch.addAllWrites(checked)),
                            nothingToConfirm ? Ack.ACK_QUORUM : ack,
                            call);
                })
                .thenCompose(done -> results(request, done, call).thenApply(response -> {
                    (response.getRepeated() ? repeated : executed).add(response.getResultsCount());
                    return response.toBuilder()
                            .setHeader(done.header())
                            .setNext(ticket(node.status().site(), batch.getTimeline()))
                            .build();
                }));
    }

    private CompletableFuture<BatchResponse> results(
            BatchRequest request, AckLevelWriter.AckedWrite done, RpcCall call) {
        if (!(done.response() instanceof WriterRecord known)) {
            return CompletableFuture.completedFuture(done.responseOr(BatchResponse.getDefaultInstance()));
        }
        call.setRequest(USER, request); // DuplicateBatchResponder checks the permission for each range
        return reads.local(
                call,
                ReadExecutor.Cost.SCAN,
                new DuplicateBatchResponder(
                        request, known, range -> authorization.read(call, range.getKey(), range.getRangeEnd())));
    }

    /** Returns a copy of the method's definition that serves a write with {@code lockstep-request-id} as a batch of one. */
    public RpcDefinition numbering(RpcDefinition rpc) {
        return rpc instanceof UnaryRpc<?, ?> unary ? numberingUnary(unary) : rpc;
    }

    private <Q extends Message, R> RpcDefinition numberingUnary(UnaryRpc<Q, R> rpc) {
        return new UnaryRpc<>(
                rpc.method(),
                rpc.access(),
                rpc.json(),
                (request, call) -> serve(rpc, request, call),
                rpc.mayAnswerInPieces());
    }

    private <Q extends Message, R> CompletableFuture<R> serve(UnaryRpc<Q, R> rpc, Q request, RpcCall call) {
        String id = call.caller().requestId();
        Write write = id == null ? null : BatchMessages.write(request);
        if (id == null || write == null || (write.hasTxn() && ReadOnlyTxn.is(write.getTxn()))) {
            return rpc.handle(request, call);
        }
        BatchRequest one = BatchRequest.newBuilder()
                .setId(RequestIdCodec.parse(id))
                .addWrites(write)
                .build();
        return batch(one, call).thenApply(batched -> {
            call.numbered(batched.getRepeated());
            @SuppressWarnings("unchecked") // Each request has one response type.
            R response = (R) BatchMessages.response(batched.getResults(0), batched.getHeader());
            if (response == null) {
                throw new ErrorMapping.StoredWriteError(BatchMessages.error(batched.getResults(0)));
            }
            return response;
        });
    }
}
