package io.lockstep.node.state.apply;

import com.google.common.hash.Hashing;
import com.google.protobuf.Message;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.state.auth.AuthTable;
import io.lockstep.node.state.auth.LeaseKeyLookup;
import io.lockstep.node.state.lease.LeaseLimits;
import io.lockstep.node.state.lease.LeaseTable;
import io.lockstep.node.state.mvcc.ChangeStamp;
import io.lockstep.node.state.mvcc.MvccWriter;
import io.lockstep.node.state.mvcc.OperationCounters;
import io.lockstep.node.state.mvcc.PreviousValues;
import io.lockstep.node.state.mvcc.TxnPlan;
import io.lockstep.node.state.mvcc.WriteTxnRangeReader;
import io.lockstep.node.state.share.ShareTable;
import io.lockstep.node.state.storage.ApplyBatch;
import io.lockstep.node.state.writer.DeduplicationTable;
import io.lockstep.proto.log.Command;
import io.lockstep.proto.log.Origin;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Executes one command atomically, so that a rejected command changes nothing. The executor looks up the command's row
 * in the table {@link CommandKind}. That row then calls the method of this class that implements the command.
 */
@ApplyThread
final class CommandExecutor {
    /**
     * The outcome of a command; see {@link CommandResult}. The response may be incomplete if no caller on this node is
     * waiting for it.
     */
    record Outcome(@Nullable Message response, @Nullable KvError rejection, String detail, Runnable delivered) {}

    private final StateDependencies dependencies;
    private final MvccWriter writer;
    private final KeyCommands keys;
    private final LeaseCommands leases;
    private final MemberCommands members;
    private final AlarmTable alarms;
    private final AuthTable auth;
    private final SiteCommands sites;
    private final ShareCommands shares;
    private final LeaseKeyLookup leaseKeys;
    private final DeduplicationTable deduplication;
    private final ApplyBatch batch;
    private final OperationCounters operations;

    /** The term of the log entry that holds the current command. */
    private long term;
    /** The time in that entry; 0 if it has none. */
    private long entryMillis;
    /** Whether this node answers the current command. If not, the response omits previous values and range results. */
    private boolean answered;

    /** The reads and the previous values of the current write, if it may have any. */
    private @Nullable WriteTxnRangeReader rangeReader;

    private @Nullable PreviousValues previous;

    /** The tasks that release the memory of the current command's response. A batch may have many. */
    private final List<Runnable> releases = new ArrayList<>();

    private long changedBytes;
    private ExecutionRules rules = ExecutionRules.of(FeatureLevel.FIRST);

    CommandExecutor(StateDependencies dependencies, ApplyBatch batch, MvccWriter writer) {
        LeaseTable leaseTable = new LeaseTable(
                batch, LeaseLimits.of(dependencies.limits().batch().commandChangeBytes()));
        this.dependencies = dependencies;
        this.writer = writer;
        this.operations = dependencies.listener().operations();
        this.keys = new KeyCommands(writer, leaseTable);
        this.leases =
                new LeaseCommands(leaseTable, writer, dependencies.listener().leases(), operations);
        this.members = new MemberCommands(batch);
        this.alarms = new AlarmTable(batch);
        this.auth = new AuthTable(batch);
        this.sites = new SiteCommands(
                batch,
                new StandbyChangeApplier(
                        writer,
                        new StandbyLeaseMirror(batch, dependencies.listener().leases())),
                dependencies.config().clusterId());
        this.shares = new ShareCommands(batch, writer);
        this.leaseKeys = leaseTable.reader()::nextKey;
        this.deduplication = new DeduplicationTable(batch, dependencies.limits().deduplication());
        this.batch = batch;
        writer.deleteInBulkFrom(dependencies.limits().deduplication().batchChangeBytes()); // ends a numbered batch
        useLevel(StateMetadataRows.levelInUse(batch));
    }

