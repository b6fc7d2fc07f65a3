package io.lockstep.node.state.auth;

import com.google.common.base.Suppliers;
import com.google.protobuf.ByteString;
import io.lockstep.api.auth.Role;
import io.lockstep.api.auth.User;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.proto.site.SiteUsers;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The users and roles at one applied index, and whether auth is enabled. Immutable, so any thread may use it. */
public final class Permissions {
    /** The permissions of a new cluster: no users, no roles, and auth disabled. */
    public static final Permissions NONE =
            new Permissions(false, AuthRows.FIRST_REVISION, new Tables(new NameMap<>(), new NameMap<>(), 0));

    /** A role with its key ranges, which are merged when they are first needed, and shared by all of its users. */
    private record IndexedRole(Role role, Supplier<EffectivePermissions> effective) {}

    private record Tables(NameMap<User> users, NameMap<IndexedRole> roles, long heapBytes) {}

    private final boolean enabled;
    private final long revision;
    private final Tables tables;
    /** Caches each user's combined grants. The first thread that needs an entry computes it. */
    private final ConcurrentSkipListMap<ByteString, EffectivePermissions> effective =
            new ConcurrentSkipListMap<>(UserAndRoleNames.ORDER);

    private Permissions(boolean enabled, long revision, Tables tables) {
        this.enabled = enabled;
        this.revision = revision;
        this.tables = tables;
    }

    Permissions withSettings(boolean isEnabled, long newRevision) {
        return new Permissions(isEnabled, newRevision, tables);
    }

    Permissions withUser(User user) {
        long growth = AuthMemory.ofUser(user) - bytesOfUser(user.getName());
        return with(tables.users().with(user.getName(), user), tables.roles(), growth);
    }

    Permissions withoutUser(ByteString name) {
        return with(tables.users().without(name), tables.roles(), -bytesOfUser(name));
    }

    Permissions withRole(Role role) {
        var indexed = new IndexedRole(role, Suppliers.memoize(() -> EffectivePermissions.of(role)));
        long growth = AuthMemory.ofRole(role) - bytesOfRole(role.getName());
        return with(tables.users(), tables.roles().with(role.getName(), indexed), growth);
    }

    Permissions withoutRole(ByteString name) {
        return with(tables.users(), tables.roles().without(name), -bytesOfRole(name));
    }

    private Permissions with(NameMap<User> users, NameMap<IndexedRole> roles, long growthBytes) {
        return new Permissions(enabled, revision, new Tables(users, roles, heapBytes() + growthBytes));
    }

    private long bytesOfUser(ByteString name) {
        User known = user(name);
        return known == null ? 0 : AuthMemory.ofUser(known);
    }

    private long bytesOfRole(ByteString name) {
        IndexedRole known = tables.roles().get(name);
        return known == null ? 0 : AuthMemory.ofRole(known.role());
    }

    /** Returns the estimate of {@link AuthMemory} for all users and roles. */
    public long heapBytes() {
        return tables.heapBytes();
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
        return tables.users().get(UserAndRoleNames.of(name));
    }

    @Nullable
    User user(ByteString name) {
        return tables.users().get(name);
    }

    public @Nullable Role role(String name) {
        IndexedRole found = tables.roles().get(UserAndRoleNames.of(name));
        return found == null ? null : found.role();
    }

    List<User> users() {
        return tables.users().values();
    }

    private List<Role> roles() {
        return tables.roles().values().stream().map(IndexedRole::role).toList();
    }

    /** Returns all users and roles for a standby. The result contains password hashes, so never log it. */
    public SiteUsers all() {
        return SiteUsers.newBuilder()
                .setEnabled(enabled)
                .addAllUsers(users())
                .addAllRoles(roles())
                .build();
    }

    /** Returns the names of all users, sorted by their bytes. */
    public List<String> userNames() {
        return users().stream().map(user -> user.getName().toStringUtf8()).toList();
    }

    /** Returns the names of all roles, sorted by their bytes. */
    public List<String> roleNames() {
        return roles().stream().map(role -> role.getName().toStringUtf8()).toList();
    }

    /**
     * @throws KvException.Rejected USER_EMPTY or PERMISSION_DENIED, if auth is on and the caller is no existing user
     */
    public void requireUser(Principal principal) {
        if (enabled) {
            effective(principal);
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
        return effective(principal).root();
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
    EffectivePermissions effective(Principal principal) {
        if (principal.user().isEmpty()) {
            throw new KvException.Rejected(KvError.USER_EMPTY);
        }
        User user = user(principal.user());
        if (user == null) {
            throw new KvException.Rejected(KvError.PERMISSION_DENIED);
        }
        return effective.computeIfAbsent(user.getName(), name -> effectiveOf(user));
    }

    private EffectivePermissions effectiveOf(User user) {
        List<EffectivePermissions> all = new ArrayList<>();
        boolean root = false;
        for (ByteString name : user.getRolesList().asByteStringList()) {
            root |= name.equals(UserAndRoleNames.ROOT);
            IndexedRole role = tables.roles().get(name);
            if (role != null) {
                all.add(role.effective().get());
            }
        }
        return EffectivePermissions.union(root, all);
    }
}
