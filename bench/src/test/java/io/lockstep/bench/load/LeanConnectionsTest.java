package io.lockstep.bench.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Message;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.PutRequest;
import io.lockstep.api.PutResponse;
import io.lockstep.api.TxnResponse;
import io.lockstep.bench.ceiling.NullServer;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
class LeanConnectionsTest {
    private record Outcome(Message response, Status status) {}

    private static Operation operation(WorkloadMix mix) {
        LoadSpec.KeySpec keys = mix.keys(new LoadSpec.KeySpec(200, false, 32));
        return OperationSource.of(new LoadSpec(mix, 1, 0, 0, 1, keys, 1), 1)
                .get(0)
                .next();
    }

    private static CompletableFuture<Outcome> call(LoadClient client, WorkloadMix mix) {
        CompletableFuture<Outcome> outcome = new CompletableFuture<>();
        client.start(operation(mix), (response, status) -> outcome.complete(new Outcome(response, status)));
        return outcome.orTimeout(30, TimeUnit.SECONDS);
    }

    @Test
    void calls_ofEveryMix_succeed_andOnlyACompareAndSetHasAResponse() throws Exception {
        try (NullServer server = new NullServer(0);
                LoadClient client = new LeanConnections(List.of(server.endpoint()), null)) {
            assertThat(((TxnResponse) call(client, WorkloadMix.TXN_CAS).get().response()).getSucceeded())
                    .isTrue();
            for (WorkloadMix mix : WorkloadMix.values()) {
                Outcome outcome = call(client, mix).get();
                assertThat(outcome.status()).isEqualTo(Status.OK);
                assertThat(outcome.response() != null).isEqualTo(mix == WorkloadMix.TXN_CAS);
            }
        }
    }

    @Test
    void calls_thatAreRefusedOrLoseTheirServer_fail() throws Exception {
        CompletableFuture<PutRequest> arrived = new CompletableFuture<>();
        Server server = NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
                .directExecutor()
                .addService(new KVGrpc.KVImplBase() {
                    @Override
                    public void put(PutRequest request, StreamObserver<PutResponse> neverAnswered) {
                        arrived.complete(request);
                    }
                })
                .build()
                .start();
        try (LoadClient client = new LeanConnections(List.of("127.0.0.1:" + server.getPort()), null)) {
            Status refused = call(client, WorkloadMix.GET).get().status();
            assertThat(refused.getCode()).isEqualTo(Status.Code.UNIMPLEMENTED);
            assertThat(refused.getDescription()).contains("KV/Range");

            CompletableFuture<Outcome> inFlight = call(client, WorkloadMix.PUT_100K);
            assertThat(arrived.get(30, TimeUnit.SECONDS))
                    .isEqualTo(operation(WorkloadMix.PUT_100K).request());
            server.shutdownNow().awaitTermination(30, TimeUnit.SECONDS);
            assertThat(inFlight.get().status().isOk()).isFalse();
            assertThat(call(client, WorkloadMix.PUT).get().status().getCode()).isEqualTo(Status.Code.UNAVAILABLE);
        } finally {
            server.shutdownNow();
        }
    }

    @Test
    void connect_withoutAServer_namesTheEndpoint() throws Exception {
        try (Socket notListening = new Socket()) {
            notListening.bind(new InetSocketAddress("127.0.0.1", 0));
            String endpoint = "127.0.0.1:" + notListening.getLocalPort();

            assertThatThrownBy(() -> new LeanConnections(List.of(endpoint), null))
                    .hasMessage("the member at " + endpoint + " accepts no connection");
        }
    }
}
