package io.lockstep.node.state.apply;

import static io.lockstep.node.state.apply.CommandKind.Effect.CLUSTER;
import static io.lockstep.node.state.apply.CommandKind.Effect.KEYS;
import static io.lockstep.node.state.apply.CommandKind.Effect.OTHER;
import static io.lockstep.node.state.apply.CommandKind.Effect.USERS;
import static io.lockstep.node.state.apply.CommandKind.Effect.WRITES;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.lockstep.node.state.mvcc.WriteQuotaCost;
import io.lockstep.proto.log.Command;
import io.lockstep.proto.log.Command.CommandCase;
import io.lockstep.proto.log.CommandOrBuilder;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.ToIntFunction;
import java.util.function.ToLongFunction;

/**
 * The table of all commands. Each kind of command has one row, which specifies what the command changes, which
 * permission it needs, how it is executed, how much space it needs, and which feature level it needs.
 *
 * <p>To add a command, first add it to {@code log.proto}, and then add its row here. This class does not compile until
 * the row exists. Test the command by adding a block to the test files in {@code transcripts}.
 *
 * <p>The row of an existing command may be changed only if the new behaviour requires a higher feature level. The
 * reason is that members of two different releases execute the same log during an upgrade; see {@link FeatureLevel}.
 */
public record CommandKind(
        CommandKind.Effect effect,
        CommandKind.Permission permission,
        CommandKind.Execution execution,
        ToLongFunction<CommandOrBuilder> cost,
        ToIntFunction<CommandOrBuilder> level) {
    /** What a command changes. Every member uses this to decide whether an alarm blocks the command. */
    enum Effect {
        /** A client writes keys. Alarms block the command as they block KEYS. */
        WRITES,
        /**
         * The command changes leases, the history, or keys in some other way. The CORRUPT alarm blocks it, and so does
         * NOSPACE if it needs space: see {@link #withCost}.
         */
        KEYS,
        /**
         * The command changes the cluster's metadata, such as the member list or the alarms, which is read again for the
         * next view. No alarm blocks it.
         */
        CLUSTER,
        /** The command changes users or roles. No alarm blocks it, so permissions can always be corrected. */
        USERS,
        /** The command changes something else, such as who is logged in, or renews leases. No alarm blocks it. */
        OTHER
    }

    /** Throws if the user who sent the command lacks the permission for it. */
    @FunctionalInterface
    private interface Permission {
        void require(CommandAuthorizer user, CommandOrBuilder command);
    }

    @FunctionalInterface
    private interface Execution {
        /** Returns the response without its header. */
        Message run(CommandExecutor on, Command command);
    }

    private static final Permission USER = (user, command) -> user.requireUser();
    private static final Permission ROOT = (user, command) -> user.requireRoot();
    /** Checks no permission: members build these commands themselves, and a client can't submit one directly. */
    private static final Permission MEMBERS_ONLY = (user, command) -> {};
    /** Checks no permission: the command is a log-in, whose password was verified before it was proposed. */
    private static final Permission ANYBODY = (user, command) -> {};

    private static CommandKind rowOf(CommandCase command) {
        return switch (command) {
            case PUT ->
                row(WRITES, (user, c) -> user.keys().put(c.getPut()), CommandExecutor::put)
                        .withCost(c -> WriteQuotaCost.of(c.getPut()));
            case DELETE_RANGE ->
                row(WRITES, (user, c) -> user.keys().deleteRange(c.getDeleteRange()), CommandExecutor::deleteRange);
            case TXN ->
                row(WRITES, (user, c) -> user.keys().txn(c.getTxn()), CommandExecutor::txn)
                        .withCost(c -> WriteQuotaCost.of(c.getTxn()));
            case COMPACTION -> row(KEYS, ROOT, (on, c) -> on.keys().compact(c.getCompaction()));

            case LEASE_GRANT ->
                row(KEYS, USER, (on, c) -> on.leases().grant(c.getLeaseGrant()))
                        .withCost(c -> WriteQuotaCost.LEASE_BYTES);
            case LEASE_REVOKE ->
                row(
                        KEYS,
                        (user, c) -> user.keys().requireLease(c.getLeaseRevoke().getID()),
                        (on, c) -> on.leases().revoke(c.getLeaseRevoke()));
            case EXPIRE_LEASE -> row(KEYS, MEMBERS_ONLY, (on, c) -> on.leases().expire(c.getExpireLease(), on.term()));
            case RENEW_LEASES -> row(OTHER, MEMBERS_ONLY, (on, c) -> on.leases().renew(c.getRenewLeases()));

            // A leader of the previous release may be below the floor, and must still learn this member's level.
            case PUBLISH_MEMBER ->
                row(CLUSTER, MEMBERS_ONLY, (on, c) -> on.members().publish(c.getPublishMember()))
                        .withLevel(c -> FeatureLevel.FIRST);
            case ADVANCE_MEMBER ->
                row(CLUSTER, MEMBERS_ONLY, (on, c) -> on.members().advance(c.getAdvanceMember()));
            case ADD_MEMBER -> row(CLUSTER, ROOT, (on, c) -> on.members().add(c.getAddMember()));
            case REMOVE_MEMBER -> row(CLUSTER, ROOT, (on, c) -> on.members().remove(c.getRemoveMember()));
            case UPDATE_MEMBER -> row(CLUSTER, ROOT, (on, c) -> on.members().update(c.getUpdateMember()));
            case PROMOTE_MEMBER -> row(CLUSTER, ROOT, (on, c) -> on.members().promote(c.getPromoteMember()));
            case ALARM -> row(CLUSTER, ROOT, (on, c) -> on.alarms().change(c.getAlarm()));

            case AUTH_ENABLE -> row(USERS, ROOT, (on, c) -> on.auth().enable());
            case AUTH_DISABLE -> row(USERS, ROOT, (on, c) -> on.auth().disable());
            case LOG_IN -> row(OTHER, ANYBODY, (on, c) -> on.auth().logIn(c.getLogIn(), c.getAuthRevision()));
            case USER_ADD -> row(USERS, ROOT, (on, c) -> on.auth().users().add(c.getUserAdd()));
            case USER_CHANGE_PASSWORD ->
                row(USERS, ROOT, (on, c) -> on.auth().users().changePassword(c.getUserChangePassword()));
            case USER_DELETE -> row(USERS, ROOT, (on, c) -> on.auth().users().delete(c.getUserDelete()));
            case USER_GRANT_ROLE ->
                row(USERS, ROOT, (on, c) -> on.auth().users().grantRole(c.getUserGrantRole()));
            case USER_REVOKE_ROLE ->
                row(USERS, ROOT, (on, c) -> on.auth().users().revokeRole(c.getUserRevokeRole()));
            case ROLE_ADD -> row(USERS, ROOT, (on, c) -> on.auth().roles().add(c.getRoleAdd()));
            case ROLE_DELETE -> row(USERS, ROOT, (on, c) -> on.auth().roles().delete(c.getRoleDelete()));
            case ROLE_GRANT_PERMISSION ->
                row(USERS, ROOT, (on, c) -> on.auth().roles().grantPermission(c.getRoleGrantPermission()));
            case ROLE_REVOKE_PERMISSION ->
                row(USERS, ROOT, (on, c) -> on.auth().roles().revokePermission(c.getRoleRevokePermission()));

            // Each write of a batch has its own permission and cost. The batch itself needs only a user who was
            // authenticated at the current auth revision.
            case BATCH -> row(KEYS, (user, c) -> user.keys(), CommandExecutor::batch);
            case FORGET_WRITERS ->
                row(OTHER, MEMBERS_ONLY, (on, c) -> on.deduplication().expire(c.getForgetWriters()));
            case ADD ->
                row(WRITES, (user, c) -> user.keys().add(c.getAdd()), CommandExecutor::add)
                        .withCost(c -> WriteQuotaCost.of(c.getAdd()));

            // The next two groups serve standby sites and shared prefixes, and a single cluster works without them.
            case SET_SITE ->
                row(CLUSTER, ROOT, CommandExecutor::setSite)
                        .withLevel(
                                c -> Math.max(FeatureLevel.FLOOR, c.getSetSite().getFeatureLevel()));
            case FOLLOW ->
                row(KEYS, MEMBERS_ONLY, (on, c) -> on.sites().follow(c.getFollow()))
                        .withCost(c -> WriteQuotaCost.ofChanges(RevisionEvents.of(c.getFollow())));
            case PLACE ->
                row(KEYS, MEMBERS_ONLY, (on, c) -> on.sites().place(c.getPlace()))
                        .withCost(c ->
                                WriteQuotaCost.ofCopies(c.getPlace().getKeys().getPresentList()));
            case COPY_USERS -> row(OTHER, MEMBERS_ONLY, (on, c) -> on.sites().copyUsers(c.getCopyUsers(), on.auth()));
            case INHERIT ->
                row(KEYS, MEMBERS_ONLY, (on, c) -> on.sites().inherit(c, on.shares()))
                        .withCost(c -> c.getInherit().getRows().getPagesList().stream()
                                .mapToLong(page -> page.getRowsCount() == 0 ? 0 : page.getSerializedSize())
                                .sum());

            case CHANGE_SHARE -> row(CLUSTER, ROOT, CommandExecutor::changeShare);
            case MERGE_PAGE ->
                row(KEYS, MEMBERS_ONLY, (on, c) -> on.shares().merge(c))
                        .withCost(c -> WriteQuotaCost.of(c.getMergePage()));
            case TEND_SHARE -> row(KEYS, MEMBERS_ONLY, (on, c) -> on.shares().collectGarbage(c));
            case RESOLVE ->
                row(
                                KEYS,
                                (user, c) ->
                                        user.keys().requireWrite(c.getResolve().getKey(), ByteString.EMPTY),
                                (on, c) -> on.shares().resolve(c))
                        .withCost(c -> WriteQuotaCost.of(c.getResolve()));

            case COMMAND_NOT_SET ->
                row(OTHER, MEMBERS_ONLY, (on, c) -> {
                    throw new ApplyException(
                            "the log holds a command that this software does not know: update this node's software");
                });
        };
    }

    private static final Map<CommandCase, CommandKind> ROWS = new EnumMap<>(CommandCase.class);

    static {
        for (CommandCase command : CommandCase.values()) {
            ROWS.put(command, rowOf(command));
        }
    }

    /** Returns the row of a command that needs no space, and that the previous release can execute. */
    private static CommandKind row(Effect effect, Permission permission, Execution execution) {
        return new CommandKind(effect, permission, execution, command -> 0, command -> FeatureLevel.FLOOR);
    }

    private CommandKind withCost(ToLongFunction<CommandOrBuilder> bytes) {
        return new CommandKind(effect, permission, execution, bytes, level);
    }

    private CommandKind withLevel(ToIntFunction<CommandOrBuilder> needed) {
        return new CommandKind(effect, permission, execution, cost, needed);
    }

    public static CommandKind of(CommandOrBuilder command) {
        return Objects.requireNonNull(ROWS.get(command.getCommandCase()));
    }

    /**
     * The disk space that the command needs, as the quota counts it. A full disk never blocks a command that costs 0.
     */
    public long costBytes(CommandOrBuilder command) {
        return cost.applyAsLong(command);
    }

    /** Whether this kind of command changes keys or leases. */
    public boolean changesKeys() {
        return effect == WRITES || effect == KEYS;
    }

    int featureLevel(CommandOrBuilder command) {
        return level.applyAsInt(command);
    }

    void requirePermission(CommandAuthorizer user, CommandOrBuilder command) {
        permission.require(user, command);
    }

    Message execute(CommandExecutor on, Command command) {
        Message response = execution.run(on, command);
        if (effect == WRITES) {
            on.recordWrites(command); // does nothing unless the cluster shares a prefix with other sites
        }
        return response;
    }
}
