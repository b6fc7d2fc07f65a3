package io.lockstep.node.rpc.kv;

import com.google.protobuf.Message;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.rpc.StreamCall;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * Sends a long sequence of responses with backpressure: only as fast as the client reads them. The read pool produces a
 * few responses per task, so that a long stream shares the pool with other work, and a slow client holds no thread.
 */
public final class BackpressuredStreamSender<R extends Message> {
    /** Produces the responses. Only one thread calls at a time. */
    public interface Source<R> {
        /** Returns the next response, or null at the end. */
        @Nullable
        R next() throws IOException;

        /** Releases the source. Called once, however the stream ends. */
        void close();
    }

    private final StreamCall<R> call;
    private final Executor readPool;
    private final int responsesPerTurn;

    /** Guarded by this, as are the fields below: an event loop signals while the read pool produces responses. */
    private @Nullable Source<R> source;

    private boolean reading;
    /** Whether the client has become ready for more responses since the current sending task began. */
    private boolean asked;

    private boolean over;

    public BackpressuredStreamSender(StreamCall<R> call, Executor readPool, int responsesPerTurn) {
        this.call = call;
        this.readPool = readPool;
        this.responsesPerTurn = responsesPerTurn;
        call.whenOver(this::onEnd);
    }

    /** Sends from the source once it is open, and closes it at the end. Fails the stream if opening fails. */
    public void sendFrom(CompletableFuture<? extends Source<R>> opening) {
        opening.whenComplete(this::opened);
    }

    private void opened(@Nullable Source<R> taken, @Nullable Throwable failure) {
        if (taken == null) {
            call.fail(failure == null ? new IllegalStateException("nothing to send") : failure);
            return;
        }
        boolean gone;
        synchronized (this) {
            gone = over;
            source = taken;
        }
        if (gone) {
            drop();
        } else {
            onReady();
        }
    }

    /** See {@code StreamListener.onReady}. */
    public void onReady() {
        synchronized (this) {
            asked = true;
            if (source == null || reading || over) {
                return;
            }
            reading = true;
        }
        try {
            readPool.execute(this::turn);
        } catch (RejectedExecutionException e) {
            call.fail(new KvException.Failed(KvError.TOO_MANY_REQUESTS));
            endTurn(false);
        }
    }

    private void turn() {
        boolean more = false;
        try {
            more = sendSome();
        } catch (IOException | RuntimeException | Error e) {
            call.fail(e);
        }
        endTurn(more);
    }

    private void endTurn(boolean more) {
        boolean gone;
        boolean again;
        synchronized (this) {
            reading = false;
            gone = over;
            // Check the flag under the same lock that ends this turn of sending. Otherwise a ready signal could be
            // lost, and no further signal may come.
            again = more || asked;
        }
        if (gone) {
            drop();
        } else if (again && !call.isOver()) {
            onReady();
        }
    }

    /** Sends a few responses, and returns whether the next sending task should start at once. */
    private boolean sendSome() throws IOException {
        Source<R> from;
        synchronized (this) {
            from = source;
            asked = false;
        }
        if (from == null) {
            return false;
        }
        for (int sent = 0; sent < responsesPerTurn; sent++) {
            if (!call.isReady() || call.isOver()) {
                return false;
            }
            R response = from.next();
            if (response == null) {
                call.end();
                return false;
            }
            call.send(response);
        }
        return true;
    }

    /** See {@code StreamListener.onEnd}. May be called twice. */
    public void onEnd() {
        synchronized (this) {
            over = true;
            if (reading) {
                return; // the running task releases the source
            }
        }
        drop();
    }

    private void drop() {
        Source<R> done;
        synchronized (this) {
            done = source;
            source = null;
        }
        if (done != null) {
            done.close();
        }
    }
}
