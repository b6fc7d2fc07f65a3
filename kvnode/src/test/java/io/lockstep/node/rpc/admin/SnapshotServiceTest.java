package io.lockstep.node.rpc.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.lockstep.api.SnapshotRequest;
import io.lockstep.api.SnapshotResponse;
import io.lockstep.node.base.admission.AdmissionControl;
import io.lockstep.node.base.version.EtcdApiVersion;
import io.lockstep.node.datadir.backup.BackupPieces;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.rpc.RpcCall;
import io.lockstep.node.rpc.StreamCall;
import io.lockstep.node.rpc.StreamListener;
import io.lockstep.node.rpc.StreamRpc;
import io.lockstep.node.serve.watch.EncodedEvents;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class SnapshotServiceTest {
    /** Enough for the client to be ready again at each moment of a turn. */
    private static final int PIECES = 100_000;

    private final AdmissionControl admission = new AdmissionControl(KvException::tooManyRequests);

    @Test
    void thirdBackup_waitsUntilAnotherHasEndedOrFailed() {
        List<CompletableFuture<BackupPieces>> opening = new CopyOnWriteArrayList<>();
        SnapshotService service = new SnapshotService(
                forEtcd -> {
                    opening.add(new CompletableFuture<>());
                    return opening.get(opening.size() - 1);
                },
                Runnable::run,
                admission,
                EtcdApiVersion.DEFAULT);
        var ends = Stream.generate(() -> new OnePieceAtATime().read(service))
                .limit(4)
                .toList();
        Pieces empty = new Pieces();
        empty.left = 0;
        assertThat(opening).hasSize(2);
        opening.get(0).completeExceptionally(new KvException.Failed(KvError.DAMAGED));
        assertThat(opening).hasSize(3);
        opening.get(1).complete(empty);
        assertThat(opening).hasSize(4);
        opening.forEach(backup -> backup.complete(empty));
        assertThat(ends).map(end -> end.join().isOk()).containsExactly(false, true, true, true);
    }

    @Test
    @Tag("full")
    void backup_readByAClientThatTakesOnePieceAtATime_continuesToItsEnd() throws Exception {
        ExecutorService readPool = Executors.newSingleThreadExecutor();
        try {
            Pieces backup = new Pieces();
            SnapshotService service = new SnapshotService(
                    forEtcd -> CompletableFuture.completedFuture(backup), readPool, admission, EtcdApiVersion.DEFAULT);
            CompletableFuture<Status> end = new OnePieceAtATime().read(service);
            while (!end.isDone()) { // a busy machine is slow; only a lost signal stops it
                int left = backup.left;
                await().atMost(20, TimeUnit.SECONDS).until(() -> backup.left < left || end.isDone());
            }
            assertThat(end.get().isOk()).isTrue();
            assertThat(backup.left).isZero();
        } finally {
            readPool.shutdownNow();
        }
    }

    private static final class Pieces implements BackupPieces {
        private volatile int left = PIECES;

        @Override
        public long remainingBytes() {
            return left;
        }

        @Override
        public @Nullable ByteString next() {
            int before = left;
            left = Math.max(0, before - 1);
            return before == 0 ? null : ByteString.EMPTY;
        }

        @Override
        public void close() {}
    }

    /** A client, and the connection to it, which has room for one piece. */
    private static final class OnePieceAtATime implements StreamCall.Outlet<SnapshotResponse> {
        private final AtomicBoolean full = new AtomicBoolean();
        private final CompletableFuture<Status> end = new CompletableFuture<>();

        @SuppressWarnings("unchecked")
        CompletableFuture<Status> read(SnapshotService service) {
            StreamRpc<SnapshotRequest, SnapshotResponse> rpc = (StreamRpc<SnapshotRequest, SnapshotResponse>)
                    service.rpcs().get(0);
            StreamCall<SnapshotResponse> call =
                    new StreamCall<>(this, rpc.name(), RpcCall.beginStream(), TimeUnit.MINUTES.toNanos(1));
            StreamListener<SnapshotRequest> listener = rpc.handler().open(call);
            listener.onRequest(SnapshotRequest.getDefaultInstance());
            Thread taker = new Thread(() -> {
                while (!end.isDone()) {
                    if (full.compareAndSet(true, false)) {
                        listener.onReady();
                    }
                }
            });
            taker.setDaemon(true);
            taker.start();
            return end;
        }

        @Override
        public boolean isReady() {
            return !full.get();
        }

        @Override
        public void send(SnapshotResponse response, List<EncodedEvents> events) {
            full.set(true);
        }

        @Override
        public void close(Status status) {
            end.complete(status);
        }
    }
}
