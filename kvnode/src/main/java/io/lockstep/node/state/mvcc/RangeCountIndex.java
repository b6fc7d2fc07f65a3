package io.lockstep.node.state.mvcc;

import com.google.common.primitives.Ints;
import com.google.common.primitives.Longs;
import io.lockstep.node.state.storage.ApplyBatch;
import io.lockstep.node.state.storage.ColumnFamily;
import io.lockstep.node.state.storage.Cursor;
import io.lockstep.node.state.storage.RowReader;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.Consumer;
import java.util.function.IntUnaryOperator;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Counts the keys of a range without scanning all of it. The key space is divided into pieces of a few hundred keys;
 * the first key of a piece is its fence. A count adds up the pieces that the range covers completely, and scans only
 * the two at its ends.
 *
 * <p>Instances are immutable, so each view has the counts of its own revision. The counts are stored together with the
 * keys, and loaded at the next start. The fences are local to this member and affect no response.
 *
 * <p>Each piece also knows when it last gained or lost a key. A count at an older revision therefore needs history only
 * for the pieces that have changed since. These revisions are not stored: after a start, all pieces count as changed.
 */
public final class RangeCountIndex {
    private static final int PIECE_KEYS = 256;
    /** The approximate limit for the number of pieces. Beyond it, the pieces grow instead. */
    private static final int PIECES = 4096;

    /** With long keys there are fewer pieces, so that the fences take a small multiple of this. */
    private static final long FENCE_BYTES = 1 << 20;

    private static final byte[] FIRST_KEY = new byte[0];

    /** The first key of each piece, in ascending order. The first fence sorts before every key. */
    private final byte[][] fences;
    /** The number of keys in each piece. */
    private final int[] keys;

    /**
     * For each piece, a revision after which it has neither gained nor lost a key. Instances with the same fences share
     * the array: the apply thread only raises its numbers, and a number that is too high merely costs a reader time.
     */
    private final AtomicLongArray changedAt;

    private final int smallest;
    /** A piece with more keys is split. Neighbours that together have at most a quarter as many are merged. */
    private final int largest;

    private RangeCountIndex(byte[][] fences, int[] keys, AtomicLongArray changedAt, int smallest, int largest) {
        this.changedAt = changedAt;
        this.fences = fences;
        this.keys = keys;
        this.smallest = smallest;
        this.largest = largest;
    }

    /** Loads the stored counts, which are those of this revision. If there are none, it scans all keys once to compute them. */
    static RangeCountIndex read(ApplyBatch batch, long revision) {
        return read(batch, revision, PIECE_KEYS);
    }

    /**
     * @param smallest the number of keys up to which a piece is never split
     */
    static RangeCountIndex read(ApplyBatch batch, long revision, int smallest) {
        Pieces pieces = new Pieces();
        try (Cursor rows = batch.cursor(ColumnFamily.KEY_COUNTS, FIRST_KEY, null)) {
            for (; rows.valid(); rows.next()) {
                pieces.add(rows.key(), ByteBuffer.wrap(rows.value()).getInt(), revision);
            }
        }
        if (!pieces.fences.isEmpty()) {
            return pieces.counts(smallest);
        }
        pieces.cut(FIRST_KEY, null, revision, smallest / 2, batch);
        return pieces.counts(smallest);
    }

    /** Returns the effect of a change on the number of keys: 1, 0 or -1. */
    static int added(KeyChange change) {
        return (change.put() == null ? 0 : 1) - (change.previous() == null ? 0 : 1);
    }

    /** Returns these counts for a reader, which must show the state that they describe. */
    KeyCounter.Newest in(RowReader reader) {
        return new KeyCounter.Newest() {
            @Override
            public long count(KeyRange range) {
                return RangeCountIndex.this.count(range, reader);
            }

            @Override
            public List<KeyRange> changedAfter(long revision, KeyRange range) {
                return RangeCountIndex.this.changedAfter(revision, range);
            }
        };
    }

