package io.lockstep.node.site.follow;

import com.google.protobuf.ByteString;
import io.lockstep.api.mvcc.Event;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.node.error.KvException;
import io.lockstep.node.site.follow.SourceKeyReader.Wanted;
import io.lockstep.node.state.apply.CommandResult;
import io.lockstep.node.state.apply.RevisionEvents;
import io.lockstep.proto.log.Command;
import io.lockstep.proto.log.Place;
import io.lockstep.proto.log.PlacedChanges;
import io.lockstep.proto.log.PlacedKeys;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Fetches keys of the source at one revision and stores them here piece by piece, while further requests are in flight.
 * Adjacent keys are read as one range, and a request holds many ranges, so both full and sparse copies need few
 * requests. Only the resync thread calls this class; it blocks while too many requests are in flight.
 */
final class ResyncKeyTransfer {
    private static final int MAX_IN_FLIGHT = 4;
    private static final int PIECE_BYTES = SourceKeyReader.TARGET_BYTES;
    /** By default, etcd allows 128 operations in a transaction. */
    private static final int MAX_RANGES = 100;

    private static final int MAX_KEYS = 2_000;
    private static final int FIRST_KEYS = 100;

    /** The maximum number of times that a piece is proposed while this site is too busy to accept it. */
    private static final int MAX_TRIES = 600;

    private static final Executor AFTER_A_PAUSE = CompletableFuture.delayedExecutor(100, TimeUnit.MILLISECONDS);

    private final ReplicationContext context;
    private final SourceKeyReader reader;

    /** Each future yields the keys that must be requested again, because their response was too large. */
    private final Deque<CompletableFuture<List<Wanted>>> inFlight = new ArrayDeque<>();

    /** The keys collected for the next request. */
    private final List<Wanted> wanted = new ArrayList<>();

    private int wantedRanges;
    private long wantedBytes;
    /** Whether the next key to fetch may extend the last range. False once a key has been skipped. */
    private boolean adjacent;

    private PlacedKeys.Builder absent = PlacedKeys.newBuilder();
    private int absentBytes;

    private long revision;
    /** The number of pieces proposed so far. Guarded by this: both event loops and the resync thread propose pieces. */
    private long pieces;

    /** Completes when the newest piece is applied. Guarded by this. */
    private CompletableFuture<?> last = CompletableFuture.completedFuture(null);

    /**
     * The number of keys per request, adjusted so that a response has about {@link #PIECE_BYTES}. Event loops and the
     * resync thread write it; the resync thread reads it.
     */
    private volatile int keysAtOnce = FIRST_KEYS;

    ResyncKeyTransfer(ReplicationContext context) {
        this.context = context;
        this.reader = new SourceKeyReader(context.source());
    }

    void begin(long copied) {
        abandon();
        context.leases().clear();
        synchronized (this) {
            revision = copied;
            pieces = context.local().site().getCopiedPieces();
            last = CompletableFuture.completedFuture(null);
        }
    }

    /** Adds a key to the next request. Keys must be added in ascending order. */
    void fetch(ByteString key) throws InterruptedException {
        if ((!adjacent && wantedRanges == MAX_RANGES) || wantedBytes + key.size() > PIECE_BYTES) {
            send();
        }
        if (!adjacent || wanted.isEmpty()) {
            wantedRanges++;
        }
        wanted.add(new Wanted(key, adjacent));
        wantedBytes += key.size();
        adjacent = true;
        if (wanted.size() >= keysAtOnce) {
            send();
        }
    }

    /** Skips the source's next key, which ends the current range. */
    void skip() {
        adjacent = false;
    }

    void delete(ByteString key) throws InterruptedException {
        absent.addAbsent(key);
        absentBytes += key.size();
        if (absentBytes > PIECE_BYTES || absent.getAbsentCount() == MAX_KEYS) {
            sendAbsent();
        }
    }

    /** Stores the last change of each key among the watched changes, and waits until all of them are applied. */
    void apply(List<Event> changes) throws InterruptedException {
        List<KeyValue> present = new ArrayList<>();
        for (Event change : RevisionEvents.lastOfEachKey(changes)) {
            if (change.getType() == Event.EventType.DELETE) {
                delete(change.getKv().getKey());
            } else {
                present.add(change.getKv());
            }
        }
        for (List<KeyValue> piece : inPieces(present)) {
            add(place(piece).thenApply(applied -> List.of()));
        }
        finish();
    }

    /** Sends the remaining requests, and waits until all pieces are applied. */
    void finish() throws InterruptedException {
        send();
        sendAbsent();
        while (!inFlight.isEmpty()) {
            await(inFlight.remove());
        }
    }

    /** Discards unsent work and waits for the pieces in flight, ignoring their failures. */
    void abandon() {
        clearWanted();
        absent = PlacedKeys.newBuilder();
        absentBytes = 0;
        inFlight.forEach(piece -> piece.handle((done, failure) -> null).join());
        inFlight.clear();
    }

