package io.lockstep.client.internal.once;

import com.google.protobuf.ByteString;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;

/** A lease that nobody renews, and the marks under it that are free. Any thread. */
final class MarkLease {
    private final long id;
    private final long grantedNanos;
    private final Map<ByteString, Deque<Mark>> free = new HashMap<>();

    /** @param askedNanos when the lease was asked for: it lives for its whole time from then on at least */
    MarkLease(long id, long askedNanos) {
        this.id = id;
        this.grantedNanos = askedNanos;
    }

    long id() {
        return id;
    }

    long ageNanos() {
        return System.nanoTime() - grantedNanos;
    }

    /** Returns a mark with this prefix that no transaction uses. */
    synchronized Mark borrow(ByteString start) {
        Deque<Mark> known = free.get(start);
        Mark mark = known == null ? null : known.poll();
        return mark != null
                ? mark
                : new Mark(
                        start.concat(ByteString.copyFromUtf8(UUID.randomUUID().toString())), this);
    }

    /** Only if no transaction that names the mark may still happen. */
    synchronized void giveBack(ByteString start, Mark mark) {
        free.computeIfAbsent(start, none -> new ArrayDeque<>()).push(mark);
    }
}
