package io.lockstep.client;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.lockstep.api.AuthDisableRequest;
import io.lockstep.api.AuthDisableResponse;
import io.lockstep.api.AuthEnableRequest;
import io.lockstep.api.AuthEnableResponse;
import io.lockstep.api.AuthGrpc;
import io.lockstep.api.AuthRoleAddRequest;
import io.lockstep.api.AuthRoleAddResponse;
import io.lockstep.api.AuthRoleDeleteRequest;
import io.lockstep.api.AuthRoleDeleteResponse;
import io.lockstep.api.AuthRoleGetRequest;
import io.lockstep.api.AuthRoleGetResponse;
import io.lockstep.api.AuthRoleGrantPermissionRequest;
import io.lockstep.api.AuthRoleGrantPermissionResponse;
import io.lockstep.api.AuthRoleListRequest;
import io.lockstep.api.AuthRoleListResponse;
import io.lockstep.api.AuthRoleRevokePermissionRequest;
import io.lockstep.api.AuthRoleRevokePermissionResponse;
import io.lockstep.api.AuthStatusRequest;
import io.lockstep.api.AuthStatusResponse;
import io.lockstep.api.AuthUserAddRequest;
import io.lockstep.api.AuthUserAddResponse;
import io.lockstep.api.AuthUserChangePasswordRequest;
import io.lockstep.api.AuthUserChangePasswordResponse;
import io.lockstep.api.AuthUserDeleteRequest;
import io.lockstep.api.AuthUserDeleteResponse;
import io.lockstep.api.AuthUserGetRequest;
import io.lockstep.api.AuthUserGetResponse;
import io.lockstep.api.AuthUserGrantRoleRequest;
import io.lockstep.api.AuthUserGrantRoleResponse;
import io.lockstep.api.AuthUserListRequest;
import io.lockstep.api.AuthUserListResponse;
import io.lockstep.api.AuthUserRevokeRoleRequest;
import io.lockstep.api.AuthUserRevokeRoleResponse;
import io.lockstep.api.auth.Permission;
import io.lockstep.api.auth.UserAddOptions;
import io.lockstep.client.internal.call.RpcCaller;
import java.util.concurrent.CompletableFuture;

/**
 * Manages users, roles and permissions. Once auth is on, only users with the role root may change or list them; any
 * user may ask about itself and its roles. Futures work as in an {@link AsyncKeyspace}. The client never repeats a
 * change that may have happened, so check the result after an {@link UnknownOutcome}.
 */
public final class Auth {
    private final RpcCaller caller;

    Auth(RpcCaller caller) {
        this.caller = caller;
    }

    /** Turns auth on, so that every call needs a user. Fails unless a user root exists and has the role root. */
    public CompletableFuture<AuthEnableResponse> enable() {
        return change(AuthGrpc.getAuthEnableMethod(), AuthEnableRequest.getDefaultInstance());
    }

    /** Turns auth off and invalidates all tokens. Users and roles are kept. */
    public CompletableFuture<AuthDisableResponse> disable() {
        return change(AuthGrpc.getAuthDisableMethod(), AuthDisableRequest.getDefaultInstance());
    }

    /** Returns whether auth is on, and the revision of users and roles. */
    public CompletableFuture<AuthStatusResponse> status() {
        return query(AuthGrpc.getAuthStatusMethod(), AuthStatusRequest.getDefaultInstance());
    }

    /** Adds a user without roles. Fails if the name is in use. */
    public CompletableFuture<AuthUserAddResponse> userAdd(String user, String password) {
        requireNonNull(user, "user");
        requireNonNull(password, "password");
        return change(
                AuthGrpc.getUserAddMethod(),
                AuthUserAddRequest.newBuilder()
                        .setName(user)
                        .setPassword(password)
                        .build());
    }

    /** Adds a user who can log in only with a certificate. */
    public CompletableFuture<AuthUserAddResponse> userAddWithoutPassword(String user) {
        requireNonNull(user, "user");
        return change(
                AuthGrpc.getUserAddMethod(),
                AuthUserAddRequest.newBuilder()
                        .setName(user)
                        .setOptions(UserAddOptions.newBuilder().setNoPassword(true))
                        .build());
    }

    /** Deletes the user, whose tokens stop working. */
    public CompletableFuture<AuthUserDeleteResponse> userDelete(String user) {
        requireNonNull(user, "user");
        return change(
                AuthGrpc.getUserDeleteMethod(),
                AuthUserDeleteRequest.newBuilder().setName(user).build());
    }