    private void clearWanted() {
        wanted.clear();
        wantedRanges = 0;
        wantedBytes = 0;
    }

    private void send() throws InterruptedException {
        if (!wanted.isEmpty()) {
            List<Wanted> keys = List.copyOf(wanted);
            clearWanted();
            add(copy(keys));
        }
    }

    private CompletableFuture<List<Wanted>> copy(List<Wanted> keys) {
        return reader.fetch(keys, revision)
                .thenCompose(this::placeFetched)
                .thenApply(applied -> List.<Wanted>of())
                .exceptionallyCompose(failure -> SourceKeyReader.shouldShrink(failure, keys.size())
                        ? CompletableFuture.completedFuture(keys)
                        : CompletableFuture.failedFuture(KvException.causeOf(failure)));
    }

    /** Waits for a request. If its response was too large, this copies its keys in smaller parts, one at a time. */
    private void await(CompletableFuture<List<Wanted>> request) throws InterruptedException {
        List<Wanted> rest = BlockingWait.await(request);
        int most = Math.max(1, rest.size() / SourceKeyReader.SHRINK_FACTOR);
        for (int from = 0; from < rest.size(); ) {
            int to = Math.min(rest.size(), from + Math.min(most, keysAtOnce));
            await(copy(rest.subList(from, to)));
            from = to;
        }
    }

    private void sendAbsent() throws InterruptedException {
        if (absent.getAbsentCount() > 0) {
            PlacedKeys piece = absent.build();
            absent = PlacedKeys.newBuilder();
            absentBytes = 0;
            add(propose(piece).thenApply(applied -> List.of()));
        }
    }

    private void add(CompletableFuture<List<Wanted>> piece) throws InterruptedException {
        inFlight.add(piece);
        if (inFlight.size() > MAX_IN_FLIGHT) {
            await(inFlight.remove());
        }
    }

    private CompletableFuture<?> placeFetched(List<KeyValue> keys) {
        long bytes = keys.stream().mapToLong(KeyValue::getSerializedSize).sum();
        long bytesEach = Math.max(1, bytes / Math.max(1, keys.size()));
        keysAtOnce = (int) Math.max(1, Math.min(MAX_KEYS, PIECE_BYTES / bytesEach));
        return CompletableFuture.allOf(inPieces(keys).stream().map(this::place).toArray(CompletableFuture[]::new));
    }

    private static List<List<KeyValue>> inPieces(List<KeyValue> keys) {
        List<List<KeyValue>> pieces = new ArrayList<>();
        int first = 0;
        long bytes = 0;
        for (int end = 1; end <= keys.size(); end++) {
            bytes += keys.get(end - 1).getSerializedSize();
            if (bytes > PIECE_BYTES || end - first == MAX_KEYS || end == keys.size()) {
                pieces.add(keys.subList(first, end));
                first = end;
                bytes = 0;
            }
        }
        return pieces;
    }

    private CompletableFuture<?> place(List<KeyValue> keys) {
        return context.leases()
                .ofKeys(keys, context.local())
                .thenCompose(known -> propose(PlacedKeys.newBuilder()
                        .addAllPresent(keys)
                        .addAllLeases(known)
                        .build()));
    }

    private CompletableFuture<?> propose(PlacedKeys piece) {
        return propose(Place.newBuilder().setKeys(piece));
    }

    /** Proposes the piece once the previous one is applied, so that a refused piece can be retried in order. */
    private synchronized CompletableFuture<?> propose(Place.Builder piece) {
        Command.Builder command =
                context.command(piece.setCopiedRevision(revision).setPreviousPieces(pieces++));
        last = last.thenCompose(before -> propose(command, MAX_TRIES));
        return last;
    }

    private CompletableFuture<CommandResult> propose(Command.Builder command, int tries) {
        return context.propose(command)
                .exceptionallyCompose(failure -> ReplicationContext.isTooBusy(failure) && tries > 1
                        ? CompletableFuture.supplyAsync(() -> propose(command, tries - 1), AFTER_A_PAUSE)
                                .thenCompose(Function.identity())
                        : CompletableFuture.failedFuture(KvException.causeOf(failure)));
    }

    /** Proposes the last piece, which makes the whole copy visible to readers, and waits until it is applied. */
    void complete(List<Event> changes) throws InterruptedException {
        complete(PlacedChanges.newBuilder().addAllEvents(changes));
    }

    /**
     * Completes the copy of a revision whose events don't fit into a command. If it directly follows this site's
     * revision, watchers get the copied keys as its events. Otherwise a watcher that needs the events is cancelled, as
     * after a compaction.
     */
    void completeLargeRevision() throws InterruptedException {
        boolean isNext =
                revision == context.local().revision() + 1 && !context.record().getCopyFirst();
        complete(PlacedChanges.newBuilder().setAsPlaced(isNext).setUnknown(!isNext));
    }

    private void complete(PlacedChanges.Builder changes) throws InterruptedException {
        BlockingWait.await(propose(Place.newBuilder().setComplete(changes)));
    }
}
