package io.lockstep.node.site.follow;

import io.grpc.Status;
import io.lockstep.api.WatchResponse;
import io.lockstep.node.site.source.SiteMemory;
import io.lockstep.node.site.source.SourceClient;
import io.lockstep.node.site.source.SourceWatch;
import io.lockstep.proto.log.Follow;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Watches the source while its keys are copied, and buffers the responses until the copy is complete. A watch started
 * after the copy would make an etcd read its history, which stalls its writers.
 *
 * <p>The lock is shared by the event loop that delivers responses and the threads that copy and follow.
 */
final class ResyncWatchBuffer implements SourceWatch.Listener, AutoCloseable {
    /**
     * The heap that the buffered responses may take. If it overflows, the watch is closed, and this site
     * catches up by a new watch or another copy.
     */
    static final long MAX_BYTES = SiteMemory.OF_PROCESS.bufferBytes();

    /** The objects of a response and its header. */
    private static final int RESPONSE_BYTES = 256;

    private static final WatchToCommandPipeline.Limits UNLIMITED =
            new WatchToCommandPipeline.Limits(Integer.MAX_VALUE, Long.MAX_VALUE, Integer.MAX_VALUE, Long.MAX_VALUE);

    /** The first revision in the buffer. */
    private long firstRevision;

    private final Deque<WatchResponse> kept = new ArrayDeque<>();
    private long keptBytes;

    private @Nullable SourceWatch watch;
    private SourceWatch.@Nullable Listener listener;

    /** Whether the listener waits for a response. */
    private boolean wanted = true;

    /** Whether a response has been requested from the source and has not arrived yet. */
    private boolean requested = true;

    private boolean over;

    /** @param firstRevision the first revision to watch, which is the copied revision plus 1 */
    ResyncWatchBuffer(long firstRevision) {
        this.firstRevision = firstRevision;
    }

    static ResyncWatchBuffer begin(SourceClient source, long firstRevision) {
        ResyncWatchBuffer resyncBuffer = new ResyncWatchBuffer(firstRevision);
        resyncBuffer.setWatch(source.watch(WatchReplication.allFrom(firstRevision), resyncBuffer));
        return resyncBuffer;
    }

    synchronized void setWatch(SourceWatch begun) {
        watch = begun;
        if (over) {
            begun.close();
        }
    }

    @Override
    public synchronized void onResponse(SourceWatch from, WatchResponse response) {
        if (over) {
            return;
        }
        kept.add(response);
        keptBytes += sizeOf(response);
        requested = false;
        notifyAll();
        if (listener != null) {
            deliver(from, listener);
        } else if (keptBytes > MAX_BYTES) {
            close();
        } else {
            requested = true;
            from.next();
        }
    }

    private static long sizeOf(WatchResponse response) {
        return RESPONSE_BYTES
                + response.getEventsList().stream()
                        .mapToLong(SiteMemory::sizeOf)
                        .sum();
    }

    @Override
    public synchronized void onEnd(Status status) {
        over = true;
        notifyAll();
        if (listener != null) {
            listener.onEnd(status);
        }
    }

    /** Whether the copy should empty the buffer by {@link #takeRevisions} before it overflows. */
    synchronized boolean isFilling() {
        return !over && keptBytes > MAX_BYTES / 2 && hasRevision();
    }

    /**
     * Removes all complete revisions from the buffer, so that the copy can advance to the newest of them. Blocks until
     * there is one.
     *
     * @return empty if none has arrived in time, or if the watch has ended or skipped a revision
     */
    synchronized List<Follow> takeRevisions(Duration timeout) throws InterruptedException {
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        while (!over && !hasRevision() && deadlineNanos - System.nanoTime() > 0) {
            TimeUnit.NANOSECONDS.timedWait(this, deadlineNanos - System.nanoTime());
        }
        WatchToCommandPipeline pipeline = new WatchToCommandPipeline(UNLIMITED, 0, firstRevision - 1);
        while (hasRevision()) {
            WatchResponse response = kept.remove();
            keptBytes -= sizeOf(response);
            pipeline.onResponse(response);
        }
        if (over || pipeline.end().isPresent()) {
            close();
            return List.of();
        }
        firstRevision = pipeline.last() + 1;
        return pipeline.takeCommands();
    }

    /** Whether the buffer holds a response that ends a revision or the watch. */
    private boolean hasRevision() {
        return kept.stream()
                .anyMatch(response ->
                        response.getCanceled() || (response.getEventsCount() > 0 && !response.getFragment()));
    }

    /**
     * Hands the watch over to the follower. The first response is delivered automatically, each further one after
     * {@link #next}.
     *
     * @return null if the watch has ended, or does not start at the given revision
     */
    synchronized @Nullable SourceWatch continueFor(SourceWatch.Listener follower, long revision) {
        if (over || revision != firstRevision || watch == null) {
            close();
            return null;
        }
        listener = follower;
        deliver(watch, follower);
        return watch;
    }

    synchronized void next() {
        wanted = true;
        if (watch != null && listener != null) {
            deliver(watch, listener);
        }
    }

    private void deliver(SourceWatch from, SourceWatch.Listener to) {
        if (!wanted) {
            return;
        }
        WatchResponse response = kept.poll();
        if (response != null) {
            wanted = false;
            to.onResponse(from, response);
        } else if (!requested) {
            requested = true;
            from.next();
        }
    }

    @Override
    public synchronized void close() {
        over = true;
        kept.clear();
        if (watch != null) {
            watch.close();
        }
    }
}