    /** Whether the command must be the only one in its write to the database. */
    static boolean needsBatchToItself(Command command) {
        return command.hasDeletionBounds()
                || NumberedBatchExecutor.mayDeleteMuch(command)
                || SiteCommands.skipsRevisions(command)
                || ShareCommands.mayDropRows(command);
    }

    void useLevel(int inUse) {
        rules = ExecutionRules.of(inUse);
        shares.table().useTermIds(rules.recordsTermIds());
        if (rules.storesLargeValuesApart()) {
            writer.storeLargeValuesApart();
        }
        if (rules.evictsByShare()) {
            deduplication.evictByShare();
        }
        if (rules.compactsInGaps()) {
            writer.compactInGaps();
        }
    }

    /**
     * The first entry of a restored cluster makes its revision jump. That needs no command, which a write or the expiry
     * of a lease could overtake.
     *
     * @param millis the leader's time in the log entry whose commands follow
     * @return whether the revision has jumped
     */
    boolean beginEntry(long millis) {
        entryMillis = millis;
        if (!SiteRestoreRules.awaitsJump(sites.record())) {
            return false;
        }
        writer.skipKeepingHistory(sites.jump(millis) - revision());
        batch.commitCommand();
        return true;
    }

    /**
     * @param entryTerm the term of the log entry that holds the command
     * @param wantsResponse whether this node answers the command, and so needs the complete response
     */
    Outcome execute(Command command, long entryTerm, boolean wantsResponse) {
        term = entryTerm;
        answered = wantsResponse;
        writer.stamp(rules.recordsStamps() ? stampOf(command) : ChangeStamp.UNKNOWN);
        if (rules.recordsTermIds() && sites.needsTermId(term)) {
            beginTermId(command.getOrigin());
        }
        try {
            Message response = atomically(command);
            KvException unanswered = command.hasBatch() ? null : whyUnanswered(); // a batch tells that for each write
            return unanswered == null ? new Outcome(response, null, "", takeReleases()) : outcomeOf(unanswered);
        } catch (KvException.Rejected e) {
            return outcomeOf(e);
        }
    }

    private Outcome outcomeOf(KvException failure) {
        String detail = failure.error().detailIn(String.valueOf(failure.getMessage()));
        return new Outcome(null, failure.error(), detail, takeReleases());
    }

    /** A standby keeps its source's stamps (invariant A6). */
    private ChangeStamp stampOf(Command command) {
        if (command.getFollow().getEventsCount() > 0) {
            return ChangeStamp.of(command.getFollow().getEvents(0));
        }
        return entryMillis == 0 ? ChangeStamp.UNKNOWN : new ChangeStamp(entryMillis, CommandAuthor.of(command));
    }

    /**
     * Derives the term id from the first command of the term, whose origin contains the proposer's random boot id. The
     * term id cannot be set by a separate command, because a write could enter the log before that command.
     */
    private void beginTermId(Origin first) {
        long mark = 1
                | Hashing.sha256()
                        .newHasher()
                        .putLong(first.getMemberId())
                        .putLong(first.getBootId())
                        .putLong(first.getCounter())
                        .putLong(term)
                        .hash()
                        .asLong();
        sites.beginTermId(mark, term);
        shares.table().beginTerm(mark);
        batch.commitCommand();
        shares.table().commitCommand();
    }

    /**
     * Executes a command, or one write of a batch.
     *
     * @throws KvException.Rejected after undoing its changes
     */
    Message atomically(Command command) {
        rangeReader = null;
        previous = null;
        try {
            alarms.requireAllowed(command);
            sites.requireAllowed(command);
            CommandAuthorizer.check(command, auth.permissions(), leaseKeys);
            Message response = CommandKind.of(command).execute(this, command);
            changedBytes = batch.commandBytes();
            leases.commitCommand();
            writer.commitCommand();
            shares.table().commitCommand();
            return response;
        } catch (KvException.Rejected e) {
            leases.rollBackCommand();
            writer.rollBackCommand();
            shares.table().rollBackCommand();
            throw e;
        }
    }