    /** Counts the keys of a range. The reader must show the state that these counts describe. */
    long count(KeyRange range, RowReader reader) {
        int first = pieceOf(range.start());
        int last = range.end() == null ? fences.length : pieceOf(range.end());
        if (first == last) {
            return walk(reader, range.start(), range.end());
        }
        long count =
                Arrays.equals(fences[first], range.start()) ? keys[first] : walk(reader, range.start(), end(first));
        for (int piece = first + 1; piece < last; piece++) {
            count += keys[piece];
        }
        return last == fences.length ? count : count + walk(reader, fences[last], range.end());
    }

    /** Returns the parts of a range that may have gained or lost keys after the revision, in ascending order. */
    List<KeyRange> changedAfter(long revision, KeyRange range) {
        List<KeyRange> parts = new ArrayList<>();
        int first = pieceOf(range.start());
        int last = lastPieceOf(range);
        for (int piece = first; piece <= last; piece++) {
            if (changedAt.get(piece) > revision) {
                byte[] start = piece == first ? range.start() : fences[piece];
                while (piece < last && changedAt.get(piece + 1) > revision) {
                    piece++;
                }
                parts.add(new KeyRange(start, piece == last ? range.end() : end(piece), false));
            }
        }
        return parts;
    }

    private int lastPieceOf(KeyRange range) {
        return range.end() == null ? fences.length - 1 : pieceOf(range.end());
    }

    /** Returns the most keys that one count scans: the pieces at both ends of its range. */
    int mostWalked() {
        return 2 * largest;
    }

    private int pieceOf(byte[] key) {
        int place = Arrays.binarySearch(fences, key, Arrays::compareUnsigned);
        return place >= 0 ? place : -place - 2;
    }

    private byte @Nullable [] end(int piece) {
        return piece + 1 < fences.length ? fences[piece + 1] : null;
    }

    private static long walk(RowReader reader, byte[] from, byte @Nullable [] to) {
        if (Arrays.equals(from, to)) {
            return 0;
        }
        long count = 0;
        try (Cursor rows = reader.cursor(ColumnFamily.CURRENT, from, to)) {
            for (; rows.valid(); rows.next()) {
                count++;
            }
        }
        return count;
    }

    /**
     * Returns the counts after the changes that the batch holds, and adds the changed counts to the batch.
     *
     * @param changes passes each key to its argument, with its effect on the number of keys
     * @param revision the revision of the last change
     */
    RangeCountIndex after(Consumer<ObjIntConsumer<byte[]>> changes, long revision, ApplyBatch batch) {
        BitSet touched = new BitSet();
        int[][] changed = {keys};
        changes.accept((key, added) -> {
            if (added != 0) {
                changed[0] = touched.isEmpty() ? keys.clone() : changed[0];
                int piece = pieceOf(key);
                changed[0][piece] += added;
                touched.set(piece);
                changedAt.accumulateAndGet(piece, revision, Math::max);
            }
        });
        if (touched.isEmpty()) {
            return this;
        }
        RangeCountIndex next = new RangeCountIndex(fences, changed[0], changedAt, smallest, largest);
        touched.stream().forEach(piece -> putRow(batch, fences[piece], next.keys[piece]));
        return touched.stream().anyMatch(next::isOutOfShape) ? next.reshaped(batch) : next;
    }

    /**
     * Returns the counts after the deletion of a range, and adds the changed counts to the batch.
     *
     * @param written the state before the deletion
     */
    RangeCountIndex without(KeyRange range, RowReader written, long revision, ApplyBatch batch) {
        int first = pieceOf(range.start());
        int last = lastPieceOf(range);
        return without(piece -> piece >= first && piece <= last ? inside(piece, range, written) : 0, revision, batch);
    }

    /** Like the deletion of a range, for the keys that {@code deletion} passes to its argument. */
    RangeCountIndex withoutEach(Consumer<Consumer<byte[]>> deletion, long revision, ApplyBatch batch) {
        int[] deleted = new int[fences.length];
        deletion.accept(key -> deleted[pieceOf(key)]++);
        return without(piece -> deleted[piece], revision, batch);
    }

    private RangeCountIndex without(IntUnaryOperator deletedInPiece, long revision, ApplyBatch batch) {
        Pieces pieces = new Pieces();
        for (int piece = 0; piece < fences.length; piece++) {
            int left = keys[piece] - deletedInPiece.applyAsInt(piece);
            long changed = left == keys[piece] ? changedAt.get(piece) : revision;
            if (left == 0 && piece > 0) {
                batch.delete(ColumnFamily.KEY_COUNTS, fences[piece]);
                pieces.addToLast(0, changed);
            } else {
                if (left != keys[piece]) {
                    putRow(batch, fences[piece], left);
                }
                pieces.add(fences[piece], left, changed);
            }
        }
        return pieces.counts(smallest);
    }

