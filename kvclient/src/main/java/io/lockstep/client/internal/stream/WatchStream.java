package io.lockstep.client.internal.stream;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.lockstep.api.WatchCreateRequest;
import io.lockstep.api.WatchGrpc;
import io.lockstep.api.WatchProgressRequest;
import io.lockstep.api.WatchRequest;
import io.lockstep.api.WatchResponse;
import io.lockstep.client.WatchListener;
import io.lockstep.client.internal.call.Attempt;
import io.lockstep.client.internal.call.Caller;
import io.lockstep.client.internal.call.Channels;
import io.lockstep.client.internal.call.Slot;
import java.util.Set;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * One watch, over one stream after the other. When a stream ends, or its member loses its leader, the watch continues
 * at the next endpoint, from the revision after the last one that the listener has seen. So the listener gets each
 * event exactly once. Only a compaction, a refusal and {@link #close} end the watch.
 *
 * <p>One answer is processed at a time. Locked between the event loop, the thread that runs the listener, and the one
 * that closes the watch.
 */
public final class WatchStream implements AutoCloseable {
    static final int MAX_REFUSED_TOKENS = 3;
    private static final Set<Status.Code> REFUSALS = Set.of(
            Status.Code.INVALID_ARGUMENT,
            Status.Code.UNIMPLEMENTED,
            Status.Code.PERMISSION_DENIED,
            Status.Code.UNAUTHENTICATED);

    /** Elections answer with etcd's texts, but without their codes. */
    private static final Set<String> REFUSED_ELECTIONS =
            Set.of("etcdserver: permission denied", "etcdserver: user name is empty", "etcdserver: invalid auth token");

    private final Channels channels;
    private final Executor listening;
    private final WatchCreateRequest request;
    private final WatchListener listener;
    private final Runnable closing = this::close;
    /** The first revision that the listener has not seen; 0: not known before the first answer. */
    private long next;

    private @Nullable ClientCall<WatchRequest, WatchResponse> call;
    /** The call, once the server has created the watch: it may be asked for its progress then. */
    private @Nullable ClientCall<WatchRequest, WatchResponse> created;

    /** The listener runs, or is about to. */
    private boolean busy;
    /** Runs when the listener returns. */
    private @Nullable Runnable afterwards;

    private boolean over;
    /** In a row. */
    private int refusedTokens;

    private WatchStream(Channels channels, Executor listening, WatchCreateRequest request, WatchListener listener) {
        this.channels = channels;
        this.listening = listening;
        this.request = request.toBuilder().clearWatchId().clearFragment().build();
        this.listener = listener;
        this.next = request.getStartRevision();
    }

    /** @param request with the first revision to be notified of; 0: what happens from now on */
    public static WatchStream start(Caller caller, WatchCreateRequest request, WatchListener listener) {
        WatchStream watch = new WatchStream(caller.channels(), caller.listening(), request, listener);
        watch.start();
        return watch;
    }

    private void start() {
        channels.register(closing);
        begin();
    }

    private void begin() {
        Slot slot = channels.current();
        channels.whenLoggedIn(slot, status -> {
            if (status.isOk()) {
                open(slot);
            } else {
                listening.execute(() -> goOn(slot, status));
            }
        });
    }

    private void open(Slot slot) {
        ClientCall<WatchRequest, WatchResponse> opened;
        WatchCreateRequest create;
        synchronized (this) {
            if (over) {
                return;
            }
            opened = slot.channel().newCall(WatchGrpc.getWatchMethod(), CallOptions.DEFAULT);
            call = opened;
            created = null;
            create = request.toBuilder().setStartRevision(next).build();
        }
        Metadata metadata = new Metadata();
        metadata.put(Attempt.HAS_LEADER, "true");
        opened.start(new Stream(slot, opened), metadata);
        opened.request(1);
        opened.sendMessage(WatchRequest.newBuilder().setCreateRequest(create).build());
    }

    /**
     * Asks how far the watch is, without blocking. If it is up to date, the listener gets an answer without events. Otherwise,
     * and before the server has created the watch, nothing comes: ask again.
     */
    public synchronized void askProgress() {
        ClientCall<WatchRequest, WatchResponse> asked = created;
        if (asked != null && !over) {
            asked.sendMessage(WatchRequest.newBuilder()
                    .setProgressRequest(WatchProgressRequest.getDefaultInstance())
                    .build());
        }
    }

    /** Ends the notifications. One that runs at present continues. */
    @Override
    public void close() {
        ClientCall<WatchRequest, WatchResponse> last;
        synchronized (this) {
            over = true;
            last = call;
        }
        channels.unregister(closing);
        if (last != null) {
            last.cancel("no longer watched", null);
        }
    }

    private final class Stream extends ClientCall.Listener<WatchResponse> {
        private final Slot slot;
        private final ClientCall<WatchRequest, WatchResponse> own;

        Stream(Slot slot, ClientCall<WatchRequest, WatchResponse> own) {
            this.slot = slot;
            this.own = own;
        }

        @Override
        public void onMessage(WatchResponse answer) {
            synchronized (WatchStream.this) {
                if (over) {
                    return;
                }
                busy = true;
            }
            listening.execute(() -> take(answer));
        }

        private void take(WatchResponse answer) {
            try {
                tell(own, answer);
            } finally {
                Runnable then;
                synchronized (WatchStream.this) {
                    busy = false;
                    then = afterwards;
                    afterwards = null;
                }
                own.request(1);
                if (then != null) {
                    then.run();
                }
            }
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            Runnable then = () -> goOn(slot, status);
            synchronized (WatchStream.this) {
                if (busy) {
                    afterwards = then;
                    return;
                }
            }
            listening.execute(then);
        }
    }

    /** Whether another endpoint would refuse it too. */
    static boolean isRefusal(Status status) {
        return REFUSALS.contains(status.getCode())
                || (status.getCode() == Status.Code.UNKNOWN && REFUSED_ELECTIONS.contains(reason(status)));
    }

    static String reason(Status status) {
        return status.getDescription() == null ? status.getCode().name() : status.getDescription();
    }

    private void goOn(Slot slot, Status status) {
        if (isOver()) {
            return; // by its own will: the member is well
        }
        if (mayLogInAgain(status.getDescription())) {
            channels.restart(this::begin);
            return;
        }
        if (isRefusal(status)) {
            refused(reason(status));
            return;
        }
        channels.moveOn(slot, status.getDescription());
        channels.restart(this::begin);
    }

    /** Only a few times in a row: if new tokens are refused too, there is another reason. */
    private synchronized boolean mayLogInAgain(@Nullable String reason) {
        return !over && channels.dropsToken(reason) && ++refusedTokens <= MAX_REFUSED_TOKENS;
    }

    private void tell(ClientCall<WatchRequest, WatchResponse> by, WatchResponse answer) {
        if (answer.getCanceled()) {
            synchronized (this) {
                created = null;
            }
            if (answer.getCompactRevision() > 0) {
                if (end()) {
                    listener.onCompacted(answer);
                }
            } else if (mayLogInAgain(answer.getCancelReason())) {
                by.cancel("its token is not good any more", null);
            } else {
                refused(answer.getCancelReason());
            }
            return;
        }
        long header = answer.getHeader().getRevision();
        int events = answer.getEventsCount();
        synchronized (this) {
            if (over) {
                return;
            }
            refusedTokens = 0;
            if (answer.getCreated()) {
                created = by;
            }
            if (events > 0) {
                next = answer.getEvents(events - 1).getKv().getModRevision() + 1;
            } else if (next <= header) {
                // Created, from then on; or told that nothing is missing up to there.
                next = answer.getCreated() && next > 0 ? next : header + 1;
            }
        }
        if (!answer.getCreated()) {
            listener.onAnswer(answer);
        }
    }

    private void refused(String reason) {
        if (end()) {
            listener.onRefused(reason);
        }
    }

    synchronized boolean isOver() {
        return over;
    }

    private boolean end() {
        if (isOver()) {
            return false;
        }
        close();
        return true;
    }
}
