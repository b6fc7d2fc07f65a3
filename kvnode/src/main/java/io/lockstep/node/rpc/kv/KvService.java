package io.lockstep.node.rpc.kv;

import static io.lockstep.node.rpc.AccessRule.KEYS;
import static io.lockstep.node.rpc.AccessRule.ROOT;
import static io.lockstep.node.rpc.AccessRule.USER;
import static io.lockstep.node.rpc.JsonPaths.json;

import io.grpc.MethodDescriptor;
import io.lockstep.api.Ack;
import io.lockstep.api.CompactionRequest;
import io.lockstep.api.CompactionResponse;
import io.lockstep.api.DeleteRangeRequest;
import io.lockstep.api.DeleteRangeResponse;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.PutRequest;
import io.lockstep.api.PutResponse;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.ResponseHeader;
import io.lockstep.api.TxnRequest;
import io.lockstep.api.TxnResponse;
import io.lockstep.node.rpc.RpcCall;
import io.lockstep.node.rpc.RpcDefinition;
import io.lockstep.node.rpc.UnaryRpc;
import io.lockstep.node.rpc.node.NodeServices;
import io.lockstep.node.rpc.response.EncodedRangeResponse;
import io.lockstep.node.serve.propose.CommandSubmitter;
import io.lockstep.node.state.mvcc.OperationCounters;
import io.lockstep.node.state.mvcc.PairBuffer;
import io.lockstep.node.state.mvcc.RangeResult;
import io.lockstep.node.state.mvcc.ReadOnlyTxn;
import io.lockstep.node.state.mvcc.ReadView;
import io.lockstep.node.state.mvcc.ReadViewProvider;
import io.lockstep.node.state.mvcc.ResponseSpillFile;
import io.lockstep.node.state.mvcc.SpilledResponse;
import io.lockstep.node.state.mvcc.TxnPlan;
import io.lockstep.proto.history.HistoryGrpc;
import io.lockstep.proto.log.Command;
import io.lockstep.proto.write.AddRequest;
import io.lockstep.proto.write.AddResponse;
import io.lockstep.proto.write.WritesGrpc;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Serves etcd's KV service: reads, writes, transactions and compaction. Also serves Lockstep's {@code Add} and {@code RevisionAt}. */
public final class KvService {
    static final MethodDescriptor<RangeRequest, EncodedRangeResponse> RANGE = KVGrpc.getRangeMethod().toBuilder(
                    KVGrpc.getRangeMethod().getRequestMarshaller(), new RangeResponseMarshaller())
            .build();

    private final RequestValidator validator;
    private final WriteCommandFactory commands;
    private final ReadExecutor reads;
    private final ReadViewProvider views;
    private final AckLevelWriter writes;
    private final CommandSubmitter log;
    private final LargeDeleteRangeHandler largeDeleteRangeHandler;
    private final RevisionAtTimeHandler times;
    private final OperationCounters operations;

    public KvService(WriteCommandFactory commands, ReadExecutor reads, AckLevelWriter writes, NodeServices services) {
        this.validator = commands.validator();
        this.commands = commands;
        this.reads = reads;
        this.views = services.views();
        this.writes = writes;
        this.operations = services.operations();
        this.log = services.submitter();
        this.largeDeleteRangeHandler = new LargeDeleteRangeHandler(writes, services.quota());
        this.times = new RevisionAtTimeHandler(reads, services.maintenance().wallMillis());
    }

    public List<RpcDefinition> rpcs() {
        return List.of(
                new UnaryRpc<>(RANGE, KEYS, json("kv/range"), this::range, true),
                new UnaryRpc<>(KVGrpc.getPutMethod(), KEYS, json("kv/put"), this::put),
                new UnaryRpc<>(KVGrpc.getDeleteRangeMethod(), KEYS, json("kv/deleterange"), this::deleteRange),
                new UnaryRpc<>(KVGrpc.getTxnMethod(), KEYS, json("kv/txn"), this::txn, true),
                new UnaryRpc<>(WritesGrpc.getAddMethod(), KEYS, json("writes/add"), this::add),
                new UnaryRpc<>(HistoryGrpc.getRevisionAtMethod(), USER, json("history/revision"), times::revisionAt),
                new UnaryRpc<>(KVGrpc.getCompactMethod(), ROOT, json("kv/compaction"), this::compact));
    }

    private CompletableFuture<EncodedRangeResponse> range(RangeRequest request, RpcCall call) {
        validator.range(request);
        operations.range();
        ReadExecutor.Cost cost = request.getRangeEnd().isEmpty() ? ReadExecutor.Cost.POINT : ReadExecutor.Cost.RANGE;
        ReadExecutor.Body<EncodedRangeResponse> body = call.caller().isPage() && PastPageRead.supports(request, views)
                ? new PastPageRead(request)
                : new RangeRead(request);
        return reads.read(call, ReadConsistency.of(request, call.consistency()), cost, body);
    }

