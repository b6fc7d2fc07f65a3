package io.lockstep.jepsen.recipe.numbered;

import io.lockstep.client.AsyncKeyspace;
import io.lockstep.client.ClientException;
import io.lockstep.client.Compare;
import io.lockstep.client.Op;
import io.lockstep.client.Txn;
import io.lockstep.jepsen.history.Outcome;
import io.lockstep.jepsen.recipe.Workplace;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;

/** Starts bursts of writes without waiting between them, and records how each one ends. */
final class NumberedUser implements Runnable {
    private static final int MAX_BURST = 12;

    /** A condition with this value makes a log entry large, without adding to the history. */
    private static final String BALLAST = "~".repeat(70_000);

    private final Workplace place;
    private final String user;

    /** Written by the client's threads, read after the run. */
    private final Queue<Sent> sent = new ConcurrentLinkedQueue<>();

    private long number;

    NumberedUser(Workplace place) {
        this.place = place;
        this.user = place.prefix() + place.name();
    }

    @Override
    public void run() {
        while (place.keepGoing().getAsBoolean() && !isNumbered()) {
            place.pauseUpTo(200);
        }
        place.repeat(() -> {
            List<CompletableFuture<?>> burst = new ArrayList<>();
            for (int left = place.random().nextInt(MAX_BURST); left >= 0; left--) {
                burst.add(start(++number));
            }
            burst.forEach(CompletableFuture::join);
            place.pauseUpTo(300);
        });
    }

    /** A new cluster numbers writes once all its members have started. */
    private boolean isNumbered() {
        return place.client()
                .maintenance()
                .status(place.client().endpoints().get(0))
                .handle((status, failure) -> failure == null && status.getFeatureLevel() >= 3)
                .join();
    }

    private CompletableFuture<?> start(long own) {
        long startNanos = System.nanoTime();
        return write(own).handle((replaced, failure) -> {
            if (failure == null) {
                return sent.add(new Sent(user, own, Outcome.OK, replaced, startNanos));
            }
            if (!(failure.getCause() instanceof ClientException known)) {
                throw new CompletionException(failure);
            }
            return sent.add(new Sent(user, own, Workplace.outcomeOf(known), known.reason(), startNanos));
        });
    }

    private CompletableFuture<String> write(long own) {
        AsyncKeyspace keys = place.client().keys().async();
        if (place.oneIn(2)) {
            return keys.add(user + Sent.SUM, own).thenApply(sum -> Long.toString(sum - own));
        }
        String key = user + Sent.PUT;
        Txn swap = Txn.when(Compare.value(key).equalTo(place.oneIn(20) ? BALLAST : "never"))
                .otherwise(Op.get(key), Op.put(key, Long.toString(own)));
        return keys.commit(swap)
                .thenApply(done ->
                        done.reads().get(0).first().map(old -> old.value()).orElse("0"));
    }

    Collection<Sent> sent() {
        return sent;
    }
}
