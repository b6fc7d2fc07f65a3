package io.lockstep.jepsen.nemesis;

import com.google.protobuf.ByteString;
import io.lockstep.api.WatchCreateRequest;
import io.lockstep.api.WatchResponse;
import io.lockstep.api.mvcc.Event;
import io.lockstep.client.KvClient;
import io.lockstep.client.WatchListener;
import io.lockstep.harness.cluster.AdminClient;
import io.lockstep.jepsen.history.KeyVersion;
import io.lockstep.jepsen.history.Promotion;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;

/** Reads the changes that a promotion has lost from the old primary, with a watch, as {@code kv site lost} does. */
final class LostChangesReader implements WatchListener {
    /** As both the start and the end of a range, a zero byte means all keys. */
    private static final ByteString ALL_KEYS = ByteString.copyFrom(new byte[1]);

    private final long lastRevision;
    private final List<Promotion.Lost> received = new ArrayList<>();
    private final CompletableFuture<List<Promotion.Lost>> all = new CompletableFuture<>();

    private LostChangesReader(long lastRevision) {
        this.lastRevision = lastRevision;
    }

    /** Returns the changes from one revision to another, both included, with the previous values. */
    static List<Promotion.Lost> read(AdminClient admin, long from, long to) throws IOException {
        if (from > to) {
            return List.of();
        }
        WatchCreateRequest request = WatchCreateRequest.newBuilder()
                .setKey(ALL_KEYS)
                .setRangeEnd(ALL_KEYS)
                .setStartRevision(from)
                .setPrevKv(true)
                .build();
        LostChangesReader changes = new LostChangesReader(to);
        try (KvClient client = admin.connect()) {
            client.raw().watch(request, changes); // closing the client ends the watch
            return changes.all
                    .orTimeout(admin.timeout().toMillis(), TimeUnit.MILLISECONDS)
                    .join();
        } catch (CompletionException e) {
            throw new IOException("cannot read revisions " + from + " to " + to + ": " + e.getCause(), e);
        }
    }

    @Override
    public void onAnswer(WatchResponse response) {
        response.getEventsList().forEach(event -> received.add(lost(event)));
        if (!received.isEmpty() && received.get(received.size() - 1).revision() >= lastRevision) {
            all.complete(List.copyOf(received));
        }
    }

    private static Promotion.Lost lost(Event event) {
        return new Promotion.Lost(
                event.getKv().getModRevision(),
                event.getKv().getKey().toStringUtf8(),
                event.getType() == Event.EventType.DELETE ? null : KeyVersion.of(event.getKv()),
                event.hasPrevKv() ? KeyVersion.of(event.getPrevKv()) : null);
    }

    @Override
    public void onCompacted(WatchResponse response) {
        onRefused("compacted up to revision " + response.getCompactRevision());
    }

    @Override
    public void onRefused(String reason) {
        all.completeExceptionally(new IllegalStateException(reason));
    }
}