    private record RangeRead(RangeRequest request) implements ReadExecutor.SharedBody<EncodedRangeResponse> {
        @Override
        public EncodedRangeResponse withHeader(EncodedRangeResponse response, ResponseHeader header) {
            return header.equals(response.header()) ? response : EncodedRangeResponse.of(header, response.result());
        }

        @Override
        public EncodedRangeResponse read(ReadView view, ResponseHeader header) {
            return EncodedRangeResponse.of(header, view.range(request));
        }

        @Override
        public @Nullable EncodedRangeResponse readIfShort(ReadView view, ResponseHeader header) {
            RangeResult found = view.rangeIfShort(request);
            return found == null ? null : EncodedRangeResponse.of(header, found);
        }

        @Override
        public @Nullable EncodedRangeResponse readWithin(ReadView view, ResponseHeader header, long maxBytes) {
            RangeResult found = view.rangeWithin(request, maxBytes);
            return found == null ? null : EncodedRangeResponse.of(header, found);
        }

        @Override
        public @Nullable RangeRequest plainRange() {
            return PairBuffer.supports(request) ? request : null;
        }

        @Override
        public SpilledResponse write(ReadView view, ResponseHeader header, ResponseSpillFile file) {
            return view.write(request, header, file);
        }
    }

    private record TxnRead(TxnRequest request) implements ReadExecutor.SharedBody<TxnResponse> {
        @Override
        public TxnResponse withHeader(TxnResponse response, ResponseHeader header) {
            return response.toBuilder().setHeader(header).build();
        }

        @Override
        public TxnResponse read(ReadView view, ResponseHeader header) {
            return view.readTxn(request).toBuilder().setHeader(header).build();
        }

        @Override
        public @Nullable TxnResponse readWithin(ReadView view, ResponseHeader header, long maxBytes) {
            TxnResponse found = view.readTxnWithin(request, maxBytes);
            return found == null ? null : found.toBuilder().setHeader(header).build();
        }

        @Override
        public SpilledResponse write(ReadView view, ResponseHeader header, ResponseSpillFile file) {
            return view.write(request, header, file);
        }
    }

    private CompletableFuture<PutResponse> put(PutRequest request, RpcCall call) {
        Command.Builder command = commands.put(request, call);
        Ack ack = validator.ack(request.getAck(), request.getPrevKv(), call.consistency());
        return writes.submit(command, ack, call)
                .thenApply(done -> done.responseOr(PutResponse.getDefaultInstance()).toBuilder()
                        .setHeader(done.header())
                        .build());
    }

    private CompletableFuture<AddResponse> add(AddRequest request, RpcCall call) {
        return writes.submit(
                        commands.add(request, call), validator.ack(request.getAck(), true, call.consistency()), call)
                .thenApply(done -> done.responseOr(AddResponse.getDefaultInstance()).toBuilder()
                        .setHeader(done.header())
                        .build());
    }

    private CompletableFuture<DeleteRangeResponse> deleteRange(DeleteRangeRequest request, RpcCall call) {
        validator.deleteRange(request);
        Ack ack = validator.ack(request.getAck(), request.getPrevKv(), call.consistency());
        validator.size(request);
        return largeDeleteRangeHandler
                .delete(request, ack, call)
                .thenApply(done -> done.responseOr(DeleteRangeResponse.getDefaultInstance()).toBuilder()
                        .setHeader(done.header())
                        .build());
    }

    private CompletableFuture<TxnResponse> txn(TxnRequest request, RpcCall call) {
        validator.txn(request);
        if (ReadOnlyTxn.is(request)) {
            return readTxn(request, call);
        }
        Ack ack = validator.ack(request.getAck(), true, call.consistency());
        validator.size(request);
        return writes.submit(Command.newBuilder().setTxn(request), ack, call)
                .thenApply(done -> done.responseOr(TxnResponse.getDefaultInstance()).toBuilder()
                        .setHeader(done.header())
                        .build());
    }

    private CompletableFuture<TxnResponse> readTxn(TxnRequest request, RpcCall call) {
        CompletableFuture<TxnResponse> outcome = reads.read(
                call, ReadConsistency.of(request, call.consistency()), ReadExecutor.Cost.SCAN, new TxnRead(request));
        outcome.thenAccept(response -> count(request, response));
        return outcome;
    }

    /** @param response null if it went through a file. Its branches are unknown then, and it counts as one range */
    private void count(TxnRequest request, @Nullable TxnResponse response) {
        if (response == null) {
            operations.range();
        } else {
            operations.readTxn(request, TxnPlan.shownBy(request, response));
        }
    }

    private CompletableFuture<CompactionResponse> compact(CompactionRequest request, RpcCall call) {
        return writes.submit(Command.newBuilder().setCompaction(request), Ack.ACK_QUORUM, call)
                .thenCompose(done -> {
                    CompactionResponse response = done.responseOr(CompactionResponse.getDefaultInstance()).toBuilder()
                            .setHeader(done.header())
                            .build();
                    CompletableFuture<Void> removed = request.getPhysical()
                            ? log.compactedOnDisk(request.getRevision())
                            : CompletableFuture.completedFuture(null);
                    return removed.thenApply(onDisk -> response);
                });
    }
}
