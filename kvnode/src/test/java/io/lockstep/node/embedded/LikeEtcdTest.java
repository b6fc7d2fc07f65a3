package io.lockstep.node.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lockstep.api.CompactionRequest;
import io.lockstep.api.HashKVRequest;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.MaintenanceGrpc;
import io.lockstep.api.SnapshotRequest;
import io.lockstep.api.StatusRequest;
import io.lockstep.api.StatusResponse;
import io.lockstep.node.rpc.port.TestPort;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What etcd's tools read of a cluster: the series of its alert rules and dashboard, and the fields of 3.6 and 3.7. */
@Tag("full")
class LikeEtcdTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    /** From etcd's {@code contrib/mixin}, and from other dashboards for etcd, with the labels that each selects or groups by. {@code up} is Prometheus' own. */
    private static final List<String> SERIES = List.of(
            "etcd_server_has_leader ",
            "etcd_server_leader_changes_seen_total ",
            "etcd_server_proposals_failed_total ",
            "etcd_server_proposals_pending ",
            "etcd_server_proposals_committed_total ",
            "etcd_server_proposals_applied_total ",
            "etcd_server_quota_backend_bytes ",
            "etcd_mvcc_db_total_size_in_bytes ",
            "etcd_mvcc_db_total_size_in_use_in_bytes ",
            "etcd_disk_wal_fsync_duration_seconds_bucket{le=",
            "etcd_disk_backend_commit_duration_seconds_bucket{le=",
            "etcd_network_client_grpc_received_bytes_total ",
            "etcd_network_client_grpc_sent_bytes_total ",
            "etcd_network_peer_received_bytes_total{From=",
            "etcd_network_peer_sent_bytes_total{To=",
            "etcd_network_peer_sent_failures_total{To=",
            "etcd_network_peer_round_trip_time_seconds_bucket{To=",
            "grpc_server_started_total{grpc_method=\"Watch\",grpc_service=\"etcdserverpb.Watch\",grpc_type=\"bidi_stream\"}",
            "grpc_server_handled_total{grpc_code=\"OK\",grpc_method=\"Put\",grpc_service=\"etcdserverpb.KV\",grpc_type=\"unary\"}",
            "grpc_server_handling_seconds_bucket{grpc_method=\"Put\",grpc_service=\"etcdserverpb.KV\",grpc_type=\"unary\",le=",
            "etcd_debugging_mvcc_watcher_total ",
            "process_resident_memory_bytes ");

    private static final HttpClient HTTP = HttpClient.newHttpClient();
    private static EmbeddedCluster cluster;

    @BeforeAll
    static void start() {
        cluster = EmbeddedCluster.start(3);
        Calls.put(cluster.channel(0), "k", "v".repeat(10_000));
        Calls.put(cluster.channel(0), "l", "1");
        Calls.put(cluster.channel(0), "l", "2");
        Calls.get(cluster.channel(0), "k");
    }

    @AfterAll
    static void close() {
        cluster.close();
    }

    private static String page(int node, String path) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create(cluster.endpoint(node) + path))
                .timeout(TIMEOUT)
                .build();
        return HTTP.send(request, HttpResponse.BodyHandlers.ofString()).body();
    }

    /** Of all series that start with this text, on these members. */
    private static double sum(String start, int... nodes) throws Exception {
        double sum = 0;
        for (int node : nodes) {
            sum += page(node, "/metrics")
                    .lines()
                    .filter(line -> line.startsWith(start))
                    .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                    .sum();
        }
        return sum;
    }

    private static MaintenanceGrpc.MaintenanceBlockingStub maintenance(int node) {
        return MaintenanceGrpc.newBlockingStub(cluster.channel(node)).withDeadlineAfter(TIMEOUT);
    }

    @Test
    void everySeries_ofEtcdsAlertsAndDashboard_isThere() throws Exception {
        assertThat(page(0, "/metrics"))
                .contains(SERIES.stream().map(series -> "\n" + series).toList());
    }

    /** The codes are those of etcd's alert {@code etcdHighNumberOfFailedGRPCRequests}. */
    @Test
    void seriesOfFailedCalls_existBeforeTheFirstFailure() throws Exception {
        String page = page(0, "/metrics");
        for (String code : "Unknown|FailedPrecondition|ResourceExhausted|Internal|Unavailable|DataLoss|DeadlineExceeded"
                .split("\\|")) {
            for (String method : List.of("Txn", "LeaseKeepAlive", "Batch")) {
                assertThat(page)
                        .containsPattern("(?m)^grpc_server_handled_total\\{grpc_code=\"" + code + "\",grpc_method=\""
                                + method + "\".* 0\\.0$");
            }
        }
    }

    @Test
    void series_countWhatHappened() {
        await().atMost(TIMEOUT).untilAsserted(() -> {
            assertThat(sum("etcd_mvcc_put_total ", 0)).isEqualTo(3);
            assertThat(sum("etcd_debugging_mvcc_keys_total ", 0)).isEqualTo(2);
            assertThat(sum("grpc_server_handling_seconds_count{grpc_method=\"Put\"", 0))
                    .isGreaterThanOrEqualTo(3);
            assertThat(sum("etcd_disk_backend_commit_duration_seconds_count ", 0))
                    .isGreaterThanOrEqualTo(3);
            assertThat(sum("etcd_network_client_grpc_received_bytes_total ", 0)).isGreaterThan(10_000);
            assertThat(sum("etcd_network_client_grpc_sent_bytes_total ", 0)).isGreaterThan(10_000);
            assertThat(sum("etcd_network_peer_sent_bytes_total{", 0, 1, 2)).isGreaterThan(10_000);
            assertThat(sum("etcd_network_peer_received_bytes_total{", 0, 1, 2)).isGreaterThan(10_000);
            assertThat(sum("etcd_network_peer_round_trip_time_seconds_count{", 0, 1, 2))
                    .isPositive();
        });
    }

    /** etcd's alert for members that are down looks at the rate of these failures. */
    @Test
    void memberThatIsDown_keepsRaisingTheFailuresToIt() throws Exception {
        long id = maintenance(2)
                .status(StatusRequest.getDefaultInstance())
                .getHeader()
                .getMemberId();
        String failures = "etcd_network_peer_sent_failures_total{To=\"" + Long.toHexString(id) + "\"}";
        double before = sum(failures, 0);
        long own = maintenance(0)
                .status(StatusRequest.getDefaultInstance())
                .getHeader()
                .getMemberId();
        String active = "etcd_network_active_peers{Local=\"%x\",Remote=\"%x\"}".formatted(own, id);
        await().atMost(TIMEOUT).until(() -> sum(active, 0) == 1);
        cluster.kill(2);
        try {
            await().atMost(TIMEOUT).until(() -> sum(failures, 0) > before + 10);
            await().atMost(TIMEOUT).until(() -> sum(active, 0) == 0);
        } finally {
            cluster.restart(2);
            cluster.awaitReady(TIMEOUT);
        }
    }

    @Test
    void healthFailures_countOnlyWhatFailed() throws Exception {
        try (TestPort port = new TestPort()) {
            assertThat(port.get("/health").statusCode()).isEqualTo(200);
            port.node.leader = 0;
            assertThat(port.get("/health").statusCode()).isEqualTo(503);

            assertThat(port.metric("etcd_server_health_failures")).isEqualTo(1);
        }
    }

    @Test
    void fieldsOfNewerVersions_areFilled() throws Exception {
        StatusResponse status = maintenance(0).status(StatusRequest.getDefaultInstance());
        assertThat(status.getStorageVersion()).isEqualTo("3.7.0");
        assertThat(status.getDbSizeQuota()).isPositive().isEqualTo((long) sum("etcd_server_quota_backend_bytes ", 0));
        assertThat(status.hasDowngradeInfo()).isTrue();
        assertThat(status.getDowngradeInfo().getEnabled()).isFalse();

        assertThat(maintenance(0).hashKV(HashKVRequest.getDefaultInstance()).getHashRevision())
                .isEqualTo(4);
        assertThat(maintenance(0)
                        .hashKV(HashKVRequest.newBuilder().setRevision(2).build())
                        .getHashRevision())
                .isEqualTo(2);

        assertThat(maintenance(0).snapshot(SnapshotRequest.getDefaultInstance()))
                .toIterable()
                .isNotEmpty()
                .allMatch(piece -> piece.getVersion().equals("3.7.0"));
    }

    @Test
    void hashKv_atTheCompactRevision_reportsThatCompaction() {
        KVGrpc.newBlockingStub(cluster.channel(0))
                .withDeadlineAfter(TIMEOUT)
                .compact(CompactionRequest.newBuilder().setRevision(2).build());

        HashKVRequest request = HashKVRequest.newBuilder().setRevision(2).build();
        assertThat(maintenance(0).hashKV(request).getCompactRevision()).isEqualTo(2);
    }
}
