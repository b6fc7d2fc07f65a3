package io.lockstep.node.state.mvcc;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.RangeRequest.SortTarget;
import io.lockstep.api.RangeResponse;
import io.lockstep.api.ResponseHeader;
import io.lockstep.node.state.mvcc.ResponseSpillFile.Section;
import io.lockstep.node.state.storage.RowReader;
import io.lockstep.proto.range.PageHeader;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Executes range requests, both for views and for transactions. It reads only what a request needs: a single key is one
 * lookup, a plain range copies rows without parsing them, and keys beyond the limit are only counted.
 */
public final class RangeExecutor {
    /** The number of keys that a scan reads between two checks that its view is still usable. */
    private static final int KEYS_PER_CHECK = 1024;

    /** The size in bytes up to which a range counts as short. Each key adds {@link #KEY_BYTES} to the size. */
    private static final int SHORT_BYTES = 64 << 10;

    private static final int KEY_BYTES = 128;

    private final RowReader reader;
    private final RevisionBounds revisions;
    private final VersionedKeyReader versions;
    private final KeyCounter counter;
    private final Runnable stillAllowed;

    /**
     * @param stillAllowed called periodically during long scans; it throws to abort them
     */
    RangeExecutor(RowReader reader, RevisionBounds revisions, KeyCounter.Newest newest, Runnable stillAllowed) {
        this.reader = reader;
        this.revisions = revisions;
        this.versions = new VersionedKeyReader(reader, revisions);
        this.counter = new KeyCounter(versions, newest, stillAllowed);
        this.stillAllowed = stillAllowed;
    }

    /**
     * Executes a range of any length.
     *
     * @param budget the memory budget of the whole response that contains this range
     * @throws io.lockstep.node.error.KvException.Rejected COMPACTED, FUTURE_REVISION or ANSWER_TOO_LARGE
     */
    RangeResult execute(RangeRequest request, ResponseMemoryBudget budget) {
        RangeResult result = execute(request, Long.MAX_VALUE, budget);
        if (result == null) {
            throw new IllegalStateException("a range without a size limit was refused as too long");
        }
        return result;
    }

    /** Executes a range, or returns null if the range is not short or needs history. */
    @Nullable
    RangeResult executeIfShort(RangeRequest request) {
        return revisions.resolve(request.getRevision()) == revisions.stored()
                ? execute(request, SHORT_BYTES, ResponseMemoryBudget.UNLIMITED)
                : null;
    }

    private @Nullable RangeResult execute(RangeRequest request, long maxBytes, ResponseMemoryBudget budget) {
        long revision = revisions.resolve(request.getRevision());
        KeyRange range = KeyRange.of(request.getKey(), request.getRangeEnd());
        if (range.isEmpty()) {
            return new RangeResult(revisions.current(), List.of(), 0, false);
        }
        return range.single()
                ? point(request, range.start(), revision, budget)
                : range(request, range, revision, maxBytes, budget);
    }

    private RangeResult point(RangeRequest request, byte[] key, long revision, ResponseMemoryBudget budget) {
        byte[] encoded = versions.get(key, revision, !request.getKeysOnly() && !request.getCountOnly());
        if (encoded == null) {
            return new RangeResult(revisions.current(), List.of(), 0, false);
        }
        RevisionFilter filter = RevisionFilter.of(request);
        boolean wanted = !request.getCountOnly() && (filter.passesAll() || filter.passes(StoredKeyValue.of(encoded)));
        if (wanted) {
            budget.keep(ResponseMemoryBudget.PAIR_BYTES + encoded.length);
        }
        List<ByteString> kvs = wanted ? List.of(response(request, encoded)) : List.of();
        return new RangeResult(revisions.current(), kvs, 1, false);
    }

    private @Nullable RangeResult range(
            RangeRequest request, KeyRange range, long revision, long maxBytes, ResponseMemoryBudget budget) {
        if (request.getCountOnly()) {
            return new RangeResult(revisions.current(), List.of(), counter.count(range, revision), false);
        }
        RangeResultCollector.InMemory collector = RangeSortAndLimit.of(request).inMemory();
        long count = select(request, range, revision, collector, maxBytes, budget);
        return count < 0 ? null : response(request, collector.selected(), count);
    }

    /**
     * Offers the keys of a range to the selection. Returns their number, or -1 if the scan exceeded {@code maxBytes}.
     */
    private long select(
            RangeRequest request,
            KeyRange range,
            long revision,
            RangeResultCollector collector,
            long maxBytes,
            ResponseMemoryBudget budget) {
        // Drop unwanted values during the scan, because there may be many large ones.
        boolean keysOnly = request.getKeysOnly() && request.getSortTarget() != SortTarget.VALUE;
        long held = 0;
        try (KeyValueScan scan = scan(range, revision)) {
            long seen = 0;
            long bytes = 0;
            while (collector.wantsMore()) {
                if (!scan.advance()) {
                    budget.keep(held);
                    return seen;
                }
                byte[] encoded = keysOnly ? scan.encodedKeyOnly() : scan.encoded();
                bytes += KEY_BYTES + encoded.length;
                if (bytes > maxBytes) {
                    return -1;
                }
                held += collector.offer(encoded);
                budget.require(held);
                if (++seen % KEYS_PER_CHECK == 0) {
                    stillAllowed.run();
                }
            }
        }
        budget.keep(held);
        return counter.count(range, revision);
    }

