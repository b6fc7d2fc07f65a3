package io.lockstep.node.rpc.kv;

import static io.lockstep.node.rpc.AccessRule.KEYS;
import static io.lockstep.node.rpc.JsonPaths.NO_JSON;

import io.lockstep.api.KVGrpc;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.RangeStreamResponse;
import io.lockstep.api.ResponseHeader;
import io.lockstep.node.rpc.RpcCall;
import io.lockstep.node.rpc.RpcDefinition;
import io.lockstep.node.rpc.StreamCall;
import io.lockstep.node.rpc.StreamListener;
import io.lockstep.node.rpc.StreamRpc;
import io.lockstep.node.rpc.access.Authorization;
import io.lockstep.node.rpc.call.CallAdmissionChecks;
import io.lockstep.node.rpc.limit.FairExecutor;
import io.lockstep.node.rpc.node.NodeServices;
import io.lockstep.node.rpc.response.ResponseMemory;
import io.lockstep.node.serve.read.StalenessProvider;
import io.lockstep.node.state.mvcc.ReadView;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Serves a range as a stream of chunks. The stream starts like any other read ({@link ReadExecutor}), with the same choice of
 * consistency. Each chunk is read once the client has received the one before.
 *
 * <p>So a stream holds about one chunk in memory. It waits for that memory and for the read pool as other reads do.
 */
public final class RangeStreamService {
    private static final int CHUNKS_A_TURN = 4;

    private final RequestValidator validator;
    private final ReadExecutor reads;
    private final NodeServices services;
    private final Authorization authorization;
    private final Resources resources;

    /** @param maxValueBytes by how much a chunk's last key may exceed the usual size of a chunk */
    public record Resources(FairExecutor scans, int maxValueBytes) {}

    public RangeStreamService(
            RequestValidator validator, ReadExecutor reads, NodeServices services, Resources resources) {
        this.validator = validator;
        this.reads = reads;
        this.services = services;
        this.authorization = new Authorization(services);
        this.resources = resources;
    }

    public List<RpcDefinition> rpcs() {
        return List.of(new StreamRpc<>(KVGrpc.getRangeStreamMethod(), KEYS, NO_JSON, 1, Sending::new));
    }

    private final class Sending implements StreamListener<RangeRequest> {
        private final StreamCall<RangeStreamResponse> call;
        private final BackpressuredStreamSender<RangeStreamResponse> sender;

        private final ResponseMemory.Reservation memory;

        /** The read that starts the stream. Event loop only. */
        private @Nullable RpcCall start;

        Sending(StreamCall<RangeStreamResponse> call) {
            this.call = call;
            this.memory = Objects.requireNonNull(call.opened().reservation());
            this.sender = new BackpressuredStreamSender<>(call, this::schedule, CHUNKS_A_TURN);
        }

        /** Runs a turn of sending once there is a thread, and memory for the largest chunk. */
        private void schedule(Runnable turn) {
            RpcCall stream = call.opened();
            // A client that is not ready still holds its last chunk.
            boolean ready = call.isReady();
            CompletableFuture<?> reserved = ready
                    ? stream.awaitMemory(RangeChunkReader.CHUNK_BYTES + (long) resources.maxValueBytes())
                    : StreamRpc.DONE;
            reserved.thenCompose(there -> resources.scans().submit(stream, () -> {
                        if (ready) {
                            memory.sendingChunk(
                                    stream.clientId(), 0); // The turn counts the chunks that it really reads.
                        }
                        turn.run();
                        return StreamRpc.DONE;
                    }))
                    .whenComplete((done, refusal) -> {
                        if (refusal != null) {
                            call.fail(refusal);
                            memory.close();
                            turn.run(); // Only releases the view.
                        }
                    });
        }

        @Override
        public CompletableFuture<?> onRequest(RangeRequest request) {
            CallAdmissionChecks.checkRangeStream(services.status(), request, call.opened());
            validator.rangeStream(request);
            services.operations().range();
            RpcCall read = call.beginRequest();
            start = read;
            sender.sendFrom(reads.read(
                    read,
                    ReadConsistency.of(request, read.consistency()),
                    ReadExecutor.Cost.POINT,
                    (view, header) -> open(request, view, header)));
            return StreamRpc.DONE;
        }

        private Chunks open(RangeRequest request, ReadView view, ResponseHeader header) {
            if (!view.tryAcquire()) {
                throw new IllegalStateException("a view was released during a read");
            }
            call.opened()
                    .served(
                            header.getServed(),
                            header.hasStalenessMillis() ? header.getStalenessMillis() : StalenessProvider.UNPROVEN);
            call.setPermissionCheck(() -> authorization.checkNow(call.opened()));
            return new Chunks(new RangeChunkReader(request, view, header));
        }

        @Override
        public void onReady() {
            sender.onReady();
        }

        @Override
        public void onEnd() {
            if (start != null) {
                start.cancel();
            }
            sender.onEnd();
        }

        private final class Chunks implements BackpressuredStreamSender.Source<RangeStreamResponse> {
            private final RangeChunkReader chunks;

            Chunks(RangeChunkReader chunks) {
                this.chunks = chunks;
            }

            @Override
            public @Nullable RangeStreamResponse next() {
                if (!chunks.hasNext()) {
                    return null;
                }
                try (ReadView newest = services.views().acquire()) {
                    RangeStreamResponse chunk = RangeStreamResponse.newBuilder()
                            .setRangeResponse(chunks.next(newest))
                            .build();
                    memory.sendingChunk(call.opened().clientId(), chunk.getSerializedSize());
                    return chunk;
                }
            }

            @Override
            public void close() {
                chunks.close();
            }
        }
    }
}
