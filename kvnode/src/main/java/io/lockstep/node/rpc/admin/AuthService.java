package io.lockstep.node.rpc.admin;

import static io.lockstep.node.rpc.AccessRule.OPEN;
import static io.lockstep.node.rpc.AccessRule.ROOT;
import static io.lockstep.node.rpc.AccessRule.SELF;
import static io.lockstep.node.rpc.JsonPaths.json;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.lockstep.api.Ack;
import io.lockstep.api.AuthDisableRequest;
import io.lockstep.api.AuthDisableResponse;
import io.lockstep.api.AuthGrpc;
import io.lockstep.api.AuthRoleGetRequest;
import io.lockstep.api.AuthRoleGetResponse;
import io.lockstep.api.AuthRoleGrantPermissionRequest;
import io.lockstep.api.AuthRoleGrantPermissionResponse;
import io.lockstep.api.AuthRoleListResponse;
import io.lockstep.api.AuthStatusResponse;
import io.lockstep.api.AuthUserAddRequest;
import io.lockstep.api.AuthUserAddResponse;
import io.lockstep.api.AuthUserChangePasswordRequest;
import io.lockstep.api.AuthUserChangePasswordResponse;
import io.lockstep.api.AuthUserGetRequest;
import io.lockstep.api.AuthUserGetResponse;
import io.lockstep.api.AuthUserListResponse;
import io.lockstep.api.ResponseHeader;
import io.lockstep.api.auth.Permission;
import io.lockstep.api.auth.Role;
import io.lockstep.api.auth.User;
import io.lockstep.api.auth.UserAddOptions;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.rpc.AccessRule;
import io.lockstep.node.rpc.JsonPaths;
import io.lockstep.node.rpc.RpcCall;
import io.lockstep.node.rpc.RpcDefinition;
import io.lockstep.node.rpc.UnaryRpc;
import io.lockstep.node.rpc.auth.PasswordHasher;
import io.lockstep.node.rpc.kv.AckLevelWriter;
import io.lockstep.node.rpc.kv.ReadExecutor;
import io.lockstep.node.rpc.node.NodeServices;
import io.lockstep.node.site.SiteCoordinator;
import io.lockstep.node.state.auth.Permissions;
import io.lockstep.node.state.auth.RoleCommands;
import io.lockstep.node.state.mvcc.ReadView;
import io.lockstep.proto.log.Command;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Serves the calls for users, roles and permissions. Passwords are hashed here, so only hashes reach the log. */
public final class AuthService {
    private static final Permission ALL_KEYS = Permission.newBuilder()
            .setPermType(Permission.Type.READWRITE)
            .setRangeEnd(ByteString.copyFrom(new byte[1]))
            .build();

    private final ReadExecutor reads;
    private final AckLevelWriter writes;
    private final SiteCoordinator sites;
    private final AuthSizeLimit sizeLimit;
    private final PasswordHasher passwords;
    private final AuthenticateHandler authenticateHandler;

    public AuthService(NodeServices services, ReadExecutor reads, AckLevelWriter writes) {
        this.reads = reads;
        this.writes = writes;
        this.sites = services.sites();
        this.sizeLimit = new AuthSizeLimit(services);
        this.passwords = services.authentication().passwords();
        this.authenticateHandler = new AuthenticateHandler(services.authentication(), reads, writes);
    }

