package io.lockstep.jepsen.recipe.numbered;

import io.lockstep.client.AsyncKeyspace;
import io.lockstep.client.ClientException;
import io.lockstep.client.Compare;
import io.lockstep.client.Op;
import io.lockstep.client.Txn;
import io.lockstep.jepsen.history.Outcome;
import io.lockstep.jepsen.recipe.RecipeUserContext;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;

/** Starts bursts of writes without waiting between them, and records how each one ends. */
final class NumberedWriteUser implements Runnable {
    private static final int MAX_BURST = 12;

    /** A condition with this value makes a log entry large, without adding to the history. */
    private static final String BALLAST = "~".repeat(70_000);

    private final RecipeUserContext context;
    private final String user;

    /** Written by the client's threads, read after the run. */
    private final Queue<NumberedWriteRecord> sent = new ConcurrentLinkedQueue<>();

    private long number;

    NumberedWriteUser(RecipeUserContext context) {
        this.context = context;
        this.user = context.prefix() + context.name();
    }

    @Override
    public void run() {
        while (context.keepGoing().getAsBoolean() && !isNumbered()) {
            context.pauseUpTo(200);
        }
        context.repeat(() -> {
            List<CompletableFuture<?>> burst = new ArrayList<>();
            for (int left = context.random().nextInt(MAX_BURST); left >= 0; left--) {
                burst.add(start(++number));
            }
            burst.forEach(CompletableFuture::join);
            context.pauseUpTo(300);
        });
    }

    /** A new cluster numbers writes once all its members have started. */
    private boolean isNumbered() {
        return context.client()
                .maintenance()
                .status(context.client().endpoints().get(0))
                .handle((status, failure) -> failure == null && status.getFeatureLevel() >= 3)
                .join();
    }

    private CompletableFuture<?> start(long own) {
        long startNanos = System.nanoTime();
        return write(own).handle((replaced, failure) -> {
            if (failure == null) {
                return sent.add(new NumberedWriteRecord(user, own, Outcome.OK, replaced, startNanos));
            }
            if (!(failure.getCause() instanceof ClientException known)) {
                throw new CompletionException(failure);
            }
            return sent.add(
                    new NumberedWriteRecord(user, own, RecipeUserContext.outcomeOf(known), known.reason(), startNanos));
        });
    }

    private CompletableFuture<String> write(long own) {
        AsyncKeyspace keys = context.client().keys().async();
        if (context.oneIn(2)) {
            return keys.add(user + NumberedWriteRecord.SUM, own).thenApply(sum -> Long.toString(sum - own));
        }
        String key = user + NumberedWriteRecord.PUT;
        Txn swap = Txn.when(Compare.value(key).equalTo(context.oneIn(20) ? BALLAST : "never"))
                .otherwise(Op.get(key), Op.put(key, Long.toString(own)));
        return keys.commit(swap)
                .thenApply(done ->
                        done.reads().get(0).first().map(old -> old.value()).orElse("0"));
    }

    Collection<NumberedWriteRecord> sent() {
        return sent;
    }
}
