package io.lockstep.node.archive.read;

import com.google.protobuf.ByteString;
import io.lockstep.api.DeleteRangeRequest;
import io.lockstep.api.PutRequest;
import io.lockstep.api.RequestOp;
import io.lockstep.api.TxnRequest;
import io.lockstep.api.mvcc.Event;
import io.lockstep.node.state.apply.CommandDescription;
import io.lockstep.node.state.apply.RevisionEvents;
import io.lockstep.proto.log.BatchedWrite;
import io.lockstep.proto.log.Command;
import io.lockstep.proto.log.Place;
import io.lockstep.proto.share.Row;
import io.lockstep.proto.share.Version;
import io.lockstep.proto.text.ShellQuoting;
import java.util.List;
import java.util.function.Consumer;

/**
 * Turns a command into records of the audit trail: one for each key that it names. The cluster's background maintenance
 * yields none.
 */
record AuditRecordExtractor(long millis, String author, Consumer<AuditRecord> reader) {
    void of(Command c) {
        String action = CommandDescription.action(c);
        switch (c.getCommandCase()) {
            case PUT -> key("put", c.getPut().getKey(), options(c.getPut()) + ttl(c));
            case DELETE_RANGE -> range("del", c.getDeleteRange());
            case TXN -> txn("txn", c.getTxn());
            case ADD -> key("add", c.getAdd().getKey(), ttl(c));
            case RESOLVE ->
                key("conflicts resolve", c.getResolve().getKey(), c.getResolve().getDelete() ? "--delete" : "");
            case BATCH ->
                c.getBatch().getWritesList().stream()
                        .filter(BatchedWrite::hasCommand)
                        .forEach(write -> of(write.getCommand()));
            case MERGE_PAGE -> c.getMergePage().getRowsList().forEach(this::merge);
            case FOLLOW -> follow(RevisionEvents.of(c.getFollow()));
            case PLACE -> place(c.getPlace());
            case COMPACTION -> other(action, "revision " + c.getCompaction().getRevision());
            case LEASE_GRANT ->
                other(
                        action,
                        Long.toHexString(c.getLeaseGrant().getID()) + " --ttl "
                                + c.getLeaseGrant().getTTL());
            case LEASE_REVOKE ->
                other(action, Long.toHexString(c.getLeaseRevoke().getID()));
            case EXPIRE_LEASE ->
                other(action, Long.toHexString(c.getExpireLease().getLease()));
            case ALARM ->
                other(
                        action,
                        c.getAlarm().getAction() + " " + c.getAlarm().getAlarm() + " "
                                + Long.toHexString(c.getAlarm().getMemberID()));
            case LOG_IN -> other(action, ShellQuoting.of(c.getLogIn().getUser()));
            default -> CommandDescription.ofAccessChange(c).ifPresent(subject -> other(action, subject));
        }
    }

    private void other(String action, String subject) {
        key(action, ByteString.EMPTY, subject);
    }

    private void key(String action, ByteString key, String options) {
        reader.accept(new AuditRecord(millis, author, action, key, ByteString.EMPTY, options.strip()));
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
            key(action + " put", step.getRequestPut().getKey(), options(step.getRequestPut()));
        } else if (step.hasRequestDeleteRange()) {
            range(action + " del", step.getRequestDeleteRange());
        } else if (step.hasRequestTxn()) {
            txn(action, step.getRequestTxn());
        }
    }

    private void merge(Row row) {
        boolean deletes = row.getVersionsList().stream().anyMatch(Version::getDeleted);
        key(
                "merge",
                row.getKey(),
                (deletes ? "--delete" : "")
                        + (row.getVersionsCount() > 1 ? " --versions " + row.getVersionsCount() : ""));
    }

    /** A standby's records have the source's authors, but the times at which the changes arrived. */
    private void follow(List<Event> events) {
        for (Event event : events) {
            new AuditRecordExtractor(millis, events.get(0).getAuthor(), reader)
                    .key(
                            event.getType() == Event.EventType.PUT ? "follow put" : "follow del",
                            event.getKv().getKey(),
                            lease(event.getKv().getLease()));
        }
    }

    private void place(Place piece) {
        piece.getKeys().getPresentList().forEach(key -> key("place put", key.getKey(), lease(key.getLease())));
        piece.getKeys().getAbsentList().forEach(key -> key("place del", key, ""));
        if (piece.hasComplete()) {
            follow(RevisionEvents.of(piece.getComplete()));
            other("place", "a copy of revision " + piece.getCopiedRevision());
        } else if (piece.hasUndoChanges()) {
            other("place undo", "");
        }
    }

    private static String options(PutRequest put) {
        return lease(put.getLease())
                + (put.getIgnoreValue() ? " --ignore-value" : "")
                + (put.getIgnoreLease() ? " --ignore-lease" : "");
    }

    private static String ttl(Command command) {
        return command.hasTtlLease()
                ? lease(command.getTtlLease().getID()) + " --ttl "
                        + command.getTtlLease().getTTL()
                : "";
    }

    private static String lease(long id) {
        return id == 0 ? "" : " --lease " + Long.toHexString(id);
    }
}
