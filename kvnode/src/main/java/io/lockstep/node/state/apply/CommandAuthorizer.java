package io.lockstep.node.state.apply;

import io.lockstep.node.state.auth.LeaseKeyLookup;
import io.lockstep.node.state.auth.Permissions;
import io.lockstep.node.state.auth.Principal;
import io.lockstep.node.state.auth.RequestAuthorizer;
import io.lockstep.proto.log.CommandOrBuilder;

/**
 * Checks the permissions of the user who sent a command. {@link CommandKind} specifies which permission each command
 * needs.
 *
 * <p>The authoritative check runs when the command is applied, and uses the permissions that are in effect at that
 * point in the log. All members therefore reach the same decision. A check by the member that received the call would
 * not be enough, because that member's state may have been out of date (invariant I10 in docs/internals/invariants.md).
 */
public final class CommandAuthorizer {
    private final Principal principal;
    private final Permissions permissions;
    private final LeaseKeyLookup leaseKeys;

    private CommandAuthorizer(Principal principal, Permissions permissions, LeaseKeyLookup leaseKeys) {
        this.principal = principal;
        this.permissions = permissions;
        this.leaseKeys = leaseKeys;
    }

    /** @throws io.lockstep.node.error.KvException.Rejected USER_EMPTY, AUTH_OLD_REVISION or PERMISSION_DENIED */
    public static void check(CommandOrBuilder command, Permissions permissions, LeaseKeyLookup leaseKeys) {
        if (permissions.enabled() && !command.getByCluster()) {
            Principal principal = new Principal(command.getUser(), command.getAuthRevision());
            CommandKind.of(command)
                    .requirePermission(new CommandAuthorizer(principal, permissions, leaseKeys), command);
        }
    }

    void requireUser() {
        permissions.requireUser(principal);
    }

    void requireRoot() {
        permissions.requireRoot(principal);
    }

    /** Returns the permission checks for the keys and leases that a command names. */
    RequestAuthorizer keys() {
        return RequestAuthorizer.of(permissions, principal, leaseKeys);
    }
}