    public List<RpcDefinition> rpcs() {
        return List.of(
                writing(AuthGrpc.getAuthEnableMethod(), ROOT, json("auth/enable"), Command.Builder::setAuthEnable),
                new UnaryRpc<>(AuthGrpc.getAuthDisableMethod(), ROOT, json("auth/disable"), this::disable),
                // Anyone may ask for the auth status, because a client that signs its own tokens needs the auth
                // revision to make a valid token.
                new UnaryRpc<>(
                        AuthGrpc.getAuthStatusMethod(),
                        OPEN,
                        json("auth/status"),
                        (request, call) -> read(call, AuthService::status)),
                new UnaryRpc<>(
                        AuthGrpc.getAuthenticateMethod(),
                        OPEN,
                        json("auth/authenticate"),
                        authenticateHandler::authenticate),
                new UnaryRpc<>(AuthGrpc.getUserAddMethod(), ROOT, json("auth/user/add"), this::userAdd),
                new UnaryRpc<>(
                        AuthGrpc.getUserGetMethod(),
                        SELF,
                        json("auth/user/get"),
                        (request, call) -> read(call, (now, header) -> user(request, now, header))),
                new UnaryRpc<>(
                        AuthGrpc.getUserListMethod(),
                        ROOT,
                        json("auth/user/list"),
                        (request, call) -> read(call, AuthService::users)),
                writing(AuthGrpc.getUserDeleteMethod(), ROOT, json("auth/user/delete"), Command.Builder::setUserDelete),
                new UnaryRpc<>(
                        AuthGrpc.getUserChangePasswordMethod(), ROOT, json("auth/user/changepw"), this::changePassword),
                writing(
                        AuthGrpc.getUserGrantRoleMethod(),
                        ROOT,
                        json("auth/user/grant"),
                        Command.Builder::setUserGrantRole),
                writing(
                        AuthGrpc.getUserRevokeRoleMethod(),
                        ROOT,
                        json("auth/user/revoke"),
                        Command.Builder::setUserRevokeRole),
                writing(AuthGrpc.getRoleAddMethod(), ROOT, json("auth/role/add"), Command.Builder::setRoleAdd),
                new UnaryRpc<>(
                        AuthGrpc.getRoleGetMethod(),
                        SELF,
                        json("auth/role/get"),
                        (request, call) -> read(call, (now, header) -> role(request, now, header))),
                new UnaryRpc<>(
                        AuthGrpc.getRoleListMethod(),
                        ROOT,
                        json("auth/role/list"),
                        (request, call) -> read(call, AuthService::roles)),
                writing(AuthGrpc.getRoleDeleteMethod(), ROOT, json("auth/role/delete"), Command.Builder::setRoleDelete),
                new UnaryRpc<>(
                        AuthGrpc.getRoleGrantPermissionMethod(), ROOT, json("auth/role/grant"), this::grantPermission),
                writing(
                        AuthGrpc.getRoleRevokePermissionMethod(),
                        ROOT,
                        json("auth/role/revoke"),
                        Command.Builder::setRoleRevokePermission));
    }

    /** Returns the definition of a method whose request goes into the log unchanged. */
    private <Q extends Message, R extends Message> UnaryRpc<Q, R> writing(
            MethodDescriptor<Q, R> method,
            AccessRule access,
            JsonPaths json,
            BiFunction<Command.Builder, Q, Command.Builder> into) {
        return new UnaryRpc<>(
                method, access, json, (request, call) -> write(into.apply(Command.newBuilder(), request), call));
    }

    private <R extends Message> CompletableFuture<R> write(Command.Builder command, RpcCall call) {
        return sizeLimit
                .admit(command, () -> writes.submit(command, Ack.ACK_QUORUM, call))
                .thenApply(AuthService::withHeader);
    }

    /** Returns the response with its header set. All responses of this service have a field named {@code header}. */
    private static <R extends Message> R withHeader(AckLevelWriter.AckedWrite done) {
        Message.Builder response = Objects.requireNonNull(done.response()).toBuilder();
        response.setField(response.getDescriptorForType().findFieldByName("header"), done.header());
        @SuppressWarnings("unchecked") // Each command has one response type.
        R typed = (R) response.build();
        return typed;
    }

    private <R> CompletableFuture<R> read(RpcCall call, BiFunction<Permissions, ResponseHeader, R> body) {
        return reads.ofCluster(
                call,
                ReadExecutor.Cost.POINT,
                (ReadView view, ResponseHeader header) -> body.apply(view.permissions(), header));
    }

