package io.lockstep.node.serve.watch;

import io.lockstep.api.WatchCreateRequest;
import io.lockstep.api.WatchResponse;
import io.lockstep.node.state.mvcc.ReadView;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * One watch stream of a client, with the watches that were created on it.
 *
 * <p>The public methods queue a task for the watch thread and return at once. The futures that they return complete
 * when the watch thread has handled the request and sent the response, if there is one. Only the watch thread may call
 * the other methods.
 */
public final class WatchStream {
    /** The watch id of a response that is not about one watcher. */
    static final long NO_WATCHER = -1;

    private final WatchHub hub;
    private final WatchResponseSink sink;
    /** Whether a ready signal is queued. The event loop sets it, and the watch thread clears it. */
    private final AtomicBoolean readySignalled = new AtomicBoolean();

    final Map<Long, Watcher> watchers = new HashMap<>();
    /** The watchers that wait until the sink is ready again. */
    final Set<Watcher> blocked = new LinkedHashSet<>();

    /** When the client last requested progress, if {@link PromptProgress} has the stream. */
    long progressRequestedNanos;

    /** The revision of the last progress notification for the whole stream. */
    long notifiedRevision;

    private long nextId;
    boolean over;

    WatchStream(WatchHub hub, WatchResponseSink sink) {
        this.hub = hub;
        this.sink = sink;
    }

    public CompletableFuture<?> create(WatchCreateRequest request) {
        return hub.submit(core -> core.create(this, request));
    }

    /** @param whenEnded runs on the watch thread when the watch has ended or is refused */
    public CompletableFuture<?> create(WatchCreateRequest request, Runnable whenEnded) {
        return hub.submit(core -> {
            // The permissions may have changed since the request was checked, and the hub checks only existing
            // watchers.
            Optional<String> denial = hub.denial(this, WatchRange.of(request.getKey(), request.getRangeEnd()));
            denial.ifPresent(reason -> core.refuse(this, reason));
            Watcher watcher = denial.isPresent() ? null : core.create(this, request);
            if (watcher == null) {
                whenEnded.run();
            } else {
                watcher.whenEnded = whenEnded;
            }
        });
    }

    /** Answers a create request with a cancellation that gives the reason. */
    public CompletableFuture<?> refuse(String reason) {
        return hub.submit(core -> core.refuse(this, reason));
    }

    public CompletableFuture<?> cancel(long watchId) {
        return hub.submit(core -> core.cancel(this, watchId));
    }

    /** Requests a progress notification for the whole stream. None is sent if one of its watchers is behind. */
    public CompletableFuture<?> progress() {
        return hub.submit(core -> core.progress(this, System.nanoTime()));
    }

    /** Signals that the sink accepts events again. */
    public void onReady() {
        if (readySignalled.compareAndSet(false, true)) {
            hub.submit(core -> {
                readySignalled.set(false);
                core.ready(this);
            });
        }
    }

    /** Removes the stream and its watchers, after the client has gone. */
    public void close() {
        hub.submit(core -> {
            core.close(this);
            hub.forget(this);
        });
    }

    boolean isReady() {
        return sink.isReady();
    }

    Optional<String> denial(WatchRange range, ReadView view) {
        return sink.denial(range.key(), range.rangeEnd(), view);
    }

    void onStalled() {
        sink.onStalled();
    }

    Object connection() {
        return sink.connection();
    }

    @Nullable
    ResponseBacklog backlog() {
        return sink.backlog();
    }

    void send(WatchResponse.Builder response, long revision) {
        sendOrFail(() -> sink.send(response, revision));
    }

    void send(WatchResponse.Builder response, long revision, SharedEvents events) {
        sendOrFail(() -> sink.send(response, revision, events));
    }

    private void sendOrFail(Runnable send) {
        try {
            send.run();
        } catch (RuntimeException | OutOfMemoryError e) {
            // Fail only this stream. The other streams must continue, even if this one ran out of memory because its
            // client reads no responses.
            sink.fail(e);
        }
    }

    /** Ends the stream after a bug in the core, and drops its watchers. */
    void fail(Throwable failure) {
        over = true;
        watchers.values().forEach(Watcher::end);
        watchers.clear();
        blocked.clear();
        sink.fail(failure);
    }

    /** Returns the id that the client asked for or, if it asked for 0, the next unused id. */
    long idFor(long asked) {
        if (asked != 0) {
            return asked;
        }
        while (watchers.containsKey(nextId)) {
            nextId++;
        }
        return nextId++;
    }
}
