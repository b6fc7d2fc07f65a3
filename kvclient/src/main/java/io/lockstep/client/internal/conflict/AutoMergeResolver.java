package io.lockstep.client.internal.conflict;

import com.google.protobuf.ByteString;
import io.lockstep.client.Codec;
import io.lockstep.client.Conflict;
import io.lockstep.client.KeyRange;
import io.lockstep.client.Registration;
import io.lockstep.client.internal.call.Futures;
import io.lockstep.client.internal.call.ValueEncoder;
import io.lockstep.client.internal.stream.WatchEventDispatcher;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Resolves each conflict of a range with the result of a user's function. The thread of its {@link ConflictFeed} runs
 * the function and owns all fields.
 *
 * <p>A resolution names the versions that it replaces, so it can take effect only once, and never replaces a version
 * that the function has not seen. So all failures are handled alike, including an unknown outcome: the resolver reads
 * the key's conflict again when the {@link MergeBackoffSchedule} says so, and merges it if it is still open.
 */
public final class AutoMergeResolver<V> {
    /** The most calls in flight. Resolutions of different keys overlap, so that they can share a write to the log. */
    private static final int MAX_CALLS = 32;

    private final ConflictCalls calls;
    private final ConflictFeed feed;
    private final Codec<V> codec;
    private final Function<Conflict, Optional<V>> function;
    private final MergeBackoffSchedule schedule =
            new MergeBackoffSchedule(() -> ThreadLocalRandom.current().nextDouble(0.5, 1.5));

    /** Each task waits for one call in flight and handles its response. */
    private final Deque<Runnable> inFlight = new ArrayDeque<>();

    private AutoMergeResolver(
            ConflictCalls calls, KeyRange range, Codec<V> codec, Function<Conflict, Optional<V>> function) {
        this.calls = calls;
        this.codec = Objects.requireNonNull(codec, "codec");
        this.function = Objects.requireNonNull(function, "merge");
        this.feed = new ConflictFeed(calls, range);
    }

    public static <V> Registration start(
            ConflictCalls calls, KeyRange range, Codec<V> codec, Function<Conflict, Optional<V>> function) {
        AutoMergeResolver<V> resolver = new AutoMergeResolver<>(calls, range, codec, function);
        return resolver.feed.repeat(resolver::step);
    }

    private void step() {
        long idleNanos = schedule.idleNanos(ConflictFeed.MAX_WAIT.toNanos(), System.nanoTime());
        for (Conflict conflict : feed.next(Duration.ofNanos(idleNanos))) {
            if (schedule.admit(conflict.keyBytes(), System.nanoTime())) {
                merge(conflict);
                finishCalls(MAX_CALLS - 1);
            }
        }
        finishCalls(0);
        for (ByteString key : schedule.takeDue(MAX_CALLS, System.nanoTime())) {
            whenAnswered(key, calls.find(key), found -> found.ifPresent(this::merge));
        }
        finishCalls(0);
        if (schedule.takeRewind(System.nanoTime())) {
            feed.rewind();
        }
    }

    private void merge(Conflict conflict) {
        if (!feed.isOpen()) {
            return;
        }
        ByteString key = conflict.keyBytes();
        ByteString value;
        try {
            value = Objects.requireNonNull(
                            function.apply(conflict),
                            "the merge function returned null: return Optional.empty() to delete the key")
                    .map(merged -> ValueEncoder.encode(codec, key, merged))
                    .orElse(null);
        } catch (Throwable ofTheUser) { // Kotlin's functions throw checked exceptions too.
            failed(key, ofTheUser, true);
            return;
        }
        whenAnswered(key, calls.resolve(conflict, value), succeeded -> {
            if (succeeded) {
                schedule.closed(key, System.nanoTime());
            } else {
                schedule.failed(key, false, System.nanoTime());
            }
        });
    }

    private <A> void whenAnswered(ByteString key, CompletableFuture<A> call, Consumer<A> then) {
        inFlight.add(() -> {
            try {
                then.accept(call.join());
            } catch (CompletionException failure) {
                Throwable cause = Futures.cause(failure);
                failed(key, cause, feed.needsReport(cause));
            }
        });
    }

    private void finishCalls(int maxLeft) {
        while (inFlight.size() > maxLeft) {
            inFlight.remove().run();
        }
    }

    private void failed(ByteString key, Throwable cause, boolean mistake) {
        if (schedule.failed(key, mistake, System.nanoTime())) {
            String stored = calls.backend().prefix().addTo(key).toStringUtf8();
            WatchEventDispatcher.report(new IllegalStateException(
                    "merging the conflict of " + stored + " has failed, and will be retried: " + cause, cause));
        }
    }
}
