package io.lockstep.node.state.writer;

import com.google.protobuf.Empty;
import com.google.protobuf.InvalidProtocolBufferException;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.state.storage.ApplyBatch;
import io.lockstep.node.state.storage.ColumnFamily;
import io.lockstep.node.state.storage.Cursor;
import io.lockstep.proto.log.NumberedBatch;
import io.lockstep.proto.log.WriteOutcome;
import io.lockstep.proto.log.WriterRecord;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Deduplicates numbered writes: it stores the newest batch of each writer, so that no batch is executed twice
 * (invariants W1, W2, W4 and W5).
 *
 * <p><b>Problem.</b> The table is bounded, so its rows must expire. A batch of an unknown writer may then be new, or a
 * late duplicate from a writer whose row has expired.
 *
 * <p><b>Rule.</b> Each executed batch gets the next <i>position</i>, and rows expire in that order. A batch carries a
 * ticket: a position that its writer saw before the first attempt. The batch of an unknown writer is executed only if
 * no row after that position has expired.
 *
 * <p><b>Why it is safe.</b> If the batch, or a later one of its writer, has been executed, that happened after the
 * ticket was issued. So the writer's row has a higher position than the ticket. Either the row is still here, or its
 * expiry has invalidated the ticket. Another timeline has other rows, so its tickets are never valid. See section 6.3
 * of Ongaro's thesis.
 *
 * <p><b>A full table</b> evicts the oldest row of the user who holds most ({@link WriterShares}), which invalidates
 * only that user's tickets ({@link ForgottenPositions}). A stored log entry below feature level 5 evicts the oldest row
 * of all.
 */
public final class DeduplicationTable {
    private static final String PREFIX = "writer/";
    private static final byte[] ROWS_END = bytes("writer0");
    private static final byte[] FORGOTTEN_ROW = bytes("writers_forgotten");

    private final ApplyBatch batch;
    private final DeduplicationLimits limits;

    /** The writers, ordered by position. Only a repeated batch needs to read a row from the database. */
    private final Map<String, WriterRow> writers = new LinkedHashMap<>();

    private final WriterShares shares;
    private final ForgottenPositions forgotten;
    private long position;
    private long weight;
    private boolean evictsByShare;

    public DeduplicationTable(ApplyBatch batch, DeduplicationLimits limits) {
        this.batch = batch;
        this.limits = limits;
        this.shares = new WriterShares(limits);
        this.forgotten = new ForgottenPositions(batch.get(ColumnFamily.META, FORGOTTEN_ROW));
        this.position = forgotten.newest();
        load();
    }

    /** Makes a full table evict from the user who holds most. All members must call this at the same log entry. */
    public void evictByShare() {
        evictsByShare = true;
    }

    private void load() {
        List<WriterRow> all = new ArrayList<>();
        try (Cursor rows = batch.cursor(ColumnFamily.META, bytes(PREFIX), ROWS_END)) {
            for (; rows.valid(); rows.next()) {
                String writer = new String(rows.key(), StandardCharsets.UTF_8).substring(PREFIX.length());
                all.add(WriterRow.of(writer, parse(rows.value())));
            }
        }
        all.sort(Comparator.comparingLong(WriterRow::position));
        all.forEach(this::append);
    }

    /**
     * Returns the row of a repeated batch, or null if the batch is new and must be executed.
     *
     * @param timeline the id of this site's newest timeline
     * @throws KvException.Rejected if the batch can be neither answered nor executed
     */
    public @Nullable WriterRecord find(NumberedBatch asked, String user, long timeline) {
        WriterRow known = writers.get(asked.getWriter());
        boolean mayBeForgotten = known == null && asked.getPosition() < forgotten.of(WriterRow.hash(user));
        if (asked.getTimeline() != timeline || asked.getPosition() > position || mayBeForgotten) {
            throw new KvException.Rejected(KvError.TICKET_EXPIRED);
        }
        if (known == null) {
            return null;
        }
        if (!known.isOf(user)) {
            throw new KvException.Rejected(KvError.WRITER_OF_OTHER_USER);
        }
        if (asked.getSequence() < known.sequence()) {
            throw new KvException.Rejected(KvError.SEQUENCE_PASSED);
        }
        return asked.getSequence() == known.sequence() ? repeated(asked) : null;
    }

    private WriterRecord repeated(NumberedBatch asked) {
        WriterRecord row =
                parse(Objects.requireNonNull(batch.get(ColumnFamily.META, bytes(PREFIX + asked.getWriter()))));
        if (row.getChecksum() != asked.getChecksum()) {
            throw new KvException.Rejected(KvError.REQUEST_ID_REUSED);
        }
        return row;
    }

    /**
     * Replaces the writer's row. The command must not be rejected afterwards, because a rejection would not undo this.
     */
    public void remember(NumberedBatch executed, String user, List<WriteOutcome> outcomes) {
        WriterRecord row = WriterRecord.newBuilder()
                .setPosition(position + 1)
                .setUser(user)
                .setSequence(executed.getSequence())
                .setChecksum(executed.getChecksum())
                .addAllOutcomes(outcomes)
                .build();
        batch.put(ColumnFamily.META, bytes(PREFIX + executed.getWriter()), row.toByteArray());
        append(WriterRow.of(executed.getWriter(), row));
        if (isOverfull()) {
            evict();
        }
    }

    private boolean isOverfull() {
        return writers.size() > limits.writers() || weight > limits.weight();
    }

    private void evict() {
        while (isOverfull()) {
            WriterRow row = evictsByShare ? shares.nextToEvict() : oldestRow();
            delete(row);
            forgotten.onEvicted(evictsByShare ? row.user() : WriterRow.ANONYMOUS, row.position());
        }
        batch.put(ColumnFamily.META, FORGOTTEN_ROW, forgotten.toBytes());
    }

    private void append(WriterRow newest) {
        shares.add(newest);
        remove(newest.writer());
        writers.put(newest.writer(), newest);
        weight += newest.weight();
        position = Math.max(position, newest.position());
    }

    /** Expires the writers whose newest batch has at most this position. */
    public Empty expire(long upTo) {
        long newest = 0;
        while (!writers.isEmpty() && oldest() <= upTo) {
            newest = oldest();
            delete(oldestRow());
        }
        if (newest > 0) {
            forgotten.onExpired(newest);
            batch.put(ColumnFamily.META, FORGOTTEN_ROW, forgotten.toBytes());
        }
        return Empty.getDefaultInstance();
    }

    private void delete(WriterRow row) {
        remove(row.writer());
        batch.delete(ColumnFamily.META, bytes(PREFIX + row.writer()));
    }

    private void remove(String writer) {
        WriterRow row = writers.remove(writer);
        if (row != null) {
            shares.remove(row);
            weight -= row.weight();
        }
    }

    private WriterRow oldestRow() {
        return writers.values().iterator().next();
    }

    private long oldest() {
        return writers.isEmpty() ? Long.MAX_VALUE : oldestRow().position();
    }

    public DeduplicationSummary summary() {
        return new DeduplicationSummary(position, oldest(), writers.size(), forgotten.evicted());
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static WriterRecord parse(byte[] row) {
        try {
            return WriterRecord.parseFrom(row);
        } catch (InvalidProtocolBufferException e) {
            throw new UncheckedIOException("the stored record of a writer does not parse", e);
        }
    }
}
