package io.lockstep.node.rpc.port;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import at.favre.lib.crypto.bcrypt.BCrypt;
import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.lockstep.api.AuthGrpc;
import io.lockstep.api.AuthStatusRequest;
import io.lockstep.api.AuthUserGrantRoleRequest;
import io.lockstep.api.AuthenticateRequest;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.MaintenanceGrpc;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.SnapshotRequest;
import io.lockstep.api.WatchCancelRequest;
import io.lockstep.api.WatchCreateRequest;
import io.lockstep.api.WatchGrpc;
import io.lockstep.api.WatchRequest;
import io.lockstep.node.base.tls.LogLines;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.rpc.FakeNode;
import io.lockstep.node.rpc.RpcCall;
import io.lockstep.node.rpc.TestCalls;
import io.lockstep.node.rpc.audit.SecurityLog;
import io.lockstep.node.rpc.auth.AuthenticationMethods;
import io.lockstep.node.rpc.auth.JwtKeys;
import io.lockstep.node.rpc.auth.JwtTokens;
import io.lockstep.node.rpc.http.HttpLimits;
import io.lockstep.node.serve.propose.AccessChangeLog;
import io.lockstep.node.state.auth.KnownUsers;
import io.lockstep.node.state.auth.Permissions;
import io.lockstep.proto.log.Command;
import io.lockstep.proto.log.CopyUsers;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a client port logs, and what it does with a token that is newer than its state. The tokens are JWTs. */
final class SecurityEventsTest {
    private static final AuthUserGrantRoleRequest GRANT = AuthUserGrantRoleRequest.newBuilder()
            .setUser("bob\nx")
            .setRole("root")
            .build();
    private static final String ROOTS_GRANT = " by user root from 127.0.0.1: user grant role $'bob\\nx' root";

    @AutoClose
    private final LogLines log = new LogLines(AccessChangeLog.LOGGER);

    private final FakeNode node = new FakeNode();

    @AutoClose
    private TestPort port;

    private Channel root;
    private Channel ann;

    @BeforeEach
    void start(@TempDir Path dir) throws IOException {
        String hash = BCrypt.withDefaults().hashToString(4, "right".toCharArray());
        node.permissions = KnownUsers.at(7, "ann", hash, "root", hash);
        JwtKeys keys = JwtKeys.load("HS256", null, Files.writeString(dir.resolve("secret"), "x".repeat(32)));
        JwtTokens tokens = new JwtTokens(keys, Duration.ofHours(1), System::currentTimeMillis, 1);
        node.authentication = new AuthenticationMethods(tokens, node.authentication.passwords(), false);
        port = new TestPort(node, TestPort.LIMITS, HttpLimits.of(TestPort.LIMITS), Optional.empty());
        root = withToken(tokens.issue("root", node.permissions));
        ann = withToken(tokens.issue("ann", node.permissions));
    }

