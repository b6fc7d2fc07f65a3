package io.lockstep.node.state.apply;

import com.google.protobuf.ByteString;
import io.lockstep.api.AlarmMember;
import io.lockstep.api.AlarmType;
import io.lockstep.api.AuthRoleGrantPermissionRequest;
import io.lockstep.api.RequestOp;
import io.lockstep.api.TxnRequest;
import io.lockstep.api.auth.Permission;
import io.lockstep.api.auth.Role;
import io.lockstep.node.error.KvError;
import io.lockstep.node.state.auth.Permissions;
import io.lockstep.proto.log.Command;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Detects commands in an imported etcd log that may have had a different outcome in etcd than they have in Lockstep.
 * The differences are listed in docs/use/divergence.md. Releases of etcd also differ from each other in these cases, so
 * a log with such a command can be replayed safely only by the etcd release that wrote it.
 */
final class EtcdReplayDivergenceCheck {
    /** The kinds of alarm that were raised at some point of the log so far. */
    private final Set<AlarmType> alarms = EnumSet.noneOf(AlarmType.class);

    /**
     * Checks a command before it is executed.
     *
     * @throws IllegalArgumentException if etcd's outcome may differ even if the command is accepted here
     */
    void before(Command command, List<AlarmMember> raised, Permissions permissions) {
        raised.forEach(alarm -> alarms.add(alarm.getAlarm()));
        if (command.hasRoleGrantPermission() && mayKeepBoth(command.getRoleGrantPermission(), permissions)) {
            throw new IllegalArgumentException("it changes one of a role's ranges that have the same first key");
        }
        if (permissions.enabled() && hasBackwardRange(command.getTxn())) {
            throw new IllegalArgumentException("it needs permission for a range that ends before it begins");
        }
    }

    /** Returns whether etcd certainly rejected the command too. Our own limits don't exist in etcd. */
    boolean rejectsToo(Command command, KvError rejection) {
        // etcd enforces only the alarm that changed last. After one of two alarms is disarmed, it enforces neither.
        boolean isOneAlarm = alarms.size() == 1;
        return switch (rejection) {
            case CORRUPT -> isOneAlarm;
            // etcd overlooks the puts of nested transactions.
            case NO_SPACE ->
                isOneAlarm && (!command.hasTxn() || steps(command.getTxn()).anyMatch(RequestOp::hasRequestPut));
            // Releases differ in the permissions for transactions and leases, and some check none under an alarm.
            case PERMISSION_DENIED, USER_EMPTY, AUTH_OLD_REVISION ->
                alarms.isEmpty()
                        && !command.hasTxn()
                        && !command.hasLeaseRevoke()
                        && command.getPut().getLease() == 0;
            case INVALID_AUTH_MANAGEMENT -> !command.hasRoleGrantPermission();
            case DUPLICATE_KEY -> false;
            default -> rejection.text().startsWith("etcdserver: ");
        };
    }

    /** Whether etcd may add a second permission for a range, where we replace the first. */
    private static boolean mayKeepBoth(AuthRoleGrantPermissionRequest grant, Permissions permissions) {
        Role role = permissions.role(grant.getName());
        Permission given = grant.getPerm();
        List<Permission> sameKey = (role == null ? Stream.<Permission>empty() : role.getKeyPermissionList().stream())
                .filter(held -> held.getKey().equals(given.getKey()))
                .toList();
        return sameKey.size() > 1
                && sameKey.stream()
                        .anyMatch(held -> held.getRangeEnd().equals(given.getRangeEnd()) && !held.equals(given));
    }

    private static boolean hasBackwardRange(TxnRequest txn) {
        return txn.getCompareList().stream().anyMatch(compare -> isBackward(compare.getKey(), compare.getRangeEnd()))
                || steps(txn)
                        .anyMatch(step -> isBackward(
                                        step.getRequestRange().getKey(),
                                        step.getRequestRange().getRangeEnd())
                                || isBackward(
                                        step.getRequestDeleteRange().getKey(),
                                        step.getRequestDeleteRange().getRangeEnd())
                                || hasBackwardRange(step.getRequestTxn()));
    }

    private static boolean isBackward(ByteString key, ByteString end) {
        boolean isOpen = end.isEmpty() || (end.size() == 1 && end.byteAt(0) == 0);
        return !isOpen && ByteString.unsignedLexicographicalComparator().compare(end, key) < 0;
    }

    private static Stream<RequestOp> steps(TxnRequest txn) {
        return Stream.concat(txn.getSuccessList().stream(), txn.getFailureList().stream());
    }
}
