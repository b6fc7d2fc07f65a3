package io.lockstep.node.state.auth;

import com.google.protobuf.ByteString;
import io.lockstep.api.AuthDisableResponse;
import io.lockstep.api.AuthEnableResponse;
import io.lockstep.api.AuthenticateResponse;
import io.lockstep.api.auth.Role;
import io.lockstep.api.auth.User;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.state.storage.ApplyBatch;
import io.lockstep.proto.log.LogIn;
import io.lockstep.proto.site.SiteUsers;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The replicated users and roles, and whether auth is enabled. Each command makes all its checks first, so a rejected
 * command changes nothing. A change writes its rows and builds new {@link Permissions}, which the next command and the
 * next view use. Apply thread only.
 */
public final class AuthTable {
    private final ApplyBatch batch;
    private final UserCommands users;
    private final RoleCommands roles;
    private final List<AuthEvent> events = new ArrayList<>();
    private Permissions permissions;

    public AuthTable(ApplyBatch batch) {
        this.batch = batch;
        this.permissions = AuthRows.load(batch);
        this.users = new UserCommands(this);
        this.roles = new RoleCommands(this);
    }

    /** Returns the permissions after the last executed command. */
    public Permissions permissions() {
        return permissions;
    }

    public UserCommands users() {
        return users;
    }

    public RoleCommands roles() {
        return roles;
    }

    void putUser(User user) {
        AuthRows.putUser(batch, user);
        permissions = permissions.withUser(user);
    }

    void deleteUser(ByteString name) {
        AuthRows.deleteUser(batch, name);
        permissions = permissions.withoutUser(name);
    }

    void putRole(Role role) {
        AuthRows.putRole(batch, role);
        permissions = permissions.withRole(role);
    }

    void deleteRole(ByteString name) {
        AuthRows.deleteRole(batch, name);
        permissions = permissions.withoutRole(name);
    }

    public AuthEnableResponse enable() {
        if (!permissions.enabled()) {
            var root = permissions.user(UserAndRoleNames.ROOT);
            refuseIf(root == null, KvError.ROOT_USER_NOT_EXIST);
            refuseIf(
                    root != null && !root.getRolesList().asByteStringList().contains(UserAndRoleNames.ROOT),
                    KvError.ROOT_ROLE_NOT_EXIST);
            settle(true, permissions.revision());
        }
        return AuthEnableResponse.getDefaultInstance();
    }

    public AuthDisableResponse disable() {
        if (permissions.enabled()) {
            settle(false, permissions.revision() + 1);
            events.add(new AuthEvent.AllTokensRevoked());
        }
        return AuthDisableResponse.getDefaultInstance();
    }

    /**
     * @param checkedRevision the auth revision at which the password was verified
     */
    public AuthenticateResponse logIn(LogIn logIn, long checkedRevision) {
        refuseIf(!permissions.enabled(), KvError.AUTH_NOT_ENABLED);
        refuseIf(permissions.revision() != checkedRevision, KvError.AUTH_OLD_REVISION);
        User user = require(permissions.user(logIn.getUser()), KvError.AUTH_FAILED);
        events.add(new AuthEvent.LoggedIn(logIn.getUser(), logIn.getTokenHash(), user.getPassword()));
        return AuthenticateResponse.getDefaultInstance();
    }

    /** Replaces all users and roles. Users stay logged in if their password is the same. */
    public void replace(SiteUsers next) {
        SiteUsers before = permissions.all();
        before.getUsersList().forEach(user -> deleteUser(user.getName()));
        before.getRolesList().forEach(role -> deleteRole(role.getName()));
        next.getUsersList().forEach(this::putUser);
        next.getRolesList().forEach(this::putRole);
        settle(next.getEnabled(), permissions.revision() + 1);
        for (User user : before.getUsersList()) {
            User now = permissions.user(user.getName());
            if (now == null || !now.getPassword().equals(user.getPassword())) {
                ended(user.getName());
            }
        }
        if (before.getEnabled() && !next.getEnabled()) {
            events.add(new AuthEvent.AllTokensRevoked());
        }
    }

    /** Advances the auth revision, after users or roles have changed. */
    void changed() {
        settle(permissions.enabled(), permissions.revision() + 1);
    }

    private void settle(boolean enabled, long revision) {
        AuthRows.putSettings(batch, enabled, revision);
        permissions = permissions.withSettings(enabled, revision);
    }

    void ended(ByteString user) {
        events.add(new AuthEvent.UserTokensRevoked(user.toStringUtf8()));
    }

    /** Returns and clears the events since the last call, in order. */
    public List<AuthEvent> takeEvents() {
        if (events.isEmpty()) {
            return List.of();
        }
        List<AuthEvent> taken = List.copyOf(events);
        events.clear();
        return taken;
    }

    static void refuseIf(boolean wrong, KvError error) {
        if (wrong) {
            throw new KvException.Rejected(error);
        }
    }

    static <T> T require(@Nullable T found, KvError error) {
        if (found == null) {
            throw new KvException.Rejected(error);
        }
        return found;
    }
}
