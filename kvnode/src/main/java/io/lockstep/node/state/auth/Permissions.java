package io.lockstep.node.state.auth;

import com.google.protobuf.ByteString;
import io.lockstep.api.auth.Permission;
import io.lockstep.api.auth.Role;
import io.lockstep.api.auth.User;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.proto.site.SiteUsers;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/** The users and roles at one applied index, and whether auth is enabled. Immutable, so any thread may use it. */
public final class Permissions {
    /** The permissions of a new cluster: no users, no roles, and auth disabled. */
    public static final Permissions NONE = new Permissions(
            false,
            AuthRows.FIRST_REVISION,
            new TreeMap<>(UserAndRoleNames.ORDER),
            new TreeMap<>(UserAndRoleNames.ORDER));

    private final boolean enabled;
    private final long revision;
    private final NavigableMap<ByteString, User> users;
    private final NavigableMap<ByteString, Role> roles;
    /** Caches each user's combined grants. The first thread that needs an entry computes it. */
    private final ConcurrentSkipListMap<ByteString, EffectivePermissions> grants =
            new ConcurrentSkipListMap<>(UserAndRoleNames.ORDER);

    Permissions(
            boolean enabled,
            long revision,
            NavigableMap<ByteString, User> users,
            NavigableMap<ByteString, Role> roles) {
        this.enabled = enabled;
        this.revision = revision;
        this.users = Collections.unmodifiableNavigableMap(users);
        this.roles = Collections.unmodifiableNavigableMap(roles);
    }

    public boolean enabled() {
        return enabled;
    }

    /** Returns the auth revision, which grows with each change of users, roles or permissions. */
    public long revision() {
        return revision;
    }

    /** Returns the user, or null. The result contains the password hash, so keep it out of responses and logs. */
    public @Nullable User user(String name) {
        return users.get(UserAndRoleNames.of(name));
    }

    @Nullable
    User user(ByteString name) {
        return users.get(name);
    }

    public @Nullable Role role(String name) {
        return roles.get(UserAndRoleNames.of(name));
    }

    NavigableMap<ByteString, User> users() {
        return users;
    }

    /** Returns all users and roles for a standby. The result contains password hashes, so never log it. */
    public SiteUsers all() {
        return SiteUsers.newBuilder()
                .setEnabled(enabled)
                .addAllUsers(users.values())
                .addAllRoles(roles.values())
                .build();
    }

    /** Returns the names of all users, sorted by their bytes. */
    public List<String> userNames() {
        return users.keySet().stream().map(ByteString::toStringUtf8).toList();
    }

    /** Returns the names of all roles, sorted by their bytes. */
    public List<String> roleNames() {
        return roles.keySet().stream().map(ByteString::toStringUtf8).toList();
    }

    /**
     * @throws KvException.Rejected USER_EMPTY or PERMISSION_DENIED, if auth is on and the caller is no existing user
     */
    public void requireUser(Principal principal) {
        if (enabled) {
            grants(principal);
        }
    }

    /**
     * @throws KvException.Rejected USER_EMPTY or PERMISSION_DENIED, if auth is on and the caller lacks the root role
     */
    public void requireRoot(Principal principal) {
        if (enabled && !isRoot(principal)) {
            throw new KvException.Rejected(KvError.PERMISSION_DENIED);
        }
    }

    /** Whether the caller has the root role. Only meaningful while auth is enabled. */
    public boolean isRoot(Principal principal) {
        return grants(principal).root();
    }

    /**
     * @throws KvException.Rejected if auth is on, and the caller is not this user and lacks the root role
     */
    public void requireSelfOrRoot(Principal principal, String user) {
        if (enabled && (principal.user().isEmpty() || !principal.user().equals(user))) {
            requireRoot(principal);
        }
    }

    /**
     * @throws KvException.Rejected if auth is on, and the caller has neither this role nor the root role
     */
    public void requireRoleOrRoot(Principal principal, String role) {
        User user = user(principal.user());
        if (enabled && (user == null || !user.getRolesList().contains(role))) {
            requireRoot(principal);
        }
    }

    /** Returns the caller's combined grants. Only meaningful while auth is enabled. */
    EffectivePermissions grants(Principal principal) {
        if (principal.user().isEmpty()) {
            throw new KvException.Rejected(KvError.USER_EMPTY);
        }
        User user = user(principal.user());
        if (user == null) {
            throw new KvException.Rejected(KvError.PERMISSION_DENIED);
        }
        return grants.computeIfAbsent(user.getName(), name -> grantsOf(user));
    }

    private EffectivePermissions grantsOf(User user) {
        List<Permission> all = new ArrayList<>();
        boolean root = false;
        for (ByteString name : user.getRolesList().asByteStringList()) {
            root |= name.equals(UserAndRoleNames.ROOT);
            Role role = roles.get(name);
            if (role != null) {
                all.addAll(role.getKeyPermissionList());
            }
        }
        return EffectivePermissions.of(root, all);
    }
}
