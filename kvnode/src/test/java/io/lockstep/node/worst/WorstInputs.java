package io.lockstep.node.worst;

import static io.lockstep.node.worst.WorstInput.one;
import static io.lockstep.node.worst.WorstInput.shaped;

import com.google.common.collect.Streams;
import io.lockstep.proto.log.Command.CommandCase;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The table of the inputs that need the most memory, within the default limits. */
final class WorstInputs {
    private WorstInputs() {}

    /** A new command does not compile without a row, and each of the row's scripts must measure that command. */
    static Stream<WorstInput> of(CommandCase kind) {
        return switch (kind) {
            case PUT, ADD -> shaped("put", KeyInputs::putAndAdd, Shape.HUGE_VALUES, Shape.HUGE_KEYS);
            case DELETE_RANGE ->
                Streams.concat(
                        shaped("delete", KeyInputs::deleteBelowBound, Shape.values()),
                        shaped("delete-leased", LeaseInputs::deleteLeasedKeys, Shape.TINY, Shape.LONG_KEYS),
                        shaped("delete-shared", ShareInputs::delete, Shape.HUGE_VALUES, Shape.TINY));
            case COMPACTION ->
                shaped("delete-all", KeyInputs::deleteFarAboveBound, Shape.TINY, Shape.INLINE_VALUES, Shape.LONG_KEYS);
            case TXN ->
                Streams.concat(
                        shaped("txn", KeyInputs::txnOverRange, Shape.TINY, Shape.INLINE_VALUES, Shape.HUGE_VALUES),
                        one("txn-nested", KeyInputs::nestedTxn));
            case BATCH -> shaped("batch", KeyInputs::numberedBatch, Shape.TINY, Shape.HUGE_VALUES);
            case FORGET_WRITERS -> one("writers", TableInputs::writers);
            case LEASE_GRANT, RENEW_LEASES -> one("leases", LeaseInputs::grantAndRenew);
            case LEASE_REVOKE, EXPIRE_LEASE ->
                shaped("revoke", LeaseInputs::endFullLeases, Shape.TINY, Shape.INLINE_VALUES);
            case ALARM -> one("alarms", TableInputs::alarms);
            case PUBLISH_MEMBER, ADD_MEMBER, UPDATE_MEMBER, PROMOTE_MEMBER, ADVANCE_MEMBER, REMOVE_MEMBER ->
                one("members", TableInputs::members);
            case AUTH_ENABLE,
                    AUTH_DISABLE,
                    LOG_IN,
                    COPY_USERS,
                    USER_ADD,
                    USER_CHANGE_PASSWORD,
                    USER_DELETE,
                    USER_GRANT_ROLE,
                    USER_REVOKE_ROLE,
                    ROLE_ADD,
                    ROLE_DELETE,
                    ROLE_GRANT_PERMISSION,
                    ROLE_REVOKE_PERMISSION -> one("users", TableInputs::users);
            case SET_SITE -> one("switchover", StandbyInputs::leadWithLeases);
            case FOLLOW -> shaped("follow", StandbyInputs::follow, Shape.TINY, Shape.INLINE_VALUES);
            case PLACE ->
                Streams.concat(
                        shaped("place", StandbyInputs::place, Shape.HUGE_VALUES, Shape.TINY),
                        shaped("place-undo", StandbyInputs::undo, Shape.TINY, Shape.HUGE_KEYS));
            case INHERIT -> shaped("inherit", ShareInputs::inherit, Shape.LONG_KEYS, Shape.HUGE_KEYS);
            case CHANGE_SHARE, TEND_SHARE -> shaped("tombstones", ShareInputs::tombstones, Shape.TINY, Shape.HUGE_KEYS);
            case MERGE_PAGE ->
                shaped("share", ShareInputs::adoptAndMerge, Shape.TINY, Shape.HUGE_VALUES, Shape.LONG_KEYS);
            case RESOLVE -> one("conflict", ShareInputs::resolve);
            case COMMAND_NOT_SET -> Stream.empty();
        };
    }

    /** Watchers, compaction and defragmentation also follow the deletions above, which are their worst inputs. */
    private static Stream<WorstInput> ofJobs() {
        return Streams.concat(
                shaped("copies", JobInputs::hashSnapshotAndBackup, Shape.HUGE_VALUES, Shape.TINY, Shape.HUGE_KEYS),
                one("site-standby", SiteInputs::standby).map(WorstInput::onNode),
                one("site-switch", SiteInputs::plannedSwitch).map(WorstInput::onNode),
                one("site-sharing", SiteInputs::sharing).map(WorstInput::onNode),
                one("expiry", JobInputs::expiry).map(WorstInput::onNode),
                shaped("archive", JobInputs::archive, Shape.HUGE_VALUES, Shape.TINY)
                        .map(WorstInput::onNode));
    }

    static Map<String, WorstInput> byName() {
        Map<String, WorstInput> all = new LinkedHashMap<>();
        Stream.concat(Stream.of(CommandCase.values()).flatMap(WorstInputs::of), ofJobs())
                .forEach(input -> all.putIfAbsent(input.name(), input));
        return all;
    }

    static List<CommandCase> kindsOf(String name) {
        return Stream.of(CommandCase.values())
                .filter(kind -> of(kind).anyMatch(input -> input.name().equals(name)))
                .toList();
    }
}
