package io.lockstep.node.state.writer;

import com.google.common.hash.Hashing;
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
import java.nio.ByteBuffer;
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
 */
public final class DeduplicationTable {
    private static final String PREFIX = "writer/";
    private static final byte[] ROWS_END = bytes("writer0");
    private static final byte[] FORGOTTEN_ROW = bytes("writers_forgotten");

    /** A row without its outcomes. A user's name may have any length, so 128 bits of its hash stand for it. */
    private record Known(long position, long userHigh, long userLow, long sequence, int weight) {
        static Known of(WriterRecord row) {
            ByteBuffer user = hash(row.getUser());
            return new Known(
                    row.getPosition(),
                    user.getLong(),
                    user.getLong(),
                    row.getSequence(),
                    StoredWriteOutcomes.weight(row));
        }

        boolean isOf(String name) {
            ByteBuffer user = hash(name);
            return user.getLong() == userHigh && user.getLong() == userLow;
        }

        private static ByteBuffer hash(String user) {
            return ByteBuffer.wrap(
                    user.isEmpty()
                            ? new byte[2 * Long.BYTES]
                            : Hashing.sha256().hashBytes(bytes(user)).asBytes());
        }
    }

    private final ApplyBatch batch;
    private final DeduplicationLimits limits;

    /** The writers, ordered by position. Only a repeated batch needs to read a row from the database. */
    private final Map<String, Known> writers = new LinkedHashMap<>();

    private long position;
    private long weight;

    /** The position of the newest row that has expired. */
    private long forgotten;

    private long evicted;

    public DeduplicationTable(ApplyBatch batch, DeduplicationLimits limits) {
        this.batch = batch;
        this.limits = limits;
        byte[] stored = batch.get(ColumnFamily.META, FORGOTTEN_ROW);
        if (stored != null) {
            ByteBuffer numbers = ByteBuffer.wrap(stored);
            forgotten = numbers.getLong();
            evicted = numbers.getLong();
            position = forgotten;
        }
        load();
    }

    private void load() {
        List<Map.Entry<String, Known>> all = new ArrayList<>();
        try (Cursor rows = batch.cursor(ColumnFamily.META, bytes(PREFIX), ROWS_END)) {
            for (; rows.valid(); rows.next()) {
                String writer = new String(rows.key(), StandardCharsets.UTF_8).substring(PREFIX.length());
                all.add(Map.entry(writer, Known.of(parse(rows.value()))));
            }
        }
        all.sort(Comparator.comparingLong(each -> each.getValue().position()));
        all.forEach(each -> append(each.getKey(), each.getValue()));
    }

    /**
     * Returns the row of a repeated batch, or null if the batch is new and must be executed.
     *
     * @param timeline the id of this site's newest timeline
     * @throws KvException.Rejected if the batch can be neither answered nor executed
     */
    public @Nullable WriterRecord find(NumberedBatch asked, String user, long timeline) {
        Known known = writers.get(asked.getWriter());
        boolean mayBeForgotten = known == null && asked.getPosition() < forgotten;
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
        append(executed.getWriter(), Known.of(row));
        while (writers.size() > limits.writers() || weight > limits.weight()) {
            evicted++;
            expireOldest();
        }
    }

    private void append(String writer, Known newest) {
        Known before = writers.remove(writer);
        writers.put(writer, newest);
        weight += newest.weight() - (before == null ? 0 : before.weight());
        position = newest.position();
    }

    /** Expires the writers whose newest batch has at most this position. */
    public Empty expire(long upTo) {
        while (!writers.isEmpty() && oldest() <= upTo) {
            expireOldest();
        }
        return Empty.getDefaultInstance();
    }

    private void expireOldest() {
        String writer = writers.keySet().iterator().next();
        Known oldest = Objects.requireNonNull(writers.remove(writer));
        weight -= oldest.weight();
        forgotten = oldest.position();
        batch.delete(ColumnFamily.META, bytes(PREFIX + writer));
        batch.put(
                ColumnFamily.META,
                FORGOTTEN_ROW,
                ByteBuffer.allocate(2 * Long.BYTES)
                        .putLong(forgotten)
                        .putLong(evicted)
                        .array());
    }

    private long oldest() {
        return writers.isEmpty()
                ? Long.MAX_VALUE
                : writers.values().iterator().next().position();
    }

    public DeduplicationSummary summary() {
        return new DeduplicationSummary(position, oldest(), writers.size(), evicted);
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
