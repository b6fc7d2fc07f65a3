package io.lockstep.node.rpc.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lockstep.api.AuthGrpc;
import io.lockstep.api.AuthenticateRequest;
import io.lockstep.api.AuthenticateResponse;
import io.lockstep.node.base.admission.TestAdmission;
import io.lockstep.node.error.KvError;
import io.lockstep.node.rpc.FakeNode;
import io.lockstep.node.rpc.RpcCall;
import io.lockstep.node.rpc.RpcMethodTable;
import io.lockstep.node.rpc.TestCalls;
import io.lockstep.node.rpc.TestLimits;
import io.lockstep.node.rpc.UnaryRpc;
import io.lockstep.node.rpc.auth.AuthenticationMethods;
import io.lockstep.node.rpc.auth.JwtKeys;
import io.lockstep.node.rpc.auth.JwtTokens;
import io.lockstep.node.rpc.auth.PasswordHasher;
import io.lockstep.node.rpc.port.ClientServicesFactory;
import io.lockstep.node.state.auth.KnownUsers;
import io.lockstep.node.state.auth.Principal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Log-ins at a member that reaches no majority of the others, and so can only answer stale reads. */
class AuthenticateHandlerTest {
    @AutoClose
    private final FakeNode node = new FakeNode();

    @TempDir
    Path dir;

    @BeforeEach
    void addAnn() {
        String hash = node.authentication
                .passwords()
                .hash(
                        "right",
                        new PasswordHasher.Caller(
                                TestAdmission.MODEST, 0, System.nanoTime() + TimeUnit.SECONDS.toNanos(30)))
                .join();
        node.permissions = KnownUsers.at(7, "ann", hash);
    }

    private JwtTokens signTokens() throws IOException {
        JwtKeys keys = JwtKeys.load("HS256", null, Files.writeString(dir.resolve("secret"), "x".repeat(32)));
        JwtTokens tokens = new JwtTokens(keys, Duration.ofMinutes(5), System::currentTimeMillis, 1);
        node.authentication = new AuthenticationMethods(tokens, node.authentication.passwords(), false);
        return tokens;
    }

    private String logIn(String password) {
        RpcMethodTable table =
                ClientServicesFactory.table(node.services(), TestLimits.DEFAULTS, Runnable::run, node.health());
        @SuppressWarnings("unchecked") // Of the method that is asked for.
        UnaryRpc<AuthenticateRequest, AuthenticateResponse> rpc = (UnaryRpc<AuthenticateRequest, AuthenticateResponse>)
                TestCalls.unary(table, AuthGrpc.getAuthenticateMethod().getFullMethodName());
        AuthenticateRequest request = AuthenticateRequest.newBuilder()
                .setName("ann")
                .setPassword(password)
                .build();
        CompletableFuture<AuthenticateResponse> response =
                rpc.handle(request, RpcCall.begin(Long.MAX_VALUE, TimeUnit.SECONDS.toNanos(30)));
        return response.join().getToken();
    }

    @Test
    void logIn_withoutAMajority_getsASignedTokenByTheUsersThatAreKnown() throws IOException {
        JwtTokens tokens = signTokens();
        node.gateFailure = KvError.NO_LEADER;

        assertThat(tokens.principal(logIn("right"), node.permissions)).isEqualTo(new Principal("ann", 7));
    }

    /** The password may be a new one that this member has not heard of: other members are to be tried. */
    @Test
    void wrongPassword_withoutAMajority_isNotCalledWrong() throws IOException {
        signTokens();
        assertThatThrownBy(() -> logIn("other")).hasMessageContaining("authentication failed");
        node.gateFailure = KvError.NO_LEADER;
        assertThatThrownBy(() -> logIn("other")).hasMessageContaining("no leader");
    }

    @Test
    void logIn_withoutAMajority_getsNoTokenThatTheOthersMustKnow() {
        node.gateFailure = KvError.NO_LEADER;
        assertThatThrownBy(() -> logIn("right")).hasMessageContaining("no leader");
    }
}
