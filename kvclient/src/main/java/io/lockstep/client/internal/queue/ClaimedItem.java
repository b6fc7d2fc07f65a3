package io.lockstep.client.internal.queue;

import com.google.protobuf.ByteString;
import io.lockstep.api.TxnResponse;
import io.lockstep.client.Op;
import io.lockstep.client.Txn;
import io.lockstep.client.WorkQueue;
import io.lockstep.client.internal.call.SingleKeyResults;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** An item that a consumer has claimed, and what the consumer has done with it so far. Thread safe. */
public final class ClaimedItem {
    private static final Pattern FAILURE = Pattern.compile("attempt (\\d{1,9}): (.*)", Pattern.DOTALL);

    private final ItemClaim itemClaim;
    private final ByteString value;
    private final int attempt;
    private final ByteString failure;

    /**
     * Whether the item is finished. The handler's threads write this field and the next two, and the worker's thread
     * reads them.
     */
    private volatile boolean finished;

    private volatile @Nullable String unfinished;
    private volatile boolean released;

    private ClaimedItem(ItemClaim itemClaim, ByteString value, long attempt, ByteString failure) {
        this.itemClaim = itemClaim;
        this.value = value;
        this.attempt = (int) Math.min(attempt, Integer.MAX_VALUE);
        this.failure = failure;
    }

    /** Returns an item that nobody has claimed before. */
    static ClaimedItem ofNew(ItemClaim itemClaim, ByteString value) {
        return new ClaimedItem(itemClaim, value, 1, ByteString.EMPTY);
    }

    /** Returns the read whose response {@link #of} needs. */
    static Txn readTxn(ItemClaim itemClaim) {
        QueueKeyLayout keys = itemClaim.keys();
        return Txn.when(itemClaim.isHeld())
                .then(
                        Op.get(keys.item(itemClaim.id())),
                        Op.get(keys.about(itemClaim.id(), QueueKeyLayout.About.CLAIMS)),
                        Op.get(keys.about(itemClaim.id(), QueueKeyLayout.About.REFUNDS)),
                        Op.get(keys.about(itemClaim.id(), QueueKeyLayout.About.FAILURE)));
    }

    /** Returns the item in the response, or empty if the claim or the item is gone. */
    static Optional<ClaimedItem> of(ItemClaim itemClaim, TxnResponse response) {
        if (!response.getSucceeded() || SingleKeyResults.key(response, 0).getModRevision() == 0) {
            return Optional.empty();
        }
        return Optional.of(new ClaimedItem(
                itemClaim,
                SingleKeyResults.key(response, 0).getValue(),
                SingleKeyResults.key(response, 1).getVersion()
                        - SingleKeyResults.key(response, 2).getVersion(),
                SingleKeyResults.key(response, 3).getValue()));
    }

    static ByteString encode(WorkQueue.Failure failure) {
        return ByteString.copyFromUtf8("attempt " + failure.attempts() + ": " + failure.error());
    }

    public ItemClaim itemClaim() {
        return itemClaim;
    }

    /** Returns the stored key that holds the item's value. */
    public ByteString key() {
        return itemClaim.keys().item(itemClaim.id());
    }

    public ByteString value() {
        return value;
    }

    public int attempt() {
        return attempt;
    }

    public Optional<WorkQueue.Failure> failure() {
        Matcher stored = FAILURE.matcher(failure.toStringUtf8());
        return stored.matches()
                ? Optional.of(new WorkQueue.Failure(Integer.parseInt(stored.group(1)), stored.group(2)))
                : Optional.empty();
    }

    /** Records that the consumer's own transaction has removed the item. */
    public void noteFinished() {
        finished = true;
    }

    /** Records why the consumer's own transaction may have left the item in the queue. */
    public void noteUnfinished(String why) {
        unfinished = why;
    }

    public CompletableFuture<TxnResponse> release(Duration delay) {
        released = true;
        return itemClaim.postpone(delay);
    }

    boolean isFinished() {
        return finished;
    }

    Optional<String> unfinished() {
        return Optional.ofNullable(unfinished);
    }

    boolean isReleased() {
        return released;
    }
}
