package io.lockstep.jepsen.run;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.MethodDescriptor;
import io.lockstep.client.Endpoint;
import io.lockstep.client.GetOptions;
import io.lockstep.client.KvClient;
import io.lockstep.node.KvNode;
import io.lockstep.node.boot.ports.TestPortAllocator;
import io.lockstep.node.config.NodeConfig;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** One client of today lives through an upgrade from the latest release, the way back, and the upgrade again. */
@Tag("full")
@Timeout(400)
final class NumberedUpgradeTest {
    private static final int MEMBERS = 3;
    private static final Duration ELECTION = Duration.ofSeconds(1);

    @TempDir
    Path temp;

    private final Map<String, String> peers = new LinkedHashMap<>();
    private final List<String> endpoints = new ArrayList<>();
    private final AutoCloseable[] nodes = new AutoCloseable[MEMBERS];
    private final Set<String> methods = ConcurrentHashMap.newKeySet();
    private URLClassLoader released;
    private long sum;

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable node : nodes) {
            if (node != null) {
                node.close();
            }
        }
        if (released != null) {
            released.close();
        }
    }

    @Test
    void client_throughAnUpgradeFromTheLatestReleaseAndBack_numbersEachWrite() throws Exception {
        startAll();
        try (KvClient client = connect()) {
            MixedVersionsTest.until(() -> client.sites().finishUpgrade().join() != null);
            upgradeAndGoBackAndUpgrade(client);
            assertThat(methods).contains("Batch").doesNotContain("Put", "Txn", "LeaseGrant");
        }
    }

    private void startAll() throws Exception {
        released = Release.LATEST.classes();
        for (int member = 0; member < MEMBERS; member++) {
            peers.put("m" + member, "http://127.0.0.1:" + TestPortAllocator.take());
            endpoints.add("http://127.0.0.1:" + TestPortAllocator.take());
        }
        for (int member = 0; member < MEMBERS; member++) {
            start(member, false);
        }
    }

    private void upgradeAndGoBackAndUpgrade(KvClient client) throws Exception {
        use(client);
        for (boolean today : List.of(true, false, true)) {
            for (int member = 0; member < MEMBERS; member++) {
                nodes[member].close();
                start(member, today);
                use(client);
            }
            try (KvClient fresh = connect()) {
                use(fresh);
            }
        }
    }

    private KvClient connect() {
        ClientInterceptor noting = new ClientInterceptor() {
            @Override
            public <Q, A> ClientCall<Q, A> interceptCall(
                    MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
                methods.add(method.getBareMethodName());
                return next.newCall(method, options);
            }
        };
        return KvClient.builder()
                .endpoints(endpoints)
                .timeout(Duration.ofSeconds(60))
                .interceptors(noting)
                .numberedWrites(true)
                .build();
    }

    /** The value is large enough to be stored apart from its key. */
    private void use(KvClient client) {
        for (Endpoint member : client.endpoints()) {
            MixedVersionsTest.until(() -> client.raw()
                            .range(member, GetOptions.DEFAULT.toRequest(ByteString.copyFromUtf8("sum")))
                            .join()
                    != null);
        }
        assertThat(client.keys().add("sum", 1)).isEqualTo(++sum);
        client.keys().put("session", "x".repeat(70_000), Duration.ofHours(1));
        assertThat(client.keys().read("session").first().orElseThrow().lease()).isNotZero();
    }

    private void start(int member, boolean today) throws Exception {
        String name = "m" + member;
        nodes[member] = today
                ? KvNode.start(NodeConfig.embedded(temp.resolve(name))
                        .memberOf(name, peers, ReleasedNode.TOKEN)
                        .clientUrls(endpoints.get(member))
                        .timing(ELECTION.dividedBy(10), ELECTION)
                        .build())
                : ReleasedNode.start(released, temp.resolve(name), name, peers, endpoints.get(member), ELECTION);
    }
}