    private static AuthStatusResponse status(Permissions now, ResponseHeader header) {
        return AuthStatusResponse.newBuilder()
                .setHeader(header)
                .setEnabled(now.enabled())
                .setAuthRevision(now.revision())
                .build();
    }

    private CompletableFuture<AuthDisableResponse> disable(AuthDisableRequest request, RpcCall call) {
        return sites.requireMayDisableAuth()
                .thenCompose(allowed -> write(Command.newBuilder().setAuthDisable(request), call));
    }

    private CompletableFuture<AuthUserAddResponse> userAdd(AuthUserAddRequest request, RpcCall call) {
        AuthUserAddRequest.Builder hashed = request.toBuilder().clearPassword().clearHashedPassword();
        if (request.hasOptions()) {
            // The options are stored whole, so their unknown fields would take memory that no limit counts.
            hashed.setOptions(UserAddOptions.newBuilder()
                    .setNoPassword(request.getOptions().getNoPassword()));
        }
        return hashed(
                request.getOptions().getNoPassword() ? "" : request.getPassword(),
                call,
                hash -> write(Command.newBuilder().setUserAdd(hashed.setHashedPassword(hash)), call));
    }

    private CompletableFuture<AuthUserChangePasswordResponse> changePassword(
            AuthUserChangePasswordRequest request, RpcCall call) {
        AuthUserChangePasswordRequest.Builder hashed =
                request.toBuilder().clearPassword().clearHashedPassword();
        return hashed(
                request.getPassword(),
                call,
                hash -> write(Command.newBuilder().setUserChangePassword(hashed.setHashedPassword(hash)), call));
    }

    /**
     * Hashes the password and passes the hash on. An empty password gets an empty hash, which members of every version
     * take to mean that nobody can log in as this user.
     */
    private <R> CompletableFuture<R> hashed(
            String password, RpcCall call, Function<String, CompletableFuture<R>> next) {
        if (password.isEmpty()) {
            return next.apply("");
        }
        CompletableFuture<String> hash = passwords.hash(password, AuthenticateHandler.passwordCaller(call));
        call.propagateCancellationTo(hash);
        return hash.thenCompose(next);
    }

    private CompletableFuture<AuthRoleGrantPermissionResponse> grantPermission(
            AuthRoleGrantPermissionRequest request, RpcCall call) {
        RoleCommands.checkPermission(request);
        return write(Command.newBuilder().setRoleGrantPermission(request), call);
    }

    private static AuthUserGetResponse user(AuthUserGetRequest request, Permissions now, ResponseHeader header) {
        User user = found(now.user(request.getName()), KvError.USER_NOT_FOUND);
        return AuthUserGetResponse.newBuilder()
                .setHeader(header)
                .addAllRoles(user.getRolesList())
                .build();
    }

    private static AuthUserListResponse users(Permissions now, ResponseHeader header) {
        return AuthUserListResponse.newBuilder()
                .setHeader(header)
                .addAllUsers(now.userNames())
                .build();
    }

    private static AuthRoleGetResponse role(AuthRoleGetRequest request, Permissions now, ResponseHeader header) {
        Role role = found(now.role(request.getRole()), KvError.ROLE_NOT_FOUND);
        // The role root may do everything, whatever it was granted.
        boolean isRoot = request.getRole().equals("root");
        return AuthRoleGetResponse.newBuilder()
                .setHeader(header)
                .addAllPerm(isRoot ? List.of(ALL_KEYS) : role.getKeyPermissionList())
                .build();
    }

    private static AuthRoleListResponse roles(Permissions now, ResponseHeader header) {
        return AuthRoleListResponse.newBuilder()
                .setHeader(header)
                .addAllRoles(now.roleNames())
                .build();
    }

    private static <T> T found(@Nullable T row, KvError absent) {
        if (row == null) {
            throw new KvException.Rejected(absent);
        }
        return row;
    }
}
