package io.lockstep.cli.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.MethodDescriptor;
import io.lockstep.api.LeaseTimeToLiveResponse;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.WatchCreateRequest;
import io.lockstep.api.WatchResponse;
import io.lockstep.api.mvcc.Event;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.cli.KvRun;
import io.lockstep.cli.RealEtcd;
import io.lockstep.cli.command.Console;
import io.lockstep.cli.command.OutputFile;
import io.lockstep.client.GetOptions;
import io.lockstep.client.KvClient;
import io.lockstep.client.PutOptions;
import io.lockstep.client.Watch;
import io.lockstep.client.WatchListener;
import io.lockstep.node.KvNode;
import io.lockstep.node.boot.ports.TestPortAllocator;
import io.lockstep.node.config.NodeConfig;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the migration from a running etcd to a Lockstep cluster with the same revisions. */
@Tag("full")
class ImportTest {
    private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

    @TempDir
    Path directory;

    private static KvClient client(String endpoint) {
        return KvClient.builder()
                .endpoints(endpoint)
                .timeout(Duration.ofSeconds(20))
                .build();
    }

    private static List<KeyValue> all(KvClient client) {
        return client.raw()
                .range(RangeRequest.newBuilder().setKey(ZERO).setRangeEnd(ZERO).build())
                .join()
                .getKvsList();
    }

    private static List<Event> changesFrom(KvClient client, long revision) throws Exception {
        CompletableFuture<WatchResponse> first = new CompletableFuture<>();
        WatchListener listener = new WatchListener() {
            @Override
            public void onAnswer(WatchResponse response) {
                first.complete(response);
            }

            @Override
            public void onCompacted(WatchResponse response) {
                first.complete(response);
            }

            @Override
            public void onRefused(String reason) {
                first.completeExceptionally(new IOException(reason));
            }
        };
        WatchCreateRequest everything = WatchCreateRequest.newBuilder()
                .setKey(ZERO)
                .setRangeEnd(ZERO)
                .setStartRevision(revision)
                .build();
        try (Watch watch = client.raw().watch(everything, listener)) {
            return first.get(20, TimeUnit.SECONDS).getEventsList();
        }
    }

    @Test
    void import_ofARunningEtcd_keepsRevisionsVersionsLeasesAndTheNewestChanges() throws Exception {
        try (RealEtcd etcd = RealEtcd.start(directory);
                KvClient source = client(etcd.endpoint())) {
            for (int i = 0; i < 1_500; i++) {
                source.keys().put("key/" + i % 700, "value " + i);
            }
            source.leases().grant(700, 77).join();
            assertThat(etcd.etcdctl("", "put", "leased", "x", "--lease=4d").exitCode())
                    .isZero();
            etcd.etcdctl("", "compact", "100");
            // Several changes of one revision, a deletion among them.
            assertThat(etcd.etcdctl("", "del", "key/1", "--prefix").exitCode()).isZero();

            Path data = directory.resolve("data");
            KvRun kv = new KvRun(Map.of("LOCKSTEP_ENDPOINTS", etcd.endpoint()), directory);
            KvRun.Result imported = kv.run("snapshot", "import", "copy.db");
            assertThat(imported)
                    .extracting(KvRun.Result::exitCode)
                    .as(imported.err())
                    .isEqualTo(0);
            List<KeyValue> original = all(source);
            assertThat(imported.out())
                    .isEqualTo("imported " + original.size() + " keys at revision " + newest(source) + " to copy.db\n");
            assertThat(directory).isDirectoryNotContaining("glob:**kv-import*");

            String peer = "http://127.0.0.1:" + TestPortAllocator.take();
            assertThat(kv.run(
                                    "snapshot",
                                    "restore",
                                    "--bump-revision=0",
                                    directory.resolve("copy.db").toString(),
                                    "--data-dir",
                                    data.toString(),
                                    "--name",
                                    "n1",
                                    "--initial-cluster",
                                    "n1=" + peer,
                                    "--initial-cluster-token",
                                    "new")
                            .exitCode())
                    .isZero();
            NodeConfig config = NodeConfig.embedded(data)
                    .memberOf("n1", Map.of("n1", peer), "new")
                    .clientUrls("http://127.0.0.1:0")
                    .build();
            try (KvNode node = KvNode.start(config);
                    KvClient copy =
                            client("127.0.0.1:" + node.clientAddresses().get(0).getPort())) {
                assertThat(all(copy)).isEqualTo(original).hasSizeGreaterThan(500);
                assertThat(newest(copy)).isEqualTo(newest(source));
                assertThat(changesFrom(copy, newest(copy)))
                        .isEqualTo(changesFrom(source, newest(source)))
                        .hasSizeGreaterThan(50);
                LeaseTimeToLiveResponse lease =
                        copy.leases().timeToLive(77, true).join();
                assertThat(lease.getGrantedTTL()).isEqualTo(700);
                assertThat(lease.getKeysList()).containsExactly(ByteString.copyFromUtf8("leased"));

                ByteString key = ByteString.copyFromUtf8("key/2");
                source.keys().put(key, key, PutOptions.DEFAULT);
                copy.keys().put(key, key, PutOptions.DEFAULT);
                assertThat(all(copy)).as("and go on alike").isEqualTo(all(source));
            }
        }
    }

    @Test
    void import_whileTheStoreCompacts_startsAgainAtTheNewestRevision() throws Exception {
        try (RealEtcd etcd = RealEtcd.start(directory);
                KvClient source = client(etcd.endpoint())) {
            for (int i = 0; i < 300; i++) {
                source.keys().put("key/" + i, ZERO, PutOptions.DEFAULT);
            }
            AtomicInteger pages = new AtomicInteger();
            ClientInterceptor compactsBeforeTheSecondPage = new ClientInterceptor() {
                @Override
                public <Q, A> ClientCall<Q, A> interceptCall(
                        MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
                    if (method.getBareMethodName().equals("Range") && pages.incrementAndGet() == 3) {
                        long revision = source.keys()
                                .put(ZERO, ZERO, PutOptions.DEFAULT)
                                .revision()
                                .orElseThrow();
                        source.maintenance().compact(revision, false).join();
                        assertThat(revision).isEqualTo(302);
                    }
                    return next.newCall(method, options);
                }
            };
            ByteArrayOutputStream notes = new ByteArrayOutputStream();
            Console console = new Console(
                    InputStream.nullInputStream(),
                    new PrintStream(OutputStream.nullOutputStream()),
                    new PrintStream(notes, true, StandardCharsets.UTF_8),
                    Map.of(),
                    directory,
                    false);
            try (KvClient client = KvClient.builder()
                    .endpoints(etcd.endpoint())
                    .interceptors(compactsBeforeTheSecondPage)
                    .build()) {
                assertThat(EtcdToBackupCopier.save(client, OutputFile.named("copy.db", console), directory, console))
                        .isEqualTo("imported 301 keys at revision 302");
            }
            assertThat(notes.toString(StandardCharsets.UTF_8)).contains("revision 301 meanwhile");
        }
    }

    private static long newest(KvClient client) {
        return client.keys().read(ZERO, GetOptions.DEFAULT).served().revision();
    }
}
