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
 * Sends a long row of answers as fast as the client takes them. They are read on the read pool, in turns, so that a long stream shares the
 * pool with other work, and a slow client holds no thread.
 */
public final class PacedAnswers<R extends Message> {
    /** Where the answers come from. One thread at a time. */
    public interface Source<R> {
        /** Returns null after the last one. */
        @Nullable
        R next() throws IOException;

        /** Called once, however the stream ends. */
        void close();
    }

    private final StreamCall<R> call;
    private final Executor readPool;
    private final int answersPerTurn;

    /** Guarded by this, like the rest: signals come on an event loop while answers are read on the pool. */
    private @Nullable Source<R> source;

    private boolean reading;
    /** Whether the client was ready for more since the turn under way began. */
    private boolean asked;

    private boolean over;

    public PacedAnswers(StreamCall<R> call, Executor readPool, int answersPerTurn) {
        this.call = call;
        this.readPool = readPool;
        this.answersPerTurn = answersPerTurn;
        call.whenOver(this::onEnd);
    }

    /** Takes ownership of the source once it is there, or fails the stream. */
    public void sendFrom(CompletableFuture<? extends Source<R>> opening) {
        var unused = opening.whenComplete(this::opened);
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
            // In one step with the end of the turn: a signal between the two would be lost, and may be the last.
            again = more || asked;
        }
        if (gone) {
            drop();
        } else if (again && !call.isOver()) {
            onReady();
        }
    }

    /** @return whether to continue at once */
    private boolean sendSome() throws IOException {
        Source<R> from;
        synchronized (this) {
            from = source;
            asked = false;
        }
        if (from == null) {
            return false;
        }
        for (int sent = 0; sent < answersPerTurn; sent++) {
            if (!call.isReady() || call.isOver()) {
                return false;
            }
            R answer = from.next();
            if (answer == null) {
                call.end();
                return false;
            }
            call.send(answer);
        }
        return true;
    }

    /** See {@code StreamListener.onEnd}. May be called twice. */
    public void onEnd() {
        synchronized (this) {
            over = true;
            if (reading) {
                return; // the end of the turn drops the source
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
