package io.lockstep.node.state.apply;

import io.lockstep.node.state.auth.Asker;
import io.lockstep.node.state.auth.LeaseKeys;
import io.lockstep.node.state.auth.Permissions;
import io.lockstep.node.state.auth.RequestAccess;
import io.lockstep.proto.log.CommandOrBuilder;

/**
 * Checks the permissions of the user who sent a command. The authoritative check runs when the command is applied,
 * against the permissions at that point in the log. All members decide alike there, whereas the member that accepted
 * the call may have lagged (invariant I10). {@link CommandKind} says which permission each command needs.
 */
public final class CommandAccess {
    private final Asker asker;
    private final Permissions permissions;
    private final LeaseKeys leaseKeys;

    private CommandAccess(Asker asker, Permissions permissions, LeaseKeys leaseKeys) {
        this.asker = asker;
        this.permissions = permissions;
        this.leaseKeys = leaseKeys;
    }

    /** @throws io.lockstep.node.error.KvException.Rejected USER_EMPTY, AUTH_OLD_REVISION or PERMISSION_DENIED */
    public static void check(CommandOrBuilder command, Permissions permissions, LeaseKeys leaseKeys) {
        if (permissions.enabled() && !command.getByCluster()) {
            Asker asker = new Asker(command.getUser(), command.getAuthRevision());
            CommandKind.of(command).requirePermission(new CommandAccess(asker, permissions, leaseKeys), command);
        }
    }

    void requireUser() {
        permissions.requireUser(asker);
    }

    void requireRoot() {
        permissions.requireRoot(asker);
    }

    /** Returns the permission checks for the keys and leases that a command names. */
    RequestAccess keys() {
        return RequestAccess.of(permissions, asker, leaseKeys);
    }
}
