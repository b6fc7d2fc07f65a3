package io.lockstep.node.rpc.http;

import io.lockstep.node.base.admission.AdmissionControl;
import io.lockstep.node.base.admission.ClientId;
import io.lockstep.node.rpc.CallbackMetrics;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the memory that all HTTP/1 connections hold in incomplete requests and unread answers. Above the limit, the
 * connections that have made no progress for the longest time are closed. So slow clients displace each other, and
 * never a client that makes progress. Any thread may call.
 */
final class HttpMemoryLimiter {
    /**
     * Each pass that closes connections frees an extra eighth of the limit. That keeps passes rare, since each has to
     * look at every connection.
     */
    private static final int SPARE_SHARE = 8;

    /** A connection that has made progress within this time is never closed. */
    private static final long MIN_STILL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final long maxBytes;
    private final AdmissionControl admission;
    private final AtomicLong bytes = new AtomicLong();
    private final Set<Share> shares = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean isMakingRoom = new AtomicBoolean();

    HttpMemoryLimiter(long maxBytes, CallbackMetrics metrics, AdmissionControl admission) {
        this.admission = admission;
        this.maxBytes = maxBytes;
        metrics.gauge(
                "lockstep_http_held_bytes",
                "Size of the incomplete requests and unread answers of HTTP/1 clients.",
                bytes::get);
    }

    /** @param end closes the connection; any thread may run it */
    Share open(Runnable end) {
        Share share = new Share(end);
        shares.add(share);
        return share;
    }

    /**
     * Checks the memory limit again. Connections that arrived in a burst were too new to be closed at the last check,
     * and may send nothing that triggers another.
     */
    void onTick() {
        if (bytes.get() > maxBytes) {
            makeRoom();
        }
    }

    private void makeRoom() {
        if (!isMakingRoom.compareAndSet(false, true)) {
            return;
        }
        try {
            // Don't count connections that are already closing: they release their memory a moment later.
            long ending = shares.stream()
                    .filter(share -> share.isEnded)
                    .mapToLong(share -> share.bytes.get())
                    .sum();
            long excess = bytes.get() - ending - maxBytes;
            if (excess <= 0) {
                return;
            }
            excess += maxBytes / SPARE_SHARE;
            List<Candidate> slowest = shares.stream()
                    .filter(share -> !share.isServed && !share.isEnded && share.bytes.get() > 0)
                    .map(share -> new Candidate(share, System.nanoTime() - share.movedNanos, share.bytes.get()))
                    .filter(candidate -> candidate.stillNanos >= MIN_STILL_NANOS)
                    .sorted(Comparator.comparingLong(Candidate::stillNanos).reversed())
                    .toList();
            for (Candidate candidate : slowest) {
                if (excess <= 0) {
                    break;
                }
                excess -= candidate.bytes;
                candidate.share.isEnded = true;
                candidate.share.end.run();
            }
        } finally {
            isMakingRoom.set(false);
        }
    }

    private record Candidate(Share share, long stillNanos, long bytes) {}

    /**
     * One connection's part of the memory. Its event loop and the answering threads write; any thread that frees memory
     * reads.
     */
    final class Share {
        private final Runnable end;
        private final AtomicLong bytes = new AtomicLong();
        private volatile long movedNanos = System.nanoTime();
        private volatile boolean isServed;
        private volatile boolean isEnded;

        private Share(Runnable end) {
            this.end = end;
        }

        void hold(long more) {
            if (bytes.getAndAdd(more) == 0) {
                movedNanos = System.nanoTime();
            }
            if (HttpMemoryLimiter.this.bytes.addAndGet(more) > maxBytes) {
                makeRoom();
            }
        }

        /** Releases bytes that were held, which counts as progress. */
        void release(long less) {
            movedNanos = System.nanoTime();
            bytes.addAndGet(-less);
            HttpMemoryLimiter.this.bytes.addAndGet(-less);
        }

        /** Whether the connection has made progress within this time. */
        boolean hasMovedWithin(Duration time) {
            return System.nanoTime() - movedNanos < time.toNanos();
        }

        /**
         * Sets whether a request is being served. Its client then waits for this node, so the connection is not closed.
         */
        void isServed(boolean served) {
            isServed = served;
        }

        /**
         * Whether a large request must be refused, which is then reported: all connections together hold more than twice
         * the limit. Most of that belongs to requests that are being served, so closing idle connections can't help.
         */
        boolean refuses(ClientId client) {
            boolean full = HttpMemoryLimiter.this.bytes.get() > 2 * maxBytes;
            if (full) {
                admission.report("json_memory", client);
            }
            return full;
        }

        /** Unregisters a closed connection. Each holder of its bytes must still release them. */
        void close() {
            shares.remove(this);
        }
    }
}