    /** See {@link ReadView#rangeInto}. */
    RangeResult copy(RangeRequest request, PairBuffer pairs, ResponseMemoryBudget budget) {
        long revision = revisions.resolve(request.getRevision());
        KeyRange range = KeyRange.of(request.getKey(), request.getRangeEnd());
        long limit = RangeSortAndLimit.of(request).limit();
        try (KeyValueScan scan = scan(range, revision)) {
            long seen = 0;
            boolean more = scan.advance();
            for (; more && seen < limit; more = scan.advance()) {
                scan.copyTo(pairs);
                budget.require(pairs.sizeBytes());
                if (++seen % KEYS_PER_CHECK == 0) {
                    stillAllowed.run();
                }
            }
            return new RangeResult(revisions.current(), List.of(), more ? counter.count(range, revision) : seen, more);
        }
    }

    /** See {@link ReadView#rangeChunk}. */
    RangeResult chunk(RangeRequest request, long maxBytes) {
        long revision = revisions.resolve(request.getRevision());
        KeyRange range = KeyRange.of(request.getKey(), request.getRangeEnd());
        if (range.isEmpty()) {
            return new RangeResult(revisions.current(), List.of(), 0, false);
        }
        long limit = request.getLimit() > 0 ? request.getLimit() : Long.MAX_VALUE;
        List<ByteString> kvs = new ArrayList<>();
        try (KeyValueScan scan = scan(range, revision)) {
            boolean more = scan.advance();
            for (long bytes = 0; more && bytes < maxBytes && kvs.size() < limit; more = scan.advance()) {
                bytes += addPair(kvs, request, scan);
            }
            return new RangeResult(revisions.current(), kvs, kvs.size(), more);
        }
    }

    /** See {@link ReadView#pastPage}. */
    RangeResult pastPage(RangeRequest request, long maxBytes, long maxVisited) {
        long revision = revisions.resolve(request.getRevision());
        KeyRange range = KeyRange.of(request.getKey(), request.getRangeEnd());
        if (range.isEmpty() || revision == revisions.stored()) {
            return chunk(request, maxBytes);
        }
        long limit = request.getLimit() > 0 ? request.getLimit() : Long.MAX_VALUE;
        List<ByteString> kvs = new ArrayList<>();
        try (HistoricalScan scan = pastScan(range, revision)) {
            long bytes = 0;
            while (bytes < maxBytes && kvs.size() < limit && scan.advanceWithin(maxVisited)) {
                bytes += addPair(kvs, request, scan);
            }
            byte[] next = scan.nextKey();
            return next != null && kvs.isEmpty()
                    ? new RangeResult(
                            revisions.current(),
                            List.of(PageHeader.resumeAt(next).toByteString()),
                            0,
                            true)
                    : new RangeResult(revisions.current(), kvs, kvs.size(), next != null);
        }
    }

    private KeyValueScan scan(KeyRange range, long revision) {
        return revision == revisions.stored() ? new LatestRevisionScan(reader, range) : pastScan(range, revision);
    }

    private HistoricalScan pastScan(KeyRange range, long revision) {
        boolean sameKeys = counter.newest().changedAfter(revision, range).isEmpty();
        return new HistoricalScan(reader, range, revisions.past(revision), sameKeys, stillAllowed);
    }

    /** Adds the scan's current pair, and returns the size that it counts. */
    private static int addPair(List<ByteString> kvs, RangeRequest request, KeyValueScan scan) {
        byte[] encoded = request.getKeysOnly() ? scan.encodedKeyOnly() : scan.encoded();
        kvs.add(UnsafeByteOperations.unsafeWrap(encoded));
        return KEY_BYTES + encoded.length;
    }

    /**
     * Executes a range and writes its rows to the file. A range that is sorted by value is still built in memory first.
     */
    SpilledResponse write(RangeRequest request, ResponseHeader header, ResponseSpillFile file) {
        KeyRange range = KeyRange.of(request.getKey(), request.getRangeEnd());
        SpillingResultCollector collector = RangeSortAndLimit.of(request).writtenTo(file);
        try (ResponseMemoryBudget budget = ResponseMemoryBudget.ofMemory()) {
            if (range.isEmpty() || range.single() || request.getCountOnly() || collector == null) {
                long from = file.position();
                RangeResult held = execute(request, budget);
                held.encodedKvs().forEach(file::addRow);
                return message(header, file, new Section(from, file.position()), held.count(), held.more());
            }
            long revision = revisions.resolve(request.getRevision());
            long count = select(request, range, revision, collector, Long.MAX_VALUE, budget);
            return message(header, file, collector.written(), count, collector.more());
        }
    }

    /** Returns the header for a range inside a transaction, which holds only the revision. */
    ResponseHeader header() {
        return ResponseHeader.newBuilder().setRevision(revisions.current()).build();
    }

    private static SpilledResponse message(
            ResponseHeader header, ResponseSpillFile file, Section rows, long count, boolean more) {
        return new SpilledResponse(file)
                .add(RangeResponse.newBuilder().setHeader(header).build())
                .add(rows)
                .add(RangeResponse.newBuilder().setMore(more).setCount(count).build());
    }

    private RangeResult response(RangeRequest request, List<byte[]> selected, long count) {
        long limit = request.getLimit();
        boolean more = limit > 0 && selected.size() > limit;
        List<byte[]> shown = more ? selected.subList(0, (int) limit) : selected;
        List<ByteString> kvs = new ArrayList<>(shown.size());
        for (byte[] encoded : shown) {
            kvs.add(response(request, encoded));
        }
        return new RangeResult(revisions.current(), kvs, count, more);
    }

    private static ByteString response(RangeRequest request, byte[] encoded) {
        if (!request.getKeysOnly()) {
            return UnsafeByteOperations.unsafeWrap(encoded);
        }
        // etcd reads the lease only if it needs the value for sorting.
        return request.getSortTarget() == SortTarget.VALUE
                ? StoredKeyValue.of(encoded).encodedWithoutValue()
                : UnsafeByteOperations.unsafeWrap(StoredKeyValue.of(encoded).encodedKeyOnly());
    }
}
