package io.lockstep.node.site;

import com.google.protobuf.ByteString;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.RequestOp;
import io.lockstep.api.ResponseOp;
import io.lockstep.api.TxnRequest;
import io.lockstep.api.TxnResponse;
import io.lockstep.api.mvcc.Event;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.node.apply.CommandResult;
import io.lockstep.node.error.KvException;
import io.lockstep.proto.log.Command;
import io.lockstep.proto.log.Place;
import io.lockstep.proto.log.PlacedChanges;
import io.lockstep.proto.log.PlacedKeys;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Fetches keys of the source at one revision and stores them here piece by piece, while further requests are in flight.
 * Adjacent keys are read as one range, and a request holds many ranges, so both full and sparse copies need few
 * requests. Only the copying thread calls this class; it blocks while too many requests are in flight.
 */
final class KeyTransfer {
    private static final int MAX_IN_FLIGHT = 4;
    private static final int PIECE_BYTES = 1 << 20;
    /** By default, etcd allows 128 operations in a transaction. */
    private static final int MAX_RANGES = 100;

    private static final int MAX_KEYS = 2_000;
    private static final int FIRST_KEYS = 100;

    /** The maximum number of times that a piece is proposed while this site is too busy to accept it. */
    private static final int MAX_TRIES = 600;

    private static final Executor AFTER_A_PAUSE = CompletableFuture.delayedExecutor(100, TimeUnit.MILLISECONDS);

    private final Link link;
    private final Deque<CompletableFuture<?>> inFlight = new ArrayDeque<>();

    /** The ranges collected for the next request. */
    private final List<RangeRequest.Builder> ranges = new ArrayList<>();

    private int wanted;
    /** Whether the source's previous key ends the last range, so that the next key can extend that range. */
    private boolean adjacent;

    private PlacedKeys.Builder absent = PlacedKeys.newBuilder();
    private int absentBytes;

    private long revision;
    /**
     * The number of pieces before the next one. Guarded by this: both event loops and the copying thread propose
     * pieces.
     */
    private long pieces;

    /** Completes when the newest piece is applied. Guarded by this. */
    private CompletableFuture<?> last = CompletableFuture.completedFuture(null);

    /**
     * The number of keys per request, adjusted so that an answer has about {@link #PIECE_BYTES}. Event loops and the
     * copying thread write it; the copying thread reads it.
     */
    private volatile int keysAtOnce = FIRST_KEYS;

    KeyTransfer(Link link) {
        this.link = link;
    }

    void begin(long copied) {
        abandon();
        synchronized (this) {
            revision = copied;
            pieces = link.here().site().getCopiedPieces();
            last = CompletableFuture.completedFuture(null);
        }
    }

    /** Adds a key to the next request. Keys must be added in ascending order. */
    void fetch(ByteString key) throws InterruptedException {
        if (!adjacent || ranges.isEmpty()) {
            if (ranges.size() == MAX_RANGES) {
                send();
            }
            ranges.add(RangeRequest.newBuilder().setKey(key).setRevision(revision));
        }
        ranges.get(ranges.size() - 1).setRangeEnd(OwnKeys.after(key));
        adjacent = true;
        wanted++;
        if (wanted >= keysAtOnce) {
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

    /** Returns once everything is applied. */
    void finish() throws InterruptedException {
        send();
        sendAbsent();
        while (!inFlight.isEmpty()) {
            Waiting.on(inFlight.remove());
        }
    }

    /** Reduces the number of keys per request. Returns false if it was already 1. */
    boolean shrink() {
        boolean possible = keysAtOnce > 1;
        keysAtOnce = Math.max(1, keysAtOnce / 8);
        return possible;
    }

    /** Discards unsent work and waits for the pieces in flight, ignoring their failures. */
    void abandon() {
        ranges.clear();
        wanted = 0;
        absent = PlacedKeys.newBuilder();
        absentBytes = 0;
        inFlight.forEach(piece -> piece.handle((done, failure) -> null).join());
        inFlight.clear();
    }

    private void send() throws InterruptedException {
        if (ranges.isEmpty()) {
            return;
        }
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        ranges.forEach(range -> txn.addSuccess(RequestOp.newBuilder().setRequestRange(range)));
        ranges.clear();
        wanted = 0;
        add(link.source()
                .call(KVGrpc.getTxnMethod(), txn.build(), Waiting.TIMEOUT)
                .thenCompose(this::place));
    }

    private void sendAbsent() throws InterruptedException {
        if (absent.getAbsentCount() > 0) {
            PlacedKeys piece = absent.build();
            absent = PlacedKeys.newBuilder();
            absentBytes = 0;
            add(propose(piece));
        }
    }

    private void add(CompletableFuture<?> piece) throws InterruptedException {
        inFlight.add(piece);
        if (inFlight.size() > MAX_IN_FLIGHT) {
            Waiting.on(inFlight.remove());
        }
    }

    private CompletableFuture<?> place(TxnResponse answer) {
        List<CompletableFuture<?>> placed = new ArrayList<>();
        List<KeyValue> piece = new ArrayList<>();
        long bytes = 0;
        int keys = 0;
        for (ResponseOp range : answer.getResponsesList()) {
            for (KeyValue key : range.getResponseRange().getKvsList()) {
                piece.add(key);
                bytes += key.getSerializedSize();
                keys++;
                if (bytes > PIECE_BYTES) {
                    placed.add(place(piece));
                    piece = new ArrayList<>();
                    bytes = 0;
                }
            }
        }
        if (!piece.isEmpty()) {
            placed.add(place(piece));
        }
        long bytesEach = Math.max(1, answer.getSerializedSize() / Math.max(1, keys));
        keysAtOnce = (int) Math.max(1, Math.min(MAX_KEYS, PIECE_BYTES / bytesEach));
        return CompletableFuture.allOf(placed.toArray(CompletableFuture[]::new));
    }

    private CompletableFuture<?> place(List<KeyValue> keys) {
        Set<Long> leases = keys.stream()
                .map(KeyValue::getLease)
                .filter(lease -> lease != 0)
                .collect(Collectors.toSet());
        return link.leases()
                .of(leases)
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
        Command.Builder command = link.command(piece.setCopiedRevision(revision).setPreviousPieces(pieces++));
        last = last.thenCompose(before -> propose(command, MAX_TRIES));
        return last;
    }

    private CompletableFuture<CommandResult> propose(Command.Builder command, int tries) {
        return link.propose(command)
                .exceptionallyCompose(failure -> Link.isTooBusy(failure) && tries > 1
                        ? CompletableFuture.supplyAsync(() -> propose(command, tries - 1), AFTER_A_PAUSE)
                                .thenCompose(Function.identity())
                        : CompletableFuture.failedFuture(KvException.causeOf(failure)));
    }

    /** Proposes the last piece, which makes the whole copy visible to readers, and waits until it is applied. */
    void complete(List<Event> changes) throws InterruptedException {
        Waiting.on(propose(
                Place.newBuilder().setComplete(PlacedChanges.newBuilder().addAllEvents(changes))));
    }
}
