package io.lockstep.node.rpc.lock;

import com.google.protobuf.ByteString;
import io.lockstep.api.WatchCreateRequest;
import io.lockstep.api.WatchResponse;
import io.lockstep.api.election.LeaderRequest;
import io.lockstep.api.election.LeaderResponse;
import io.lockstep.api.mvcc.Event;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.node.rpc.StreamCall;
import io.lockstep.node.rpc.StreamListener;
import io.lockstep.node.rpc.StreamRpc;
import io.lockstep.node.rpc.kv.ResponseHeaderFactory;
import io.lockstep.node.serve.watch.WatchHub;
import io.lockstep.node.serve.watch.WatchResponseSink;
import io.lockstep.node.serve.watch.WatchStream;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The stream of a client that observes an election. The client gets the current leader, then each value that the leader
 * proclaims, then the next leader. If nobody leads, the stream waits. The end of a leadership is not reported.
 *
 * <p>Starts on the stream's event loop, and continues on the thread that completes each read or watch, one at a time.
 */
final class ElectionObserveStream implements StreamListener<LeaderRequest> {
    private final StreamCall<LeaderResponse> call;
    private final LockWaitQueue queues;
    private final WatchHub watches;
    private final ResponseHeaderFactory headers;
    private ByteString prefix = ByteString.EMPTY;

    /** The current watch. Written by the thread that starts it, read by the event loop. */
    private volatile @Nullable Wait wait;

    /** Written by the event loop, read by the threads that complete reads and watches. */
    private volatile boolean over;

    ElectionObserveStream(
            StreamCall<LeaderResponse> call, LockWaitQueue queues, WatchHub watches, ResponseHeaderFactory headers) {
        this.call = call;
        this.queues = queues;
        this.watches = watches;
        this.headers = headers;
        call.whenOver(this::onEnd);
    }

    @Override
    public CompletableFuture<?> onRequest(LeaderRequest request) {
        prefix = LockWaitQueue.prefix(request.getName());
        look();
        return StreamRpc.DONE;
    }

    private void look() {
        if (over) {
            return;
        }
        var unused = queues.readKey(LockWaitQueue.oldest(prefix), call.beginRequest())
                .whenComplete((keyLookup, failure) -> {
                    if (failure != null) {
                        call.fail(failure);
                    } else if (keyLookup.found().isPresent()) {
                        KeyValue leader = keyLookup.found().get();
                        call.send(LeaderResponse.newBuilder()
                                .setHeader(keyLookup.header())
                                .setKv(leader)
                                .build());
                        await(
                                leader.getKey(),
                                ByteString.EMPTY,
                                keyLookup.header().getRevision() + 1);
                    } else {
                        await(
                                prefix,
                                LockWaitQueue.endOf(prefix),
                                keyLookup.header().getRevision() + 1);
                    }
                });
    }

    private void await(ByteString key, ByteString end, long from) {
        Wait next = new Wait(end.isEmpty());
        wait = next;
        next.begin(WatchCreateRequest.newBuilder()
                .setKey(key)
                .setRangeEnd(end)
                .setStartRevision(from)
                .build());
        if (over) {
            next.end();
        }
    }

    @Override
    public void onReady() {
        Wait now = wait;
        if (now != null) {
            now.stream.onReady();
        }
    }

    @Override
    public void onEnd() {
        over = true;
        Wait now = wait;
        if (now != null) {
            now.end();
        }
    }

    /**
     * Watches the leader's key or, while nobody leads, all candidates. Apart from starting and ending, it runs on the
     * watch thread.
     */
    private final class Wait implements WatchResponseSink {
        private final WatchStream stream;
        private final boolean ofLeader;
        private boolean done;

        Wait(boolean ofLeader) {
            this.ofLeader = ofLeader;
            this.stream = watches.open(this);
        }

        void begin(WatchCreateRequest request) {
            var unused = stream.create(request);
        }

        void end() {
            stream.close();
        }

        @Override
        public boolean isReady() {
            return call.isReady();
        }

        @Override
        public void send(WatchResponse.Builder answer, long revision) {
            if (done) {
                return;
            }
            if (answer.getCanceled()) {
                finish();
                look();
                return;
            }
            for (Event event : answer.getEventsList()) {
                KeyValue kv = event.getKv();
                boolean deleted = event.getType() == Event.EventType.DELETE;
                if (deleted && ofLeader) {
                    finish();
                    look();
                    return;
                }
                if (!deleted) {
                    call.send(LeaderResponse.newBuilder()
                            .setHeader(headers.at(kv.getModRevision()))
                            .setKv(kv)
                            .build());
                    if (!ofLeader) {
                        finish();
                        await(kv.getKey(), ByteString.EMPTY, kv.getModRevision() + 1);
                        return;
                    }
                }
            }
        }

        private void finish() {
            done = true;
            end();
        }

        @Override
        public void fail(Throwable failure) {
            call.fail(failure);
        }
    }
}
