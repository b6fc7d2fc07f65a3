package io.lockstep.node.rpc;

import com.google.protobuf.Message;
import io.lockstep.api.AlarmRequest;
import java.util.Map;

/** What a method of the client port demands of its caller once auth is on. A method without a rule can't be served. */
enum AccessRule {
    /** Anyone may call the method. This rule is for logging in, for what that needs, and for health checks. */
    OPEN,
    /** The caller must be an authenticated user. */
    USER,
    /**
     * The caller must have permission for the keys that the request touches. Reads are checked against the view, and
     * writes when they are applied.
     */
    KEYS,
    /** The caller must be root, be the user that the request asks about, or have the role that it asks about. */
    SELF,
    /** The caller must have the role root. */
    ROOT;

    private static final Map<String, AccessRule> RULES = Map.ofEntries(
            Map.entry("etcdserverpb.KV/Range", KEYS),
            Map.entry("etcdserverpb.KV/RangeStream", KEYS),
            Map.entry("etcdserverpb.KV/Put", KEYS),
            Map.entry("etcdserverpb.KV/DeleteRange", KEYS),
            Map.entry("etcdserverpb.KV/Txn", KEYS),
            Map.entry("etcdserverpb.KV/Compact", ROOT),
            Map.entry("etcdserverpb.Watch/Watch", KEYS),
            Map.entry("etcdserverpb.Lease/LeaseGrant", USER),
            Map.entry("etcdserverpb.Lease/LeaseRevoke", KEYS),
            Map.entry("etcdserverpb.Lease/LeaseKeepAlive", KEYS),
            Map.entry("etcdserverpb.Lease/LeaseTimeToLive", KEYS),
            Map.entry("etcdserverpb.Lease/LeaseLeases", KEYS),
            Map.entry("etcdserverpb.Cluster/MemberAdd", ROOT),
            Map.entry("etcdserverpb.Cluster/MemberRemove", ROOT),
            Map.entry("etcdserverpb.Cluster/MemberUpdate", ROOT),
            Map.entry("etcdserverpb.Cluster/MemberList", USER),
            Map.entry("etcdserverpb.Cluster/MemberPromote", ROOT),
            // Any user may list the alarms, though: see of(String, Message).
            Map.entry("etcdserverpb.Maintenance/Alarm", ROOT),
            Map.entry("etcdserverpb.Maintenance/Status", USER),
            Map.entry("etcdserverpb.Maintenance/Defragment", ROOT),
            Map.entry("etcdserverpb.Maintenance/Hash", ROOT),
            Map.entry("etcdserverpb.Maintenance/HashKV", ROOT),
            Map.entry("etcdserverpb.Maintenance/Snapshot", ROOT),
            Map.entry("etcdserverpb.Maintenance/MoveLeader", ROOT),
            Map.entry("etcdserverpb.Maintenance/Downgrade", ROOT),
            Map.entry("etcdserverpb.Auth/AuthEnable", ROOT),
            Map.entry("etcdserverpb.Auth/AuthDisable", ROOT),
            // Whoever signs its own tokens needs the auth revision before it can have a valid one.
            Map.entry("etcdserverpb.Auth/AuthStatus", OPEN),
            Map.entry("etcdserverpb.Auth/Authenticate", OPEN),
            Map.entry("etcdserverpb.Auth/UserAdd", ROOT),
            Map.entry("etcdserverpb.Auth/UserGet", SELF),
            Map.entry("etcdserverpb.Auth/UserList", ROOT),
            Map.entry("etcdserverpb.Auth/UserDelete", ROOT),
            Map.entry("etcdserverpb.Auth/UserChangePassword", ROOT),
            Map.entry("etcdserverpb.Auth/UserGrantRole", ROOT),
            Map.entry("etcdserverpb.Auth/UserRevokeRole", ROOT),
            Map.entry("etcdserverpb.Auth/RoleAdd", ROOT),
            Map.entry("etcdserverpb.Auth/RoleGet", SELF),
            Map.entry("etcdserverpb.Auth/RoleList", ROOT),
            Map.entry("etcdserverpb.Auth/RoleDelete", ROOT),
            Map.entry("etcdserverpb.Auth/RoleGrantPermission", ROOT),
            Map.entry("etcdserverpb.Auth/RoleRevokePermission", ROOT),
            Map.entry("lockstep.site.v1.Sites/Status", USER),
            Map.entry("lockstep.site.v1.Sites/Revision", USER),
            Map.entry("lockstep.site.v1.Sites/Leases", USER),
            Map.entry("lockstep.site.v1.Sites/Follow", ROOT),
            Map.entry("lockstep.site.v1.Sites/Yield", ROOT),
            Map.entry("lockstep.site.v1.Sites/Lead", ROOT),
            Map.entry("lockstep.site.v1.Sites/Register", ROOT),
            Map.entry("lockstep.site.v1.Sites/Decline", ROOT),
            Map.entry("lockstep.site.v1.Sites/Detach", ROOT),
            Map.entry("lockstep.site.v1.Sites/Users", ROOT),
            Map.entry("lockstep.site.v1.Sites/FinishUpgrade", ROOT),
            Map.entry("grpc.health.v1.Health/Check", OPEN),
            Map.entry("grpc.health.v1.Health/Watch", OPEN),
            Map.entry("v3lockpb.Lock/Lock", KEYS),
            Map.entry("v3lockpb.Lock/Unlock", KEYS),
            Map.entry("v3electionpb.Election/Campaign", KEYS),
            Map.entry("v3electionpb.Election/Proclaim", KEYS),
            Map.entry("v3electionpb.Election/Leader", KEYS),
            Map.entry("v3electionpb.Election/Observe", KEYS),
            Map.entry("v3electionpb.Election/Resign", KEYS));

    /** @throws IllegalStateException if the method has no rule */
    static AccessRule of(String fullMethodName) {
        AccessRule rule = RULES.get(fullMethodName);
        if (rule == null) {
            throw new IllegalStateException(fullMethodName + " has no rule that says who may call it");
        }
        return rule;
    }

    static AccessRule of(String fullMethodName, Message request) {
        boolean readsOnly = request instanceof AlarmRequest alarm && alarm.getAction() == AlarmRequest.AlarmAction.GET;
        return readsOnly ? USER : of(fullMethodName);
    }

    /** Whether the rule checks only who the caller is, so that it can be enforced before the request is served. */
    boolean needsOnlyCaller() {
        return this == USER || this == ROOT;
    }
}
