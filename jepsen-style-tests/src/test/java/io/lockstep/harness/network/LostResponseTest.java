package io.lockstep.harness.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lockstep.client.Compare;
import io.lockstep.client.Consistency;
import io.lockstep.client.Endpoint;
import io.lockstep.client.Keyspace;
import io.lockstep.client.KvClient;
import io.lockstep.client.Op;
import io.lockstep.client.Txn;
import io.lockstep.client.UnknownOutcome;
import io.lockstep.node.embedded.EmbeddedCluster;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A {@link ClientLink} between real clients and a real member. */
@Tag("full")
@Timeout(300)
final class LostResponseTest {
    private static EmbeddedCluster cluster;

    private final List<ExecutedWrite> seen = new CopyOnWriteArrayList<>();
    private ClientLink link;

    @BeforeAll
    static void start() {
        cluster = EmbeddedCluster.start(1);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @BeforeEach
    void connect() throws IOException {
        Endpoint member = Endpoint.parse(cluster.endpoint(0));
        link = new ClientLink(List.of(new InetSocketAddress(member.host(), member.port())), 1);
        link.holdResponsesFrom(write -> {
            seen.add(write);
            return false;
        });
    }

    @AfterEach
    void disconnect() {
        link.close();
    }

    @Test
    void write_whoseResponseIsDropped_hasHappenedWithAnUnknownOutcome() throws Exception {
        CompletableFuture<ExecutedWrite> held = new CompletableFuture<>();
        link.holdResponsesFrom(held::complete);
        try (KvClient client = client(false)) {
            CompletableFuture<?> put = client.keys().async().put("paid", "1");
            held.get();
            link.dropHeldResponses();

            assertThatThrownBy(put::get).hasCauseInstanceOf(UnknownOutcome.class);
            assertThat(client.keys().get("paid")).contains("1");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void grpcCalls_countOnlyIfTheyChangeAKey(boolean numbered) {
        try (KvClient client = client(numbered)) {
            Keyspace keys = client.keys();
            keys.put("large", "x".repeat(100_000));
            keys.get("large");
            keys.delete("missing");
            keys.commit(Txn.when(Compare.exists("missing")).then(Op.put("never", "")));
            keys.commit(Txn.of(Op.get("missing"), Op.put("a", "")));
            keys.delete("a");
        }

        assertThat(seen.stream()
                        .map(write -> write.operation() + " " + write.key())
                        .distinct())
                .containsExactly("write ", "put a", "delete a");
        assertThat(seen.get(seen.size() - 1).numbered()).isEqualTo(numbered);
    }

    @Test
    void jsonCalls_countOnlyIfTheyChangeAKey() throws IOException {
        post("put", "{'key':'ag=='}");
        post("range", "{'key':'ag=='}");
        post("deleterange", "{'key':'ag=='}");
        post("deleterange", "{'key':'ag=='}");
        post("txn", "{'success':[{'requestRange':{'key':'ag=='}}]}");
        post("txn", "{'success':[{'requestRange':{'key':'ag=='}},{'requestPut':{'key':'aw=='}}]}");

        assertThat(seen)
                .map(write -> write.operation() + " " + write.key())
                .containsExactly("put j", "delete j", "put k");
    }

    @Test
    void memberList_namesTheLink_butAValueStaysAsItIs() {
        try (KvClient client = client(false)) {
            assertThat(client.cluster()
                            .members(Consistency.linearizable())
                            .join()
                            .getMembers(0)
                            .getClientURLsList())
                    .containsExactly(link.endpoints());

            client.keys().put("address", cluster.endpoint(0));
            assertThat(client.keys().get("address")).contains(cluster.endpoint(0));
        }
    }

    private KvClient client(boolean numbered) {
        return KvClient.builder()
                .endpoints(link.endpoints())
                .numberedWrites(numbered)
                .timeout(Duration.ofMinutes(1))
                .build();
    }

    private void post(String method, String json) throws IOException {
        String request =
                "POST /v3/kv/" + method + " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\nContent-Length: "
                        + json.length() + "\r\n\r\n" + json.replace('\'', '"');
        Endpoint relay = Endpoint.parse(link.endpoints());
        try (Socket socket = new Socket(relay.host(), relay.port())) {
            socket.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
            assertThat(socket.getInputStream()).asString(StandardCharsets.UTF_8).startsWith("HTTP/1.1 200");
        }
    }
}
