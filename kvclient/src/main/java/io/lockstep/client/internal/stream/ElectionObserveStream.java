package io.lockstep.client.internal.stream;

import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.lockstep.api.election.ElectionGrpc;
import io.lockstep.api.election.LeaderRequest;
import io.lockstep.api.election.LeaderResponse;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.client.internal.call.EndpointBalancer;
import io.lockstep.client.internal.call.EndpointChannel;
import io.lockstep.client.internal.call.RpcCaller;
import io.lockstep.client.internal.call.StreamHealthCheck;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Observes an election, and opens a new stream whenever the current stream ends. The listener is notified of each value
 * once, in order, on a thread that it may block. The lock is shared by the event loop, the listener's thread and the
 * closing thread.
 */
public final class ElectionObserveStream implements AutoCloseable {
    private final EndpointBalancer balancer;
    private final Executor listening;
    private final LeaderRequest request;
    private final Consumer<LeaderResponse> listener;
    private final @Nullable Consumer<String> refused;
    private final Runnable closing = this::close;
    private @Nullable ClientCall<LeaderRequest, LeaderResponse> call;
    /** The leader of the last notification. */
    private KeyValue notified = KeyValue.getDefaultInstance();

    private boolean closed;
    /** Completes when the listener has returned. Only then is the next response requested, or the stream replaced. */
    private CompletableFuture<Void> delivered = CompletableFuture.completedFuture(null);

    /** How many tokens in a row were refused. */
    private final AtomicInteger refusedTokens = new AtomicInteger();

    public ElectionObserveStream(
            RpcCaller caller,
            LeaderRequest request,
            Consumer<LeaderResponse> listener,
            @Nullable Consumer<String> refused) {
        this.balancer = caller.balancer();
        this.listening = caller.listenerExecutor();
        this.request = request;
        this.listener = listener;
        this.refused = refused;
    }

    public void start() {
        balancer.register(closing);
        begin();
    }

    private void begin() {
        EndpointChannel channel = balancer.current();
        balancer.whenLoggedIn(channel, status -> {
            if (status.isOk()) {
                open(channel);
            } else {
                inOrder(() -> recover(channel, status));
            }
        });
    }

    private void recover(EndpointChannel channel, Status status) {
        if (isClosed()) {
            return; // the observer was closed, so the member is not at fault
        }
        Consumer<String> onRefused = refused;
        if (balancer.dropsToken(status.getDescription())
                && refusedTokens.incrementAndGet() <= ResumableWatch.MAX_REFUSED_TOKENS) {
            balancer.restart(this::begin);
        } else if (onRefused != null && ResumableWatch.isRefusal(status)) {
            close();
            onRefused.accept(ResumableWatch.reason(status));
        } else {
            balancer.failOver(channel, status.getDescription());
            balancer.restart(this::begin);
        }
    }

    private void open(EndpointChannel channel) {
        ClientCall<LeaderRequest, LeaderResponse> next;
        StreamHealthCheck healthCheck = balancer.healthCheck(channel);
        synchronized (this) {
            if (closed) {
                return;
            }
            next = channel.channel().newCall(ElectionGrpc.getObserveMethod(), healthCheck.streamOptions());
            call = next;
        }
        CompletableFuture<Void> ended = new CompletableFuture<>();
        next.start(
                new ClientCall.Listener<>() {
                    private boolean answered;

                    @Override
                    public void onMessage(LeaderResponse response) {
                        refusedTokens.set(0);
                        boolean first = !answered;
                        answered = true;
                        inOrder(() -> deliver(response, first)).thenRun(() -> next.request(1));
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        ended.complete(null);
                        inOrder(() -> recover(channel, status));
                    }
                },
                new Metadata());
        next.request(1);
        next.sendMessage(request);
        next.halfClose();
        Runnable onSilence = () -> next.cancel("the member does not answer", null);
        healthCheck.add(onSilence);
        ended.thenRun(() -> healthCheck.remove(onSilence));
    }

    private CompletableFuture<Void> inOrder(Runnable task) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        CompletableFuture<Void> before;
        synchronized (this) {
            before = delivered;
            delivered = done;
        }
        before.thenRun(() -> listening.execute(() -> {
            try {
                task.run();
            } catch (RuntimeException mistake) {
                WatchEventDispatcher.report(mistake);
            } finally {
                done.complete(null);
            }
        }));
        return done;
    }

    /**
     * @param first whether the response is the first of its stream. That one comes from a linearizable read, so it is
     *     current even if its revisions are lower, as after a restore
     */
    private void deliver(LeaderResponse response, boolean first) {
        synchronized (this) {
            KeyValue leader = response.getKv();
            if (closed || (first ? leader.equals(notified) : !isLater(leader, notified))) {
                return;
            }
            notified = leader;
        }
        listener.accept(response);
    }

    /** Later leaders have a higher create revision, and later values of one leader a higher mod revision. */
    private static boolean isLater(KeyValue leader, KeyValue than) {
        return leader.getCreateRevision() == than.getCreateRevision()
                ? leader.getModRevision() > than.getModRevision()
                : leader.getCreateRevision() > than.getCreateRevision();
    }

    private synchronized boolean isClosed() {
        return closed;
    }

    /** Stops the notifications. A notification that is already running is not interrupted. */
    @Override
    public void close() {
        ClientCall<LeaderRequest, LeaderResponse> last;
        synchronized (this) {
            closed = true;
            last = call;
        }
        balancer.unregister(closing);
        if (last != null) {
            last.cancel("no longer observed", null);
        }
    }
}
