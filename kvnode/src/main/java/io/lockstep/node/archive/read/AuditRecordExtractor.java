package io.lockstep.node.archive.read;

import com.google.protobuf.ByteString;
import io.lockstep.api.DeleteRangeRequest;
import io.lockstep.api.RequestOp;
import io.lockstep.api.TxnRequest;
import io.lockstep.api.mvcc.Event;
import io.lockstep.proto.log.BatchedWrite;
import io.lockstep.proto.log.Command;
import io.lockstep.proto.text.ShellQuoting;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Turns a command into records of the audit trail: one for each key that it names. The cluster's background maintenance
 * yields none.
 */
record AuditRecordExtractor(long millis, String author, Consumer<AuditRecord> reader) {
    void of(Command command) {
        switch (command.getCommandCase()) {
            case PUT -> key("put", command.getPut().getKey());
            case DELETE_RANGE -> range("del", command.getDeleteRange());
            case TXN -> txn("txn", command.getTxn());
            case ADD -> key("add", command.getAdd().getKey());
            case RESOLVE -> key("conflicts resolve", command.getResolve().getKey());
            case BATCH ->
                command.getBatch().getWritesList().stream()
                        .filter(BatchedWrite::hasCommand)
                        .forEach(write -> of(write.getCommand()));
            case MERGE_PAGE -> command.getMergePage().getRowsList().forEach(row -> key("merge", row.getKey()));
            case FOLLOW -> follow(command.getFollow().getEventsList());
            default ->
                subjectOf(command)
                        .ifPresent(subject -> reader.accept(new AuditRecord(
                                millis,
                                author,
                                lower(command.getCommandCase()),
                                ByteString.EMPTY,
                                ByteString.EMPTY,
                                subject)));
        }
    }

    private void key(String action, ByteString key) {
        reader.accept(new AuditRecord(millis, author, action, key, ByteString.EMPTY, ""));
    }

    private void range(String action, DeleteRangeRequest range) {
        reader.accept(new AuditRecord(millis, author, action, range.getKey(), range.getRangeEnd(), ""));
    }

    private void txn(String action, TxnRequest txn) {
        txn.getSuccessList().forEach(step -> step(action, step));
        // Without a condition, the other branch never runs. Dry runs use it to ask whether a write is allowed.
        if (txn.getCompareCount() > 0) {
            txn.getFailureList().forEach(step -> step(action + " else", step));
        }
    }

    private void step(String action, RequestOp step) {
        if (step.hasRequestPut()) {
            key(action + " put", step.getRequestPut().getKey());
        } else if (step.hasRequestDeleteRange()) {
            range(action + " del", step.getRequestDeleteRange());
        } else if (step.hasRequestTxn()) {
            txn(action, step.getRequestTxn());
        }
    }

    /** A standby's records have the source's authors, but the times at which the changes arrived. */
    private void follow(List<Event> events) {
        for (Event event : events) {
            new AuditRecordExtractor(millis, events.get(0).getAuthor(), reader)
                    .key(
                            event.getType() == Event.EventType.PUT ? "follow put" : "follow del",
                            event.getKv().getKey());
        }
    }

    private static Optional<String> subjectOf(Command c) {
        return Optional.ofNullable(
                switch (c.getCommandCase()) {
                    case COMPACTION -> "revision " + c.getCompaction().getRevision();
                    case LEASE_GRANT -> Long.toHexString(c.getLeaseGrant().getID());
                    case LEASE_REVOKE -> Long.toHexString(c.getLeaseRevoke().getID());
                    case EXPIRE_LEASE -> Long.toHexString(c.getExpireLease().getLease());
                    case ALARM -> c.getAlarm().getAction() + " " + c.getAlarm().getAlarm();
                    case ADD_MEMBER -> String.join(",", c.getAddMember().getPeerUrlsList());
                    case REMOVE_MEMBER -> Long.toHexString(c.getRemoveMember().getMemberId());
                    case UPDATE_MEMBER -> Long.toHexString(c.getUpdateMember().getMemberId());
                    case PROMOTE_MEMBER -> Long.toHexString(c.getPromoteMember().getMemberId());
                    case AUTH_ENABLE, AUTH_DISABLE, COPY_USERS -> "";
                    case LOG_IN -> words(c.getLogIn().getUser());
                    case USER_ADD -> words(c.getUserAdd().getName());
                    case USER_CHANGE_PASSWORD -> words(c.getUserChangePassword().getName());
                    case USER_DELETE -> words(c.getUserDelete().getName());
                    case USER_GRANT_ROLE ->
                        words(
                                c.getUserGrantRole().getUser(),
                                c.getUserGrantRole().getRole());
                    case USER_REVOKE_ROLE ->
                        words(
                                c.getUserRevokeRole().getName(),
                                c.getUserRevokeRole().getRole());
                    case ROLE_ADD -> words(c.getRoleAdd().getName());
                    case ROLE_DELETE -> words(c.getRoleDelete().getRole());
                    case ROLE_GRANT_PERMISSION ->
                        words(
                                        c.getRoleGrantPermission().getName(),
                                        c.getRoleGrantPermission().getPerm().getPermType()) + " "
                                + ShellQuoting.of(
                                        c.getRoleGrantPermission().getPerm().getKey());
                    case ROLE_REVOKE_PERMISSION ->
                        words(c.getRoleRevokePermission().getRole()) + " "
                                + ShellQuoting.of(c.getRoleRevokePermission().getKey());
                    case SET_SITE ->
                        c.getSetSite().hasLearn() ? null : lower(c.getSetSite().getChangeCase());
                    case CHANGE_SHARE ->
                        ShellQuoting.of(c.getChangeShare().getPrefix()) + " "
                                + lower(c.getChangeShare().getChangeCase());
                    case PLACE ->
                        c.getPlace().hasComplete()
                                ? "a copy of revision " + c.getPlace().getCopiedRevision()
                                : null;
                    case PUT, DELETE_RANGE, TXN, ADD, RESOLVE, BATCH, MERGE_PAGE, FOLLOW -> null;
                    case PUBLISH_MEMBER,
                            ADVANCE_MEMBER,
                            RENEW_LEASES,
                            INHERIT,
                            TEND_SHARE,
                            FORGET_WRITERS,
                            COMMAND_NOT_SET -> null;
                });
    }

    private static String words(Object... names) {
        return Stream.of(names).map(ShellQuoting::of).collect(Collectors.joining(" "));
    }

    private static String lower(Enum<?> name) {
        return name.name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
