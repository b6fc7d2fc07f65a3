package io.lockstep.node.embedded;

import static io.lockstep.fixtures.Requests.bytes;
import static io.lockstep.fixtures.Requests.everything;
import static io.lockstep.fixtures.Requests.getRequest;
import static io.lockstep.fixtures.Requests.putRequest;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.lockstep.api.AuthEnableRequest;
import io.lockstep.api.AuthGrpc;
import io.lockstep.api.AuthRoleAddRequest;
import io.lockstep.api.AuthRoleGrantPermissionRequest;
import io.lockstep.api.AuthRoleRevokePermissionRequest;
import io.lockstep.api.AuthUserAddRequest;
import io.lockstep.api.AuthUserChangePasswordRequest;
import io.lockstep.api.AuthUserDeleteRequest;
import io.lockstep.api.AuthUserGrantRoleRequest;
import io.lockstep.api.AuthUserRevokeRoleRequest;
import io.lockstep.api.AuthenticateRequest;
import io.lockstep.api.DeleteRangeRequest;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.LeaseGrantRequest;
import io.lockstep.api.LeaseGrpc;
import io.lockstep.api.LeaseKeepAliveRequest;
import io.lockstep.api.MaintenanceGrpc;
import io.lockstep.api.SnapshotRequest;
import io.lockstep.api.WatchCreateRequest;
import io.lockstep.api.WatchGrpc;
import io.lockstep.api.WatchRequest;
import io.lockstep.api.WatchResponse;
import io.lockstep.api.auth.Permission;
import io.lockstep.api.election.CampaignRequest;
import io.lockstep.api.election.ElectionGrpc;
import io.lockstep.api.election.LeaderRequest;
import io.lockstep.api.lock.LockGrpc;
import io.lockstep.api.lock.LockRequest;
import io.lockstep.node.config.AuthSettings;
import io.lockstep.node.config.NodeLimits;
import io.lockstep.node.config.TokenSettings;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.WebSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A long call lasts exactly as long as its caller has the right to it. The user ann may use the prefixes a/ and b/. */
@Tag("full")
@Timeout(120)
class LongCallAccessTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final String INVALID_TOKEN = "etcdserver: invalid auth token";
    private static final String DENIED = "etcdserver: permission denied";
    private static final String JSON_WATCH = "{\"create_request\":{\"key\":\"YS9r\"}}";

    private EmbeddedCluster cluster;

    /** The node that the test calls, unless it names another. */
    private int node;

    @AfterEach
    void close() {
        cluster.close();
    }

    private void startWithAuth(EmbeddedClusterBuilder builder) {
        startWithUsers(builder);
        enableAuth();
    }

    private static EmbeddedClusterBuilder nodes(int count) {
        return EmbeddedCluster.builder(count).auth(CheapHashes.SETTINGS);
    }

    private void startWithUsers(EmbeddedClusterBuilder builder) {
        cluster = builder.start();
        node = cluster.awaitLeader();
        AuthGrpc.AuthBlockingStub auth = AuthGrpc.newBlockingStub(cluster.channel(node));
        auth.roleAdd(AuthRoleAddRequest.newBuilder().setName("letters").build());
        for (String name : List.of("a", "b")) {
            auth.roleGrantPermission(AuthRoleGrantPermissionRequest.newBuilder()
                    .setName("letters")
                    .setPerm(Permission.newBuilder()
                            .setPermType(Permission.Type.READWRITE)
                            .setKey(bytes(name + "/"))
                            .setRangeEnd(bytes(name + "0")))
                    .build());
        }
        addUser(auth, "root", "root");
        addUser(auth, "ann", "letters");
    }

    private void enableAuth() {
        AuthGrpc.newBlockingStub(cluster.channel(node)).authEnable(AuthEnableRequest.getDefaultInstance());
    }

    private static void addUser(AuthGrpc.AuthBlockingStub auth, String name, String role) {
        auth.userAdd(
                AuthUserAddRequest.newBuilder().setName(name).setPassword("pw").build());
        auth.userGrantRole(AuthUserGrantRoleRequest.newBuilder()
                .setUser(name)
                .setRole(role)
                .build());
    }

    private String token(String user) {
        return AuthGrpc.newBlockingStub(cluster.channel(node))
                .authenticate(AuthenticateRequest.newBuilder()
                        .setName(user)
                        .setPassword("pw")
                        .build())
                .getToken();
    }

    private Channel as(String user) {
        return as(user, node);
    }

    private Channel as(String user, int at) {
        Metadata metadata = new Metadata();
        metadata.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), token(user));
        return ClientInterceptors.intercept(cluster.channel(at), MetadataUtils.newAttachHeadersInterceptor(metadata));
    }

    private AuthGrpc.AuthBlockingStub admin() {
        return AuthGrpc.newBlockingStub(as("root"));
    }

    private void deleteUser(String name) {
        admin().userDelete(AuthUserDeleteRequest.newBuilder().setName(name).build());
    }

    private void revokeRole(String user, String role) {
        admin().userRevokeRole(AuthUserRevokeRoleRequest.newBuilder()
                .setName(user)
                .setRole(role)
                .build());
    }

    private void put(String key, String value) {
        Calls.put(as("root"), key, value);
    }

    private long grant(long lease) {
        return LeaseGrpc.newBlockingStub(as("root"))
                .leaseGrant(
                        LeaseGrantRequest.newBuilder().setID(lease).setTTL(600).build())
                .getID();
    }

    private void awaitCount(String key, int count) {
        Channel root = as("root");
        await().atMost(TIMEOUT)
                .until(() -> Calls.kv(root).range(getRequest(key)).getCount() == count);
    }

    private static WatchRequest create(String key) {
        return WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.newBuilder().setKey(bytes(key)))
                .build();
    }

    private static RecordedCall<WatchRequest, WatchResponse> watch(Channel channel, String key) throws Exception {
        var watch = new RecordedCall<>(channel, WatchGrpc.getWatchMethod(), create(key));
        assertThat(watch.next().getCanceled()).isFalse();
        watch.acceptAll();
        return watch;
    }

    private static String value(WatchResponse response) {
        return response.getEvents(0).getKv().getValue().toStringUtf8();
    }

    private static LockRequest lock(String name, long lease) {
        return LockRequest.newBuilder().setName(bytes(name)).setLease(lease).build();
    }

    private static LeaderRequest election(String name) {
        return LeaderRequest.newBuilder().setName(bytes(name)).build();
    }

    @Test
    void watch_whoseCallerIsNoLongerKnown_endsWithoutALaterChange() throws Exception {
        startWithUsers(nodes(1));
        var anonymous = watch(cluster.channel(node), "a/k");
        enableAuth();
        put("a/k", "secret");
        assertThat(anonymous.awaitEnd()).isEqualTo("UNAVAILABLE etcdserver: user name is empty");

        var deleted = watch(as("ann"), "a/k");
        deleteUser("ann");
        addUser(admin(), "ann", "letters");
        put("a/k", "for the new ann");
        assertThat(deleted.awaitEnd()).isEqualTo("UNAVAILABLE " + INVALID_TOKEN);

        var idle = watch(as("ann"), "a/k");
        admin().userChangePassword(AuthUserChangePasswordRequest.newBuilder()
                .setName("ann")
                .setPassword("another")
                .build());
        assertThat(idle.awaitEnd()).isEqualTo("UNAVAILABLE " + INVALID_TOKEN);
    }

    @Test
    void watch_whosePermissionIsRevoked_isCancelled_andTheOthersOfItsStreamContinue() throws Exception {
        startWithAuth(nodes(1));
        var stream = watch(as("ann"), "a/k");
        stream.send(create("b/k"));
        long other = stream.next().getWatchId();

        admin().roleRevokePermission(AuthRoleRevokePermissionRequest.newBuilder()
                .setRole("letters")
                .setKey(bytes("a/"))
                .setRangeEnd(bytes("a0"))
                .build());
        put("a/k", "secret");
        put("b/k", "allowed");

        WatchResponse cancelled = stream.next();
        assertThat(cancelled.getCancelReason()).isEqualTo("rpc error: code = PermissionDenied desc = " + DENIED);
        assertThat(cancelled.getCanceled()).isTrue();
        assertThat(cancelled.getWatchId()).isNotEqualTo(other);
        assertThat(value(stream.next())).isEqualTo("allowed");

        revokeRole("ann", "letters");
        assertThat(stream.next().getCanceled()).isTrue();
    }

    @Test
    void watch_overJsonOrAWebSocket_endsWithItsUser() throws Exception {
        startWithAuth(nodes(1));
        URI uri = URI.create(cluster.endpoint(node) + "/v3/watch");
        HttpClient http =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        Iterator<String> lines = http.send(
                        HttpRequest.newBuilder(uri)
                                .header("Authorization", token("ann"))
                                .POST(HttpRequest.BodyPublishers.ofString(JSON_WATCH))
                                .build(),
                        HttpResponse.BodyHandlers.ofLines())
                .body()
                .iterator();
        SocketText socket = new SocketText();
        http.newWebSocketBuilder()
                .header("Authorization", token("ann"))
                .buildAsync(URI.create("ws://" + uri.getAuthority() + uri.getPath()), socket)
                .thenCompose(open -> open.sendText(JSON_WATCH, true))
                .join();
        assertThat(lines.next()).contains("created");
        await().atMost(TIMEOUT).until(() -> socket.text.contains("created"));

        deleteUser("ann");
        put("a/k", "secret");

        assertThat(lines.next()).contains(INVALID_TOKEN);
        assertThat(lines.hasNext()).isFalse();
        assertThat(socket.closed.get(1, TimeUnit.MINUTES))
                .contains(INVALID_TOKEN)
                .doesNotContain("events");
    }

    private static final class SocketText implements WebSocket.Listener {
        final CompletableFuture<String> closed = new CompletableFuture<>();
        volatile String text = "";

        @Override
        public synchronized CompletionStage<?> onText(WebSocket socket, CharSequence part, boolean last) {
            text += part;
            socket.request(1);
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public CompletionStage<?> onClose(WebSocket socket, int status, String reason) {
            closed.complete(text);
            return closed;
        }
    }

    @Test
    void waitingLockAndCampaign_endWithTheirPermission_andLeaveTheQueue() throws Exception {
        startWithAuth(nodes(1));
        put("a/holder", "");
        var lock = new RecordedCall<>(as("ann"), LockGrpc.getLockMethod(), lock("a", grant(1)));
        var campaign = new RecordedCall<>(
                as("ann"),
                ElectionGrpc.getCampaignMethod(),
                CampaignRequest.newBuilder()
                        .setName(bytes("a"))
                        .setLease(grant(2))
                        .build());
        awaitCount("a/1", 1);
        awaitCount("a/2", 1);

        revokeRole("ann", "letters");

        assertThat(lock.awaitEnd()).isEqualTo("UNKNOWN " + DENIED);
        assertThat(campaign.awaitEnd()).isEqualTo("UNKNOWN " + DENIED);
        awaitCount("a/1", 0);
        awaitCount("a/2", 0);
    }

    @Test
    void observersAndKeepAlives_endWithTheirUser() throws Exception {
        startWithAuth(nodes(1));
        Calls.kv(as("root")).put(putRequest("a/leader", "first", grant(1)));
        var idle = new RecordedCall<>(as("ann"), ElectionGrpc.getObserveMethod(), election("b"));
        var observer = new RecordedCall<>(as("ann"), ElectionGrpc.getObserveMethod(), election("a"));
        LeaseKeepAliveRequest renewal =
                LeaseKeepAliveRequest.newBuilder().setID(1).build();
        var keepAlives = new RecordedCall<>(as("ann"), LeaseGrpc.getLeaseKeepAliveMethod(), renewal);
        assertThat(observer.next().getKv().getValue()).isEqualTo(bytes("first"));
        assertThat(keepAlives.next().getTTL()).isPositive();
        List.of(idle, observer, keepAlives).forEach(RecordedCall::acceptAll);

        deleteUser("ann");
        put("a/leader", "secret");
        keepAlives.send(renewal);

        assertThat(observer.awaitEnd()).isEqualTo("UNKNOWN " + INVALID_TOKEN);
        assertThat(idle.awaitEnd()).isEqualTo("UNKNOWN " + INVALID_TOKEN);
        assertThat(keepAlives.awaitEnd()).isEqualTo("UNAUTHENTICATED " + INVALID_TOKEN);
    }

    @Test
    void listAndBackup_whoseClientsHavePaused_endWithTheirPermission() throws Exception {
        startWithAuth(nodes(1));
        putSeveralChunks();
        addUser(admin(), "operator", "root");
        var list = new RecordedCall<>(as("operator"), KVGrpc.getRangeStreamMethod(), everything());
        var backup = new RecordedCall<>(
                as("operator"), MaintenanceGrpc.getSnapshotMethod(), SnapshotRequest.getDefaultInstance());
        list.next();
        backup.next();

        revokeRole("operator", "root");

        assertThat(list.awaitEnd()).isEqualTo("PERMISSION_DENIED " + DENIED);
        assertThat(backup.awaitEnd()).isEqualTo("PERMISSION_DENIED " + DENIED);
    }

    private void putSeveralChunks() {
        for (int key = 0; key < 3; key++) {
            put("large/" + key, "x".repeat(300_000));
        }
    }

    /** Any change of users ends every JWT. */
    @Test
    void callsOfOtherUsers_outlastTheirTokens(@TempDir Path folder) throws Exception {
        Path secret = Files.writeString(folder.resolve("secret"), "a secret of at least 32 bytes for HS256");
        TokenSettings jwt = TokenSettings.parse("jwt,sign-method=HS256,ttl=10m,priv-key=" + secret);
        startWithAuth(nodes(1).auth(new AuthSettings(jwt, TIMEOUT, 4, false)));
        putSeveralChunks();
        put("a/holder", "");
        put("b/leader", "first");
        Channel ann = as("ann");
        var watch = watch(ann, "b/leader");
        var lock = new RecordedCall<>(ann, LockGrpc.getLockMethod(), lock("a", grant(1)));
        var observer = new RecordedCall<>(ann, ElectionGrpc.getObserveMethod(), election("b"));
        var list = new RecordedCall<>(as("root"), KVGrpc.getRangeStreamMethod(), everything());
        var backup = new RecordedCall<>(
                as("root"), MaintenanceGrpc.getSnapshotMethod(), SnapshotRequest.getDefaultInstance());
        observer.next();
        list.next();
        backup.next();
        awaitCount("a/1", 1);

        admin().roleAdd(AuthRoleAddRequest.newBuilder().setName("other").build());
        assertThatThrownBy(() -> Calls.get(ann, "a/1")).hasMessageContaining("revision of auth store is old");
        put("b/leader", "second");
        Calls.kv(as("root"))
                .deleteRange(DeleteRangeRequest.newBuilder()
                        .setKey(bytes("a/holder"))
                        .build());

        assertThat(value(watch.next())).isEqualTo("second");
        assertThat(observer.next().getKv().getValue()).isEqualTo(bytes("second"));
        assertThat(lock.next().getKey()).isEqualTo(bytes("a/1"));
        assertThat(list.next().getRangeResponse().getKvsCount()).isPositive();
        assertThat(backup.next().getBlob()).isNotEmpty();
        watch.send(create("b/other"));
        assertThat(watch.next().getCancelReason()).contains("revision of auth store is old");
    }

    @Test
    void usersThatArriveInASnapshot_endOnlyTheWatchOfTheDeletedUser() throws Exception {
        startWithAuth(nodes(3).limits(new NodeLimits(
                1 << 20, 128, 100, 10, 1 << 20, 0, Duration.ofMinutes(10), 1, Duration.ZERO, Duration.ZERO)));
        int follower = (node + 1) % 3;
        Channel rootThere = as("root", follower);
        var deleted = watch(as("ann", follower), "a/k");
        var permitted = watch(rootThere, "a/k");

        cluster.isolate(follower);
        deleteUser("ann");
        put("a/k", "secret");
        Channel root = as("root");
        double saved = savedSnapshots();
        while (savedSnapshots() < saved + 3) {
            IntStream.range(0, 20).forEach(write -> Calls.put(root, "filler", ""));
        }
        cluster.heal();

        assertThat(deleted.awaitEnd()).isEqualTo("UNAVAILABLE " + INVALID_TOKEN);
        assertThat(value(permitted.next())).isEqualTo("secret");
        assertThatThrownBy(() -> Calls.get(rootThere, "a/k"))
                .as("only a snapshot ends all tokens")
                .hasMessageContaining(INVALID_TOKEN);
    }

    private double savedSnapshots() throws IOException {
        String name = "lockstep_snapshot_save_duration_seconds_count ";
        try (InputStream page =
                URI.create(cluster.endpoint(node) + "/metrics").toURL().openStream()) {
            return new String(page.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> line.startsWith(name))
                    .mapToDouble(line -> Double.parseDouble(line.substring(name.length())))
                    .sum();
        }
    }
}
