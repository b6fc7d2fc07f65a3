package io.lockstep.node.state.apply;

import io.lockstep.node.state.auth.AuthEvent;
import io.lockstep.node.state.mvcc.KeyChange;
import io.lockstep.node.state.mvcc.OperationCounters;
import io.lockstep.node.state.mvcc.RevisionBounds;
import io.lockstep.proto.log.Command;
import io.lockstep.proto.log.CommandBatch;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Applies the Raft log to the replicated state. Every write takes effect in this class, in the same way on every
 * member, so this is the best place to start reading.
 *
 * <p>A single thread, the apply thread, performs these steps in order:
 *
 * <ol>
 *   <li>{@link #apply} receives a committed log entry, which contains one or more commands.
 *   <li>Each command is executed as its row in the table {@link CommandKind} specifies. The changes are collected in
 *       memory, in a <em>batch</em>, and each command sees the changes of the commands before it. A rejected command
 *       changes nothing.
 *   <li>The batch is written to the database when it is full, or when no more committed entries are waiting
 *       ({@link #endOfBatch}). The same atomic write stores the index of the last entry (invariant I3).
 *   <li>A new <em>view</em>, an immutable snapshot of the state, is published. This makes the changes visible to
 *       readers.
 *   <li>Only then are the results and the changes reported to the {@link ApplyListener}, which responds to callers and
 *       notifies watchers (invariant I6).
 * </ol>
 *
 * <p>The database has no write-ahead log of its own. After a crash, it contains only the changes up to its last flush,
 * together with the index of the last entry that those changes include. When the node starts, it replays the Raft log,
 * and {@link #apply} skips the entries that the database already contains (invariant I4).
 *
 * <p>The invariants are listed in docs/internals/invariants.md.
 */
@ApplyThread
final class Applier {
    private final StateDependencies dependencies;
    private final OpenStateDatabase state;
    private final ReadViewPublisher views;
    private final StateHousekeeping housekeeping;
    private final OperationCounters operations;

    /**
     * The results of the batch's commands that this node has proposed since it started. No other command has a caller
     * waiting on this node.
     */
    private final List<CommandResult> results = new ArrayList<>();

    private int commandsInBatch;
    /** Whether the last command needs the batch to itself. */
    private boolean batchIsClosed;
    /** How far the log was executed, including what is not published yet. */
    private AppliedPosition reached;

    /** The revisions of the newest view. */
    private RevisionBounds published;

    private ClusterFingerprint publishedCluster;

    private long batchBeganNanos;
    private boolean hasUnpublished;
    private boolean failed;

    Applier(
            StateDependencies dependencies,
            OpenStateDatabase state,
            ReadViewPublisher views,
            StateHousekeeping housekeeping) {
        this.dependencies = dependencies;
        this.state = state;
        this.views = views;
        this.housekeeping = housekeeping;
        this.operations = dependencies.listener().operations();
        this.reached = state.position();
        this.published = state.revisions();
        this.publishedCluster = cluster();
    }

    private ClusterFingerprint cluster() {
        return ClusterFingerprint.of(state.level(), views.newest());
    }

    /**
     * Executes one entry of the log. Publishes in between if the batch gets full.
     *
     * @throws ApplyException this member can't continue: to skip the entry would be to diverge from the other members
     */
    void apply(long index, long term, ByteBuffer entry) {
        requireHealthy();
        if (index <= reached.index()) {
            return;
        }
        if (!hasUnpublished) {
            batchBeganNanos = dependencies.nanoTime().getAsLong();
        }
        try {
            CommandBatch batch = LogEntryDecoder.decode(entry);
            state.raiseLevel(batch.getFeatureLevel());
            if (state.beginEntry(batch.getTimeMillis())) {
                hasUnpublished = true;
                publish(); // apart from any change, so that all watchers are checked against the gap
            }
            if (state.database().waitsForDisk()) {
                dependencies.prefetcher().read(state.database(), PrefetchKeys.of(batch.getCommandsList()));
            }
            execute(batch.getCommandsList(), index, term);
        } catch (RuntimeException e) {
            failed = true;
            String reason = e instanceof ApplyException ? ": " + e.getMessage() : " cannot be executed: " + e;
            throw new ApplyException("log entry " + index + " of term " + term + reason, e);
        }
    }

    private void execute(List<Command> commands, long index, long term) {
        for (int next = reached.commandsOf(index); next < commands.size(); next++) {
            Command command = commands.get(next);
            if (isBatchFull() || CommandExecutor.needsBatchToItself(command)) {
                reached = reached.within(index, next);
                publish();
            }
            execute(command, term);
        }
        reached = AppliedPosition.after(index, term);
        hasUnpublished = true;
        if (isBatchFull()) {
            publish();
        }
    }

    private void execute(Command command, long term) {
        boolean own = command.getOrigin().getMemberId() == dependencies.config().memberId()
                && command.getOrigin().getBootId() == dependencies.config().bootId();
        long begunNanos = dependencies.nanoTime().getAsLong();
        CommandExecutor.Outcome outcome = state.execute(command, term, own);
        long nanos = dependencies.nanoTime().getAsLong() - begunNanos;
        operations.took(nanos);
        commandsInBatch += Math.max(1, command.getBatch().getWritesCount());
        hasUnpublished = true;
        // A later command may make watchers read this batch from history, which the compaction has just cut.
        batchIsClosed |= CommandExecutor.needsBatchToItself(command) || command.hasCompaction();
        if (own) {
            results.add(new CommandResult(
                    command.getOrigin().getCounter(),
                    state.revisions().current(),
                    term,
                    outcome.response(),
                    outcome.rejection(),
                    outcome.detail(),
                    nanos,
                    outcome.delivered()));
        }
    }

    private boolean isBatchFull() {
        return batchIsClosed || commandsInBatch >= dependencies.limits().batch().commands() || state.isBatchFull();
    }

    /**
     * Publishes the executed commands and reports their results. Called when the log has no more entries for now.
     *
     * @throws ApplyException this member can't continue
     */
    void endOfBatch() {
        requireHealthy();
        try {
            publish();
        } catch (RuntimeException e) {
            failed = true;
            throw new ApplyException("the batch up to log entry " + reached.index() + " cannot be written: " + e, e);
        }
    }

    private void publish() {
        if (!hasUnpublished) {
            return;
        }
        long bytes = state.batchBytes();
        int commands = commandsInBatch;
        long puts = state.batchPuts();
        RevisionBounds before = published;
        long beginNanos = dependencies.nanoTime().getAsLong();
        List<KeyChange> changes = views.writeAndPublish(reached);
        long writeNanos = dependencies.nanoTime().getAsLong() - beginNanos;
        published = state.revisions();
        hasUnpublished = false;
        batchIsClosed = false;
        commandsInBatch = 0;
        report(new AppliedChanges(before.current(), published.current(), changes, puts), writeNanos);
        ClusterFingerprint cluster = cluster();
        boolean changesCluster = !cluster.equals(publishedCluster);
        housekeeping.written(
                new MemtableFlushPolicy.Batch(bytes, commands, beginNanos - batchBeganNanos, changesCluster));
        publishedCluster = cluster;
        batchBeganNanos = beginNanos + writeNanos;
        if (published.compact() > before.compact()) {
            housekeeping.compactTo(state, published.compact());
        }
    }

    /**
     * Notifies the listener. The authentication events must be reported first, because they provide the token that the
     * result of a log-in needs. A call that has been waiting for this view needs that token too.
     */
    private void report(AppliedChanges changes, long writeNanos) {
        ApplyListener listener = dependencies.listener();
        listener.onWritten(writeNanos);
        List<AuthEvent> authEvents = state.takeAuthEvents();
        if (!authEvents.isEmpty()) {
            listener.onAuthEvents(authEvents);
        }
        listener.onViewPublished(views.newest());
        listener.onChanges(changes);
        List<CommandResult> delivered = List.copyOf(results);
        results.clear();
        listener.onResults(delivered);
    }

    /** Releases the memory of undelivered results, when the state is closed or replaced by a snapshot. */
    void dropResults() {
        results.forEach(result -> result.delivered().run());
        results.clear();
    }

    /** @throws ApplyException an earlier entry could not be executed */
    void requireHealthy() {
        if (failed) {
            throw new ApplyException(
                    "this state accepts no more entries, because an earlier one could not be executed");
        }
    }
}
