package io.lockstep.node.state.share;

import com.google.protobuf.ByteString;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.state.lease.LeaseReader;
import io.lockstep.node.state.storage.ApplyBatch;
import io.lockstep.node.state.storage.ColumnFamily;
import io.lockstep.node.state.storage.RowReader;
import io.lockstep.proto.log.Command;
import io.lockstep.proto.share.ChangeShareRequest;
import io.lockstep.proto.share.Join;
import io.lockstep.proto.share.Leave;
import io.lockstep.proto.share.Page;
import io.lockstep.proto.share.ResolveRequest;
import io.lockstep.proto.share.ResolveResponse;
import io.lockstep.proto.share.Share;
import io.lockstep.proto.site.InheritedPage;
import io.lockstep.proto.site.SharedRowsResponse;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Executes what commands do to shared prefixes, within the batch of the current command. Apply thread only.
 *
 * <p>The records change with every write, so they stay in memory and are stored once for each batch. A command works
 * on a new list, until {@link #commitCommand} or {@link #rollBackCommand} is called.
 */
public final class ShareTable {
    private final ApplyBatch batch;
    private final VisibleKeyWriter keys;

    /** The records in the database, after the last accepted command, and within the current one. Sorted by prefix. */
    private List<Share> stored;

    private List<Share> kept;
    private List<Share> shares;

    private boolean usesTermIds;

    /** A client's change of one key. A null value stands for an absent key. */
    public record Write(
            ByteString key,
            @Nullable ByteString before,
            @Nullable ByteString value,
            long lease) {}

    public ShareTable(ApplyBatch batch, VisibleKeyWriter keys) {
        this.batch = batch;
        this.keys = keys;
        this.stored = ShareRows.records(batch);
        this.kept = stored;
        this.shares = stored;
    }

    /** Returns the records, sorted by prefix. */
    public List<Share> shares() {
        return shares;
    }

    /** False only while log entries below feature level 4 are replayed. */
    public boolean usesTermIds() {
        return usesTermIds;
    }

    public void useTermIds(boolean uses) {
        usesTermIds = uses;
    }

    /** Called at a leading site before the first command of each term, if it {@link #usesTermIds}. */
    public void beginTerm(long mark) {
        shares.forEach(share -> put(SiteRollbackDetector.withTermId(share, mark)));
    }

    public boolean isShared(ByteString key) {
        return SharedPrefixLookup.covering(shares, key) != null;
    }

    public void commitCommand() {
        kept = shares;
    }

    public void rollBackCommand() {
        shares = kept;
    }

    /** Adds the changed records to the batch. Must be called just before the batch is written. */
    public void endBatch() {
        for (Share old : stored) {
            if (SharedPrefixLookup.find(kept, old.getPrefix()).isEmpty()) {
                batch.delete(ColumnFamily.META, ShareRows.recordKey(old));
            }
        }
        for (Share share : kept) {
            if (!stored.contains(share)) {
                batch.put(ColumnFamily.META, ShareRows.recordKey(share), share.toByteArray());
            }
        }
        stored = kept;
    }

    /**
     * Records a client's write of a shared key.
     *
     * @throws KvException.Rejected SHARED_WRITE_REFUSED
     */
    public void recordWrite(Write write, Command command) {
        Share share = Objects.requireNonNull(SharedPrefixLookup.covering(shares, write.key()));
        SharedWriteValidator.requireAllowed(share, write);
        SharedPrefixWriter prefix = open(share, command);
        prefix.recordWrite(write.key(), write.before(), write.value());
        put(prefix.share().build());
    }

    /** @throws KvException.Rejected SHARE_REFUSED, SHARED_WRITE_REFUSED */
    public ResolveResponse resolve(Command command) {
        ResolveRequest request = command.getResolve();
        Share share = SharedPrefixLookup.covering(shares, request.getKey());
        if (share == null) {
            throw ShareErrorMessages.refused("the key " + ShareErrorMessages.shellWord(request.getKey())
                    + " is not below a shared prefix, so it has no conflict: kv conflicts list shows the open ones");
        }
        SharedWriteValidator.requireAllowed(share, new Write(request.getKey(), null, request.getValue(), 0));
        SharedPrefixWriter prefix = open(share, command);
        boolean succeeded = prefix.resolve(request);
        put(prefix.share().build());
        return ResolveResponse.newBuilder().setSucceeded(succeeded).build();
    }

    /**
     * Merges a peer's page, or its first rows if they change very much. Returns the record afterwards.
     *
     * @throws KvException.Rejected SHARE_PAGE_LATE, SHARE_REFUSED
     */
    public Share merge(Command command) {
        Page page = command.getMergePage();
        Share share = find(page.getPrefix());
        if (PullRules.revealsRollback(share, page)) {
            return put(share.toBuilder().setSetBack(true).build());
        }
        PullRules.requireMergeable(share, page);
        new PullPageValidator(share, page).requireWellFormed();
        SharedPrefixWriter prefix = open(ClockSkewGuard.checked(share, page, command.getProposerWallMillis()), command);
        Page merged = mergeRows(prefix, page);
        return put(PullRules.after(prefix.share().build(), merged));
    }

    /**
     * Merges rows until the step is full, since even small rows may replace large values. Returns the page, with its
     * end set to the last merged row if the merge stopped early.
     */
    private static Page mergeRows(SharedPrefixWriter prefix, Page page) {
        for (int row = 0; row < page.getRowsCount(); row++) {
            prefix.merge(page.getRows(row), page.getOrigin());
            if (prefix.isStepFull() && row + 1 < page.getSequencesCount()) {
                return page.toBuilder()
                        .setUpTo(page.getSequences(row))
                        .setComplete(false)
                        .build();
            }
        }
        return page;
    }

    /** @throws KvException.Rejected SHARE_REFUSED */
    public Share collectGarbage(Command command) {
        return collectGarbage(find(command.getTendShare()), command);
    }

    private Share collectGarbage(Share share, Command command) {
        SharedPrefixWriter prefix = open(share, command);
        if (share.hasInheritance()) {
            new StandbyShareReplica(prefix).showRows();
        } else {
            new ShareGarbageCollector(batch, prefix).step();
        }
        return put(prefix.share().build());
    }

    /**
     * Executes an operator's change, which needs its batch to itself. Returns the record afterwards, or an empty one.
     *
     * @throws KvException.Rejected SHARE_REFUSED
     */
    public Share change(Command command) {
        ChangeShareRequest request = command.getChangeShare();
        ByteString prefix = request.getPrefix();
        return switch (request.getChangeCase()) {
            case JOIN -> join(prefix, request.getJoin(), command);
            case LEAVE -> leave(find(prefix), request.getLeave());
            case EXPEL -> put(ShareConfigChanges.expel(find(prefix), request.getExpel()));
            case LINKS -> put(ShareConfigChanges.setLinks(find(prefix), request.getLinks()));
            case ACCEPT_CLOCK -> put(ShareConfigChanges.acceptClock(find(prefix), request.getAcceptClock()));
            case TERMS ->
                put(ShareConfigChanges.setTerms(find(prefix), request.getTerms(), command.getProposerWallMillis()));
            case CHANGE_NOT_SET -> throw ShareErrorMessages.refused("the request names no change");
        };
    }

    private Share join(ByteString prefix, Join join, Command command) {
        ShareJoinRules.requireValid(join);
        Optional<Share> known = SharedPrefixLookup.find(shares, prefix);
        Share before =
                SiteRollbackDetector.checked(known.orElseGet(() -> ShareJoinRules.first(shares, prefix, join)), join);
        Share.Builder joined = ShareJoinRules.after(before, join).toBuilder();
        if (known.isEmpty()) {
            SharedWriteValidator.requireNoLeases(new LeaseReader(batch), prefix);
            long nowMicros = TimeUnit.MILLISECONDS.toMicros(command.getProposerWallMillis());
            joined.setJoinedMicros(nowMicros).setClockMicros(nowMicros);
        } else if (ShareJoinRules.dropsRows(before, join)) {
            rowsOf(before).clear(batch);
            // Reads within this batch still see the dropped rows, so adopting must wait for the next command.
            return put(withOrigin(joined.build(), command));
        }
        Share share = withOrigin(joined.build(), command);
        // Taking the first step at once makes a small prefix ready before the caller gets its response.
        return share.getStage() == Share.Stage.ADOPTING ? collectGarbage(share, command) : put(share);
    }

    private Share leave(Share share, Leave leave) {
        if (!leave.getForce()) {
            new UnshareSafetyCheck(rowsOf(share), share).requireMayLeave();
        }
        remove(share);
        return Share.getDefaultInstance();
    }

    /**
     * Drops all shared prefixes, because this site begins to follow another one. The command needs its batch to itself.
     *
     * @param yields whether this is a planned switch
     * @throws KvException.Rejected SHARE_REFUSED if something would be lost
     */
    public void dropToFollow(boolean yields) {
        requireMayFollow(yields);
        shares.forEach(this::remove);
    }

    /** Makes the check of {@link #dropToFollow}, and changes nothing. */
    public void requireMayFollow(boolean yields) {
        shares.forEach(share -> new UnshareSafetyCheck(rowsOf(share), share).requireMayFollow(yields));
    }

    /** Drops all shared prefixes, which another site continues. The command needs its batch to itself. */
    public void dropAll() {
        shares.forEach(this::remove);
    }

    /** Keeps the shared prefixes as copies, because this site yields to a standby that continues them. */
    public void handOver() {
        shares.forEach(share -> put(StandbyShareReplica.yielded(share)));
    }

    /**
     * Stores what a standby has received from its source. If that drops rows, the command needs its batch to itself.
     *
     * @param revision this site's newest revision
     * @throws KvException.Rejected SHARE_PAGE_LATE
     */
    public void inherit(Command command, long revision) {
        SharedRowsResponse response = command.getInherit().getRows();
        shares.stream().filter(response.getDroppedList()::contains).forEach(this::remove);
        for (InheritedPage page : response.getPagesList()) {
            Share source = page.getShare();
            Share copy = shares.stream()
                    .filter(known -> known.getSlot() == source.getSlot()
                            || known.getPrefix().equals(source.getPrefix()))
                    .findAny()
                    .orElseGet(() -> StandbyShareReplica.first(source));
            if (copy.getOrigin() != source.getOrigin()
                    || copy.getSlot() != source.getSlot()
                    || copy.getSequence() != page.getAfter()) {
                throw new KvException.Rejected(KvError.SHARE_PAGE_LATE);
            }
            StandbyShareReplica replica = new StandbyShareReplica(new SharedPrefixWriter(
                    batch, keys, StandbyShareReplica.at(copy, revision), command.getProposerWallMillis()));
            put(StandbyShareReplica.at(replica.store(page, response.getHeader().getRevision()), revision));
        }
    }

    /**
     * Continues the prefixes that this site has inherited, because it begins to lead. The command needs its batch to
     * itself.
     *
     * @param mayLackWrites whether this is a promotion. The lost site may have used later numbers, as after a restore
     */
    public void takeOver(long revision, boolean mayLackWrites) {
        for (Share stored : shares) {
            Share share = StandbyShareReplica.at(stored, revision);
            if (isWhole(share)) {
                put(mayLackWrites ? ShareJoinRules.restored(share) : share);
            } else {
                remove(share);
            }
        }
    }

    /**
     * Whether a site with this record can share the prefix: the record is the site's own, or its inherited copy is
     * complete.
     */
    private static boolean isWhole(Share share) {
        return !share.hasInheritance() || share.getInheritance().getWhole();
    }

    /**
     * Adds the changes of a restore to the batch: a new standby copies the rows again, and any other site gets new
     * origins.
     */
    public static void restore(ApplyBatch batch, boolean follows) {
        for (Share share : ShareRows.records(batch)) {
            if (follows || !isWhole(share)) {
                new ShareRows(batch, share.getSlot()).clear(batch);
                batch.delete(ColumnFamily.META, ShareRows.recordKey(share));
            } else {
                batch.put(
                        ColumnFamily.META,
                        ShareRows.recordKey(share),
                        ShareJoinRules.restored(share).toByteArray());
            }
        }
    }

    private Share find(ByteString prefix) {
        return SharedPrefixLookup.find(shares, prefix).orElseThrow(() -> ShareErrorMessages.notShared(prefix));
    }

    private ShareRows rowsOf(Share share) {
        return new ShareRows(batch, share.getSlot());
    }

    private SharedPrefixWriter open(Share share, Command command) {
        return new SharedPrefixWriter(batch, keys, withOrigin(share, command), command.getProposerWallMillis());
    }

    private Share withOrigin(Share share, Command command) {
        return OriginIdGenerator.completed(share, command, usesTermIds);
    }

    private Share put(Share share) {
        List<Share> next = without(share);
        next.add(share);
        next.sort(Comparator.comparing(Share::getPrefix, SharedPrefixLookup::compare));
        shares = List.copyOf(next);
        return share;
    }

    private void remove(Share share) {
        rowsOf(share).clear(batch);
        shares = List.copyOf(without(share));
    }

    private List<Share> without(Share share) {
        List<Share> others = new ArrayList<>(shares);
        others.removeIf(other -> other.getSlot() == share.getSlot());
        return others;
    }

    /** Reads the records of the shared prefixes from a state that is not open. */
    public static List<Share> recordsIn(RowReader state) {
        return ShareRows.records(state);
    }
}