    /**
     * Returns an error if the command that was just executed has read more than its response can hold. The error is
     * unknown only if the command has changed something; otherwise the caller can be sure that nothing happened.
     */
    @Nullable
    KvException whyUnanswered() {
        KvError shortage = rangeReader == null ? null : rangeReader.shortage();
        if (shortage != null) {
            return changedBytes > 0 ? new KvException.Unknown(KvError.ANSWER_LOST) : new KvException.Failed(shortage);
        }
        if (previous != null && previous.areLost()) {
            return new KvException.Unknown(KvError.PREVIOUS_VALUES_LOST, "read them at revision " + (revision() - 1));
        }
        return null;
    }

    /** The size of the changes of the command that was just executed. All members compute the same size. */
    long changedBytes() {
        return changedBytes;
    }

    long revision() {
        return writer.revisions().current();
    }

    private Runnable takeReleases() {
        if (releases.isEmpty()) {
            return () -> {};
        }
        List<Runnable> taken = List.copyOf(releases);
        releases.clear();
        return () -> taken.forEach(Runnable::run);
    }

    /** Returns null if no client of this node wants previous values. */
    private @Nullable PreviousValues previousValues(boolean wanted) {
        if (answered && wanted) {
            previous = new PreviousValues();
            releases.add(previous::close);
        }
        return previous;
    }

    Message batch(Command command) {
        return new NumberedBatchExecutor(
                        this, command, dependencies.limits().deduplication().batchChangeBytes())
                .execute(deduplication);
    }

    Message add(Command command) {
        if (command.hasTtlLease() && keys.creates(command.getAdd())) {
            return leases.withLease(command.getTtlLease(), id -> keys.add(command.getAdd(), id));
        }
        return keys.add(command.getAdd(), 0);
    }

    Message put(Command command) {
        operations.put(command.getPut());
        PreviousValues response = previousValues(command.getPut().getPrevKv());
        if (!command.hasTtlLease()) {
            return keys.put(command.getPut(), response).build();
        }
        return leases.withLease(
                command.getTtlLease(),
                id -> keys.put(command.getPut().toBuilder().setLease(id).build(), response)
                        .setLease(id)
                        .build());
    }

    Message deleteRange(Command command) {
        operations.deleteRange(command.getDeleteRange());
        if (command.hasDeletionBounds()) {
            shares.requireNoSharedKeys(command.getDeleteRange());
            return keys.deleteLarge(command.getDeleteRange(), command.getDeletionBounds())
                    .build();
        }
        PreviousValues response = previousValues(command.getDeleteRange().getPrevKv());
        boolean isAlone = shares.table().shares().isEmpty(); // the deletion of a shared key also writes its row
        return keys.deleteRange(command.getDeleteRange(), isAlone, response).build();
    }

    Message txn(Command command) {
        WriteTxnRangeReader own = new WriteTxnRangeReader(writer, dependencies.nanoTime());
        rangeReader = own;
        releases.add(own::close);
        TxnPlan plan = writer.plan(command.getTxn());
        operations.writeTxn(command.getTxn(), plan);
        return new TxnExecutor(writer, keys, own, previousValues(true)).execute(plan);
    }

    void recordWrites(Command command) {
        shares.recordWrites(command);
    }

    Message setSite(Command command) {
        shares.beforeRoleChange(command.getSetSite(), sites.record());
        return sites.set(command.getSetSite());
    }

    Message changeShare(Command command) {
        Message response = shares.change(command, sites.record());
        if (command.getChangeShare().hasJoin()) {
            sites.endTermId();
        }
        return response;
    }

    DeduplicationTable deduplication() {
        return deduplication;
    }

    ShareTable shares() {
        return shares.table();
    }

    KeyCommands keys() {
        return keys;
    }

    LeaseCommands leases() {
        return leases;
    }

    MemberCommands members() {
        return members;
    }

    AlarmTable alarms() {
        return alarms;
    }

    AuthTable auth() {
        return auth;
    }

    SiteCommands sites() {
        return sites;
    }

    long term() {
        return term;
    }
}