    /** Changes the password. The user's tokens stop working. */
    public CompletableFuture<AuthUserChangePasswordResponse> userChangePassword(String user, String password) {
        requireNonNull(user, "user");
        requireNonNull(password, "password");
        return change(
                AuthGrpc.getUserChangePasswordMethod(),
                AuthUserChangePasswordRequest.newBuilder()
                        .setName(user)
                        .setPassword(password)
                        .build());
    }

    /** Gives the user a role. Both must exist, except for the role root. */
    public CompletableFuture<AuthUserGrantRoleResponse> userGrantRole(String user, String role) {
        requireNonNull(user, "user");
        requireNonNull(role, "role");
        return change(
                AuthGrpc.getUserGrantRoleMethod(),
                AuthUserGrantRoleRequest.newBuilder()
                        .setUser(user)
                        .setRole(role)
                        .build());
    }

    /** Revokes a role from the user. Fails if the user does not have the role. */
    public CompletableFuture<AuthUserRevokeRoleResponse> userRevokeRole(String user, String role) {
        requireNonNull(user, "user");
        requireNonNull(role, "role");
        return change(
                AuthGrpc.getUserRevokeRoleMethod(),
                AuthUserRevokeRoleRequest.newBuilder()
                        .setName(user)
                        .setRole(role)
                        .build());
    }

    /** Returns the roles of a user. Users may ask this about themselves. */
    public CompletableFuture<AuthUserGetResponse> userGet(String user) {
        requireNonNull(user, "user");
        return query(
                AuthGrpc.getUserGetMethod(),
                AuthUserGetRequest.newBuilder().setName(user).build());
    }

    /** Lists the names of all users. */
    public CompletableFuture<AuthUserListResponse> userList() {
        return query(AuthGrpc.getUserListMethod(), AuthUserListRequest.getDefaultInstance());
    }

    /** Adds a role without permissions. Fails if the name is in use. */
    public CompletableFuture<AuthRoleAddResponse> roleAdd(String role) {
        requireNonNull(role, "role");
        return change(
                AuthGrpc.getRoleAddMethod(),
                AuthRoleAddRequest.newBuilder().setName(role).build());
    }

    /** Deletes the role, and revokes it from all users. */
    public CompletableFuture<AuthRoleDeleteResponse> roleDelete(String role) {
        requireNonNull(role, "role");
        return change(
                AuthGrpc.getRoleDeleteMethod(),
                AuthRoleDeleteRequest.newBuilder().setRole(role).build());
    }

    /** Gives the role a permission. It replaces an earlier permission for the same range. */
    public CompletableFuture<AuthRoleGrantPermissionResponse> roleGrantPermission(
            String role, Permission.Type type, KeyRange keys) {
        requireNonNull(role, "role");
        requireNonNull(type, "type");
        return change(
                AuthGrpc.getRoleGrantPermissionMethod(),
                AuthRoleGrantPermissionRequest.newBuilder()
                        .setName(role)
                        .setPerm(Permission.newBuilder()
                                .setPermType(type)
                                .setKey(keys.key())
                                .setRangeEnd(keys.end()))
                        .build());
    }

    /** Revokes a permission from the role. The range must be exactly the range that was granted. */
    public CompletableFuture<AuthRoleRevokePermissionResponse> roleRevokePermission(String role, KeyRange keys) {
        requireNonNull(role, "role");
        return change(
                AuthGrpc.getRoleRevokePermissionMethod(),
                AuthRoleRevokePermissionRequest.newBuilder()
                        .setRole(role)
                        .setKey(keys.key())
                        .setRangeEnd(keys.end())
                        .build());
    }

    /** Returns the permissions of a role. Users may ask this about their own roles. */
    public CompletableFuture<AuthRoleGetResponse> roleGet(String role) {
        requireNonNull(role, "role");
        return query(
                AuthGrpc.getRoleGetMethod(),
                AuthRoleGetRequest.newBuilder().setRole(role).build());
    }

    /** Lists the names of all roles. */
    public CompletableFuture<AuthRoleListResponse> roleList() {
        return query(AuthGrpc.getRoleListMethod(), AuthRoleListRequest.getDefaultInstance());
    }

    private <Q extends Message, A> CompletableFuture<A> change(MethodDescriptor<Q, A> method, Q request) {
        return caller.forUser(caller.write(method, request));
    }

    private <Q extends Message, A> CompletableFuture<A> query(MethodDescriptor<Q, A> method, Q request) {
        return caller.forUser(caller.read(method, request));
    }
}
