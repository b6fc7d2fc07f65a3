package io.lockstep.node.mvcc;

import io.lockstep.api.AlarmMember;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.ResponseHeader;
import io.lockstep.api.TxnRequest;
import io.lockstep.api.TxnResponse;
import io.lockstep.node.auth.Permissions;
import io.lockstep.node.lease.LeaseReader;
import io.lockstep.proto.log.MemberRecord;
import io.lockstep.proto.site.SiteRecord;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The state at one applied index, immutable and reference counted: one revision, one state, no locks. */
public interface ReadView extends ChangeHistory, AutoCloseable {
    /** The newest revision in this view. */
    long revision();

    /** The index of the last log entry that is in this view as a whole. */
    long appliedIndex();

    /** Whoever has applied the log up to this index has all that is in this view; see {@link StatePosition#begunIndex}. */
    long begunIndex();

    /** The term of the last log entry in this view. */
    long term();

    /** Holds the view; false if it was already let go. Each success needs one {@link #close}. */
    boolean tryAcquire();

    /** Releases one hold. The view ends with the last one. */
    @Override
    void close();

    /**
     * Executes a range with etcd's semantics.
     *
     * @throws io.lockstep.node.error.KvException.Rejected COMPACTED or FUTURE_REVISION
     */
    RangeResult range(RangeRequest request);

    /** @return null: the answer takes more memory than that */
    @Nullable
    RangeResult rangeWithin(RangeRequest request, long maxBytes);

    /**
     * Reads the first keys of a range in their order: up to the request's limit, or to the key with which they reach this size. The range is
     * not counted: the result's count is that of its keys, and {@code more} says whether any others follow.
     *
     * @param request with a range end; its order and filters are ignored
     * @throws io.lockstep.node.error.KvException.Rejected COMPACTED or FUTURE_REVISION
     */
    RangeResult rangeChunk(RangeRequest request, long maxBytes);

    /**
     * A range with what an unfinished copy of another site has placed, which nobody else may see yet: for whoever continues that copy. It
     * reads the newest state only, and the result's revision means nothing.
     */
    default RangeResult rangeWithCopy(RangeRequest request) {
        return range(request);
    }

    /** The same as a message of any length, whose rows are written to the file: for clients that take it piece by piece. */
    LongAnswer write(RangeRequest request, ResponseHeader header, AnswerFile file);

    /**
     * The same for those who must not be held up.
     *
     * @return null: it is not short, or nobody can tell beforehand
     * @throws io.lockstep.node.error.KvException.Rejected COMPACTED or FUTURE_REVISION
     */
    @Nullable
    RangeResult rangeIfShort(RangeRequest request);

    /**
     * Executes a transaction that {@link ReadOnlyTxn#is} one that writes nothing. The response has no header of its own;
     * the ranges in it carry their revision.
     *
     * @throws io.lockstep.node.error.KvException.Rejected COMPACTED or FUTURE_REVISION
     */
    TxnResponse readTxn(TxnRequest request);

    /** @return null: the answer takes more memory than that */
    @Nullable
    TxnResponse readTxnWithin(TxnRequest request, long maxBytes);

    /** The same as a message of any length, whose rows are written to the file. */
    LongAnswer write(TxnRequest request, ResponseHeader header, AnswerFile file);

    /**
     * A hash over the logical state at a revision (0: this view's), equal on all members. Reads all of it.
     *
     * @param nowAndThen called every few hundred microseconds, to rest or to throw
     * @throws io.lockstep.node.error.KvException.Rejected COMPACTED or FUTURE_REVISION
     */
    HashResult hashKv(long revision, Runnable nowAndThen);

    /** The same at once. */
    default HashResult hashKv(long revision) {
        return hashKv(revision, () -> {});
    }

    /** The replicated member list, by member id (unsigned). */
    List<MemberRecord> members();

    /** Members that were removed, by id. */
    Set<Long> goneMembers();

    /** Reads the leases of this view; the reader is for the time of the call. */
    <T extends @Nullable Object> T leases(Function<LeaseReader, T> reading);

    /** The alarms that are raised, by kind, then by member id (unsigned). */
    List<AlarmMember> alarms();

    /** How this cluster stands to others; the default instance if no other is known. */
    SiteRecord site();

    /** Who may do what, as of this view: reads of it are judged by these (invariant I10). */
    Permissions permissions();

    /** The outcome of {@link #hashKv}. */
    record HashResult(int hash, long compactRevision, long hashRevision) {}
}
