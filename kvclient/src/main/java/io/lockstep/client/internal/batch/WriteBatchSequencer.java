package io.lockstep.client.internal.batch;

import io.lockstep.proto.batch.BatchMessages;
import io.lockstep.proto.write.BatchRequest;
import io.lockstep.proto.write.RequestId;
import io.lockstep.proto.write.Write;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides which writes are sent next, and under which request id (invariants W1 and W4).
 *
 * <p>One batch is open at a time. It holds the writes that were queued when it was opened. Once an attempt may have
 * arrived, the batch is <i>in doubt</i>: it is repeated unchanged until it is answered, or all its callers have given
 * up. The next batch has a higher number, so the cluster rejects late copies of this one. A write gets a new number
 * only if it certainly was not executed under the old one.
 */
public final class WriteBatchSequencer<W extends WriteBatchSequencer.Entry> {
    /** Every member accepts a message of 512 KiB, whatever its settings. A larger write travels alone. */
    private static final int MAX_BATCH_BYTES = 480 << 10;

    /**
     * The age at which a ticket is renewed. A ticket is valid for ten minutes, which leaves six for a batch's attempts.
     */
    private static final long TICKET_NANOS = TimeUnit.MINUTES.toNanos(4);

    private static final String TICKET_EXPIRED = "lockstep: the ticket has expired";
    private static final String OTHER_USER = "lockstep: the writer belongs to another user";

    /** A write, and whether its caller still waits. */
    public interface Entry {
        Write write();

        boolean isDone();
    }

    /** @param request null if the writes need a ticket first */
    public record Batch<W>(List<W> writes, @Nullable BatchRequest request) {}

    private final Supplier<String> names;
    private final Deque<W> queue = new ArrayDeque<>();
    private final RequestId.Builder id = RequestId.newBuilder();
    private long ticketNanos;
    private @Nullable Batch<W> open;
    private boolean inDoubt;

    /** @param names returns random names for the writer */
    public WriteBatchSequencer(Supplier<String> names) {
        this.names = names;
    }

    /** The writes that are not in the open batch, in order. The caller adds and removes them, and bounds their number. */
    public Collection<W> queue() {
        return queue;
    }

    /** The writes of the open batch. */
    public List<W> open() {
        return open == null ? List.of() : open.writes();
    }

    public boolean isInDoubt() {
        return inDoubt;
    }

    /** Returns what to send now, or null if nobody waits. The end of the attempt must be reported before the next call. */
    public @Nullable Batch<W> next(long nowNanos) {
        if (open != null && isWanted(open)) {
            return open;
        }
        close(0);
        List<W> writes = take();
        if (!writes.isEmpty()) {
            boolean hasTicket = !id.getTicket().isEmpty() && nowNanos - ticketNanos < TICKET_NANOS;
            open = new Batch<>(writes, hasTicket ? number(writes) : null);
        }
        return open;
    }

    /** If the batch is not in doubt, a caller that gave up got a definite failure, so its write must not be resent. */
    private boolean isWanted(Batch<W> batch) {
        return inDoubt
                ? !batch.writes().stream().allMatch(Entry::isDone)
                : batch.request() != null && batch.writes().stream().noneMatch(Entry::isDone);
    }

    private List<W> take() {
        List<W> writes = new ArrayList<>();
        long bytes = 0;
        while (!queue.isEmpty() && writes.size() < BatchMessages.MAX_WRITES) {
            W next = queue.getFirst();
            if (!next.isDone()) {
                bytes += next.write().getSerializedSize();
                if (bytes > MAX_BATCH_BYTES && !writes.isEmpty()) {
                    break;
                }
                writes.add(next);
            }
            queue.removeFirst();
        }
        return writes;
    }

    private BatchRequest number(List<W> writes) {
        if (id.getWriter().isEmpty()) {
            id.setWriter(names.get());
        }
        BatchRequest.Builder request = BatchRequest.newBuilder()
                .setId(id.setSequence(id.getSequence() + 1).build());
        writes.forEach(each -> request.addWrites(each.write()));
        return request.build();
    }

    /**
     * Records a response.
     *
     * @param results how many writes of the open batch have a result; 0 if the response is only a ticket
     */
    public void answered(int results, String ticket, long nowNanos) {
        id.setTicket(ticket);
        ticketNanos = nowNanos;
        close(results);
    }

    /** Records that an attempt of the open batch may have been executed, or still may be. */
    public void markInDoubt() {
        inDoubt = open != null && open.request() != null;
    }

    /**
     * Drops the ticket if this is an error about the request id. Returns true if the writes simply continue under a new
     * id. That is not possible for a batch in doubt: its outcome stays unknown.
     */
    public boolean renewsAfter(String error) {
        if (error.startsWith(OTHER_USER)) {
            id.clearWriter(); // auth was turned on or off
        } else if (!error.startsWith(TICKET_EXPIRED)) {
            return false;
        }
        return dropTicket();
    }

    /** Drops the ticket, and returns the open batch to the queue. Returns false if it is in doubt, and so stays open. */
    public boolean dropTicket() {
        id.clearTicket();
        if (inDoubt) {
            return false;
        }
        close(0);
        return true;
    }

    /** Closes the open batch. The writes without a result return to the front of the queue. */
    private void close(int results) {
        List<W> writes = open();
        for (int at = writes.size() - 1; at >= results; at--) {
            queue.addFirst(writes.get(at));
        }
        open = null;
        inDoubt = false;
    }
}
