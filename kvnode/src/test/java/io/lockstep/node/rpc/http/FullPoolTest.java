package io.lockstep.node.rpc.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.PutResponse;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.RequestOp;
import io.lockstep.api.TxnRequest;
import io.lockstep.node.rpc.RpcLimits;
import io.lockstep.node.rpc.TestLimits;
import io.lockstep.node.rpc.port.TestPort;
import io.lockstep.node.state.apply.CommandResult;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The gateway while every thread and place of the read pool is taken by scans. */
class FullPoolTest {
    private static final RpcLimits ONE_THREAD = TestLimits.DEFAULTS.with(new RpcLimits.Reads(1, 1, Duration.ofDays(1)));

    /** Reads on the pool, whatever it finds. */
    private static final TxnRequest SCAN = TxnRequest.newBuilder()
            .addSuccess(RequestOp.newBuilder()
                    .setRequestRange(RangeRequest.newBuilder()
                            .setKey(ByteString.copyFromUtf8("a"))
                            .setSerializable(true)))
            .build();

    private TestPort port;

    @BeforeEach
    void start() throws Exception {
        port = new TestPort(ONE_THREAD, HttpLimits.of(ONE_THREAD));
    }

    @AfterEach
    void stop() {
        port.node.viewsOpen.countDown();
        port.close();
    }

    @Test
    void newCall_waitsAndIsServed() throws Exception {
        fillPool();
        try (Socket socket = port.connect()) {
            TestPort.write(socket, "POST /v3/kv/range HTTP/1.0\r\ncontent-length: 14\r\n\r\n{\"key\":\"YQ==\"}");
            socket.setSoTimeout(200);
            assertThatThrownBy(socket.getInputStream()::read).isInstanceOf(SocketTimeoutException.class);
            port.node.viewsOpen.countDown();
            socket.setSoTimeout(60_000);
            assertThat(TestPort.readAll(socket)).startsWith("HTTP/1.1 200 OK");
        }
    }

    @Test
    @SuppressWarnings("unchecked") // A fake's list of futures of both kinds.
    void committedWrite_isStillAnswered() {
        port.node.silent = true;
        CompletableFuture<HttpResponse<String>> put = CompletableFuture.supplyAsync(() -> {
            try {
                return port.post("/v3/kv/put", "{\"key\":\"YQ==\"}");
            } catch (Exception e) {
                throw new IllegalStateException(e);
            }
        });
        Awaitility.await().until(() -> port.node.unanswered.size() == 1);
        fillPool();

        ((CompletableFuture<CommandResult>) port.node.unanswered.get(0))
                .complete(new CommandResult(1, 2, 3, PutResponse.getDefaultInstance(), null, () -> {}));

        port.node.viewsOpen.countDown();
        assertThat(put).succeedsWithin(Duration.ofSeconds(60));
        assertThat(put.join().statusCode()).isEqualTo(200);
    }

    private void fillPool() {
        port.node.viewsOpen = new CountDownLatch(1);
        KVGrpc.KVFutureStub kv = KVGrpc.newFutureStub(port.channel());
        // One on the thread, one in the queue; that a third is refused shows that both are there.
        Awaitility.await().until(() -> {
            CompletableFuture<Boolean> refused = new CompletableFuture<>();
            var response = kv.txn(SCAN);
            response.addListener(() -> refused.complete(true), Runnable::run);
            return refused.completeOnTimeout(false, 300, TimeUnit.MILLISECONDS).get();
        });
    }
}