    private int inside(int piece, KeyRange range, RowReader written) {
        byte[] from = Arrays.compareUnsigned(fences[piece], range.start()) < 0 ? range.start() : fences[piece];
        byte[] end = end(piece);
        byte[] rangeEnd = range.end();
        boolean toEndOfPiece = rangeEnd == null || (end != null && Arrays.compareUnsigned(end, rangeEnd) <= 0);
        if (from == fences[piece] && toEndOfPiece) {
            return keys[piece];
        }
        return (int) walk(written, from, toEndOfPiece ? end : rangeEnd);
    }

    private boolean isOutOfShape(int piece) {
        return keys[piece] > largest
                || (piece > 0 && belongTogether(keys[piece - 1], keys[piece]))
                || (piece + 1 < keys.length && belongTogether(keys[piece], keys[piece + 1]));
    }

    private boolean belongTogether(int left, int right) {
        return left + right <= largest / 4;
    }

    private RangeCountIndex reshaped(ApplyBatch batch) {
        Pieces pieces = new Pieces();
        for (int piece = 0; piece < fences.length; piece++) {
            if (keys[piece] > largest) {
                pieces.cut(fences[piece], end(piece), changedAt.get(piece), largest / 2, batch);
            } else if (piece > 0 && belongTogether(pieces.lastKeys(), keys[piece])) {
                batch.delete(ColumnFamily.KEY_COUNTS, fences[piece]);
                pieces.addToLast(keys[piece], changedAt.get(piece));
                putRow(batch, pieces.lastFence(), pieces.lastKeys());
            } else {
                pieces.add(fences[piece], keys[piece], changedAt.get(piece));
            }
        }
        return pieces.counts(smallest);
    }

    private static void putRow(ApplyBatch batch, byte[] fence, int keys) {
        batch.put(ColumnFamily.KEY_COUNTS, fence, Ints.toByteArray(keys));
    }

    /** A builder of counts. */
    private static final class Pieces {
        private final List<byte[]> fences = new ArrayList<>();
        private final List<Integer> keys = new ArrayList<>();

        private final List<Long> changedAt = new ArrayList<>();

        void add(byte[] fence, int count, long changed) {
            fences.add(fence);
            keys.add(count);
            changedAt.add(changed);
        }

        void addToLast(int count, long changed) {
            keys.add(keys.removeLast() + count);
            changedAt.add(Math.max(changedAt.removeLast(), changed));
        }

        /** Adds the keys between two fences in pieces of the given size, and adds their counts to the batch. */
        void cut(byte[] start, byte @Nullable [] end, long changed, int size, ApplyBatch batch) {
            byte[] fence = start;
            int inPiece = 0;
            try (Cursor rows = batch.cursor(ColumnFamily.CURRENT, start, end)) {
                for (; rows.valid(); rows.next()) {
                    if (inPiece == size) {
                        add(fence, inPiece, changed);
                        putRow(batch, fence, inPiece);
                        fence = rows.key();
                        inPiece = 0;
                    }
                    inPiece++;
                }
            }
            add(fence, inPiece, changed);
            putRow(batch, fence, inPiece);
        }

        byte[] lastFence() {
            return fences.get(fences.size() - 1);
        }

        int lastKeys() {
            return keys.get(keys.size() - 1);
        }

        RangeCountIndex counts(int smallest) {
            long all = keys.stream().mapToLong(Integer::longValue).sum();
            long meanFenceBytes =
                    fences.stream().mapToLong(fence -> fence.length).sum() / fences.size();
            long pieces = Longs.constrainToRange(FENCE_BYTES / (meanFenceBytes + 1), 1, PIECES);
            return new RangeCountIndex(
                    fences.toArray(byte[][]::new),
                    Ints.toArray(keys),
                    new AtomicLongArray(Longs.toArray(changedAt)),
                    smallest,
                    (int) Math.max(smallest, all / pieces));
        }
    }
}
