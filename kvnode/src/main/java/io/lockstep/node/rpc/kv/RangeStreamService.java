package io.lockstep.node.rpc.kv;

import static io.lockstep.node.rpc.AccessRule.KEYS;
import static io.lockstep.node.rpc.JsonPaths.NO_JSON;

import io.lockstep.api.KVGrpc;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.RangeStreamResponse;
import io.lockstep.api.ResponseHeader;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.rpc.NodeServices;
import io.lockstep.node.rpc.RpcCall;
import io.lockstep.node.rpc.RpcDefinition;
import io.lockstep.node.rpc.StreamCall;
import io.lockstep.node.rpc.StreamListener;
import io.lockstep.node.rpc.StreamRpc;
import io.lockstep.node.rpc.access.Authorization;
import io.lockstep.node.rpc.intake.CallAdmissionChecks;
import io.lockstep.node.rpc.intake.OpenCallLimiter;
import io.lockstep.node.serve.read.StalenessProvider;
import io.lockstep.node.state.auth.Permissions;
import io.lockstep.node.state.mvcc.ReadView;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Serves a range as a stream of chunks. The stream starts like any other read ({@link ReadExecutor}), with the same choice of
 * consistency. Each chunk is read once the client has received the one before.
 *
 * <p>So a stream holds about one chunk in memory. All streams together may use half of the memory for unread answers,
 * which leaves the rest to other reads. New streams are rejected once a quarter is in use, so that running streams can
 * finish.
 */
public final class RangeStreamService {
    private static final int CHUNKS_A_TURN = 4;

    private final RequestValidator checks;
    private final ReadExecutor reads;
    private final NodeServices services;
    private final Authorization authorization;
    private final Resources resources;

    /** The total size of the newest chunks of all streams. Updated by the read pool and by event loops. */
    private final AtomicLong unreadBytes = new AtomicLong();

    /** @param maxAnswerBytes the limit that {@code openCalls} sets for unread answers */
    public record Resources(Executor readPool, OpenCallLimiter openCalls, long maxAnswerBytes) {}

    public RangeStreamService(RequestValidator checks, ReadExecutor reads, NodeServices services, Resources resources) {
        this.checks = checks;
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
        private final BackpressuredStreamSender<RangeStreamResponse> answers;

        /** The read that starts the stream. Event loop only. */
        private @Nullable RpcCall start;

        /**
         * The size of the newest chunk. Guarded by this, as is {@code ended}: the read pool and the event loop update
         * them.
         */
        private long heldBytes;

        private boolean ended;

        Sending(StreamCall<RangeStreamResponse> call) {
            this.call = call;
            this.answers = new BackpressuredStreamSender<>(call, resources.readPool(), CHUNKS_A_TURN);
        }

        @Override
        public CompletableFuture<?> onRequest(RangeRequest request) {
            CallAdmissionChecks.checkRangeStream(services.status(), request, call.opened());
            checks.rangeStream(request);
            RpcCall read = call.beginRequest();
            start = read;
            answers.sendFrom(reads.read(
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
            return new Chunks(new RangeChunkReader(request, view, header), view.permissions());
        }

        @Override
        public void onReady() {
            answers.onReady();
        }

        /** Releases the memory of the last chunk, which the connection has sent or dropped by now. */
        @Override
        public void onEnd() {
            if (start != null) {
                start.cancel();
            }
            answers.onEnd();
            synchronized (this) {
                hold(0);
                ended = true;
            }
        }

        /** Counts the memory of this chunk, and stops counting that of the previous chunk. */
        private synchronized void hold(long bytes) {
            if (!ended) {
                unreadBytes.addAndGet(bytes - heldBytes);
                resources.openCalls().release(heldBytes);
                resources.openCalls().hold(bytes);
                heldBytes = bytes;
            }
        }

        private final class Chunks implements BackpressuredStreamSender.Source<RangeStreamResponse> {
            private final RangeChunkReader chunks;
            private Permissions judged;
            private boolean begun;

            Chunks(RangeChunkReader chunks, Permissions judged) {
                this.chunks = chunks;
                this.judged = judged;
            }

            @Override
            public @Nullable RangeStreamResponse next() {
                if (!chunks.hasNext()) {
                    return null;
                }
                if (unreadBytes.get() >= resources.maxAnswerBytes() / (begun ? 2 : 4)) {
                    throw new KvException.Failed(KvError.TOO_MANY_REQUESTS);
                }
                begun = true;
                try (ReadView newest = services.views().acquire()) {
                    judgeAgain(newest);
                    RangeStreamResponse chunk = RangeStreamResponse.newBuilder()
                            .setRangeResponse(chunks.next(newest))
                            .build();
                    hold(chunk.getSerializedSize());
                    return chunk;
                }
            }

            /** Checks the permissions again if they have changed, so that revoking one ends the stream. */
            private void judgeAgain(ReadView newest) {
                Permissions now = newest.permissions();
                if (now.revision() != judged.revision() || now.enabled() != judged.enabled()) {
                    authorization.checkRead(call.opened(), newest);
                    judged = now;
                }
            }

            @Override
            public void close() {
                chunks.close();
            }
        }
    }
}