    private Channel withToken(String token) {
        Metadata metadata = new Metadata();
        metadata.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), token);
        return ClientInterceptors.intercept(port.channel(), MetadataUtils.newAttachHeadersInterceptor(metadata));
    }

    private void logIn(String name, String password) {
        AuthGrpc.newBlockingStub(port.channel())
                .authenticate(AuthenticateRequest.newBuilder()
                        .setName(name)
                        .setPassword(password)
                        .build());
    }

    private void awaitLines(String... lines) {
        await().untilAsserted(() -> assertThat(log.all()).containsExactlyInAnyOrder(lines));
    }

    @Test
    void logIns_nameOnlyUsersThatExist() {
        logIn("ann", "right");
        assertThatThrownBy(() -> logIn("ann", "guess")).hasMessageContaining("authentication failed");
        assertThatThrownBy(() -> logIn("right", "ann")).hasMessageContaining("authentication failed");
        node.gateFailure = KvError.NO_LEADER;
        assertThatThrownBy(() -> logIn("root", "guess")).hasMessageContaining("no leader");

        awaitLines(
                "log-in by user ann from 127.0.0.1",
                "failed log-in by user ann from 127.0.0.1: " + KvError.AUTH_FAILED.text(),
                "failed log-in by an unknown user from 127.0.0.1: " + KvError.AUTH_FAILED.text(),
                "failed log-in by user root from 127.0.0.1: " + KvError.AUTH_FAILED.text());
    }

    @Test
    void logIn_whosePasswordIsNotChecked_isNotCalledFailed() {
        node.gateFailure = KvError.TOO_MANY_REQUESTS;
        assertThatThrownBy(() -> logIn("ann", "right")).hasMessageContaining("too many requests");
        assertThatThrownBy(() -> logIn("right", "ann")).hasMessageContaining("too many requests");

        awaitLines(
                "unfinished log-in by user ann from 127.0.0.1: " + KvError.TOO_MANY_REQUESTS.text(),
                "unfinished log-in by an unknown user from 127.0.0.1: " + KvError.TOO_MANY_REQUESTS.text());
    }

    @Test
    void probeForALeader_isDeniedButNotLogged_unlikeAnotherCount() {
        RangeRequest probe = RangeRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("\0"))
                .setCountOnly(true)
                .build();
        assertThatThrownBy(() -> KVGrpc.newBlockingStub(port.channel()).range(probe))
                .hasMessageContaining("user name is empty");
        for (RangeRequest count : List.of(
                probe,
                probe.toBuilder().setKey(ByteString.copyFromUtf8("secret")).build())) {
            assertThatThrownBy(() -> KVGrpc.newBlockingStub(ann).range(count))
                    .hasMessageContaining("permission denied");
        }
        String denied = "denied call by user ann from 127.0.0.1: etcdserverpb.KV/Range: etcdserver: permission denied";
        awaitLines(denied);
        port.port.onTick(System.nanoTime() + TimeUnit.MINUTES.toNanos(1));

        assertThat(log.events("denied call")).isOne();

        assertThatThrownBy(() -> KVGrpc.newBlockingStub(withToken("guess")).range(probe))
                .hasMessageContaining("invalid auth token");
        await().untilAsserted(() -> assertThat(log.all()).anyMatch(line -> line.contains("invalid auth token")));
    }

    @Test
    void count_afterAMinute_isLoggedWithoutAnotherCall() throws Exception {
        for (int i = 0; i < 3; i++) {
            port.post("/v3/auth/disable", "{}");
        }
        port.port.onTick(System.nanoTime() + TimeUnit.MINUTES.toNanos(1));

        String denied =
                "denied call by an unknown user from 127.0.0.1: etcdserverpb.Auth/AuthDisable: etcdserver: user name is empty";
        awaitLines(denied, denied + " (2 more in the last minute)");
    }

    @Test
    void flood_fromManyAddresses_addsUp_andHidesNoOtherKind() {
        SecurityLog events = new SecurityLog();
        RpcCall call = RpcCall.beginStream();
        for (int i = 0; i < 10_000; i++) {
            call = TestCalls.from(InetSocketAddress.createUnresolved("host" + i % 500, 1), null);
            events.logInFailed("ann", call, "wrong");
            events.denied("", call, "Put", "no token");
        }
        events.loggedIn("ann", call);
        events.denied("ann", call, "Put", "denied");
        events.close();

        assertThat(log.events("failed log-in")).isEqualTo(10_000);
        assertThat(log.all())
                .hasSizeLessThan(100)
                .contains("log-in by user ann from host499", "denied call by user ann from host499: Put: denied");
    }

    @Test
    void change_whoseCallerLeaves_isLoggedBeforeAndAsUnknown() {
        node.silent = true;
        Future<?> response = AuthGrpc.newFutureStub(root).userGrantRole(GRANT);
        awaitLines("change requested" + ROOTS_GRANT);
        response.cancel(true);

        awaitLines(
                "change requested" + ROOTS_GRANT,
                "change with unknown outcome" + ROOTS_GRANT + " (the caller has left)");
    }

    @Test
    void change_rejected_isNotLoggedAsMade() {
        node.rejection = KvError.USER_NOT_FOUND;
        assertThatThrownBy(() -> AuthGrpc.newBlockingStub(root).userGrantRole(GRANT))
                .hasMessageContaining("not found");

        awaitLines(
                "change requested" + ROOTS_GRANT,
                "change not made" + ROOTS_GRANT + " (etcdserver: user name not found)");
    }

    @Test
    void change_byTheCluster_isLoggedUnlessItHadNoEffect() {
        Command.Builder copy = Command.newBuilder().setCopyUsers(CopyUsers.getDefaultInstance());
        for (KvException failure :
                List.of(new KvException.Failed(KvError.NO_LEADER), new KvException.Unknown(KvError.TIMEOUT))) {
            AccessChangeLog.byCluster(copy, () -> CompletableFuture.failedFuture(failure));
        }

        awaitLines("change with unknown outcome by the cluster: copy users auth off (etcdserver: request timed out)");
    }

    /** Makes the member forget root. Returns the action that lets it catch up, once a call waits for that. */
    private Runnable lagBehind() {
        AuthGrpc.newBlockingStub(root).authStatus(AuthStatusRequest.getDefaultInstance()); // connects
        Permissions current = node.permissions;
        node.permissions = KnownUsers.at(6);
        node.silent = true;
        return () -> {
            await().until(() -> !node.unanswered.isEmpty());
            node.permissions = current;
            node.silent = false;
            node.unanswered.get(0).complete(null);
        };
    }

    @Test
    void watch_atALaggingMember_waitsAndIsNotOvertaken() throws Exception {
        Runnable catchUp = lagBehind();
        var stream = WatchGrpc.newBlockingV2Stub(root)
                .withDeadlineAfter(30, TimeUnit.SECONDS)
                .watch();
        stream.write(WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.newBuilder().setWatchId(5))
                .build());
        stream.write(WatchRequest.newBuilder()
                .setCancelRequest(WatchCancelRequest.newBuilder().setWatchId(5))
                .build());
        catchUp.run();

        assertThat(List.of(stream.read(), stream.read()))
                .map(response -> response.getWatchId() + (response.getCanceled() ? " cancelled" : " created"))
                .containsExactly("5 created", "5 cancelled");
        assertThat(log.all()).isEmpty();
    }

    @Test
    void backup_atALaggingMember_waits() {
        Runnable catchUp = lagBehind();
        var pieces = MaintenanceGrpc.newBlockingStub(root).snapshot(SnapshotRequest.getDefaultInstance());
        catchUp.run();

        assertThatThrownBy(pieces::next).as("the fake's answer to root").hasMessageContaining("too many requests");
    }
}
