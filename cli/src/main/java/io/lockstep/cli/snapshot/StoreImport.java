package io.lockstep.cli.snapshot;

import io.grpc.Status;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.ResponseHeader;
import io.lockstep.api.WatchCreateRequest;
import io.lockstep.api.WatchResponse;
import io.lockstep.api.mvcc.Event;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.cli.command.Console;
import io.lockstep.cli.command.OutputFile;
import io.lockstep.cli.command.Progress;
import io.lockstep.cli.command.Waiting;
import io.lockstep.cli.scan.KeyPages;
import io.lockstep.cli.scan.LeaseLookup;
import io.lockstep.client.ClientException;
import io.lockstep.client.KvClient;
import io.lockstep.client.Watch;
import io.lockstep.client.WatchListener;
import io.lockstep.node.restore.BackupBuilder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Copies what a store with etcd's API has at one revision into a backup, by calls that any user with permission to read may
 * make. Uses the server's classes, which {@link SnapshotImportCommand} must not name: the shell lists that command without them.
 */
final class StoreImport {
    /** A busy store may compact the revision while it is being copied. */
    private static final int TRIES = 3;

    /** A store whose revisions were skipped, by a restore for instance, may have no change at the newest one. */
    private static final long CHANGES_PATIENCE_SECONDS = 10;

    private final KvClient client;
    private final BackupBuilder.Origin origin;
    /** Whether the copied revision itself wrote one of the keys. */
    private boolean hasNewestKey;

    private StoreImport(KvClient client, BackupBuilder.Origin origin) {
        this.client = client;
        this.origin = origin;
    }

    /**
     * Copies all keys at the newest revision.
     *
     * @param folder has room for all of them while they are copied
     * @return what was done, for a person
     */
    static String save(KvClient client, OutputFile target, Path folder, Console console) throws IOException {
        for (int left = TRIES - 1; ; left--) {
            StoreImport copy = at(client);
            long revision = copy.origin.revision();
            try (Progress progress = Progress.of(console, "copying");
                    BackupBuilder backup = BackupBuilder.begin(folder, copy.origin)) {
                long keys = copy.into(backup, progress);
                progress.step("saving the backup");
                target.write(out -> backup.writeTo(progress.counting(out)));
                return "imported " + keys + " keys at revision " + revision;
            } catch (ClientException failed) {
                if (failed.code() != Status.Code.OUT_OF_RANGE) {
                    throw failed;
                }
                if (left == 0) {
                    throw new IOException("the store compacted its history " + TRIES
                            + " times while it was being copied: pause its automatic compaction, then try again");
                }
                console.note("the store compacted revision " + revision + " meanwhile: copying starts again");
            }
        }
    }

    /** At the newest revision. */
    private static StoreImport at(KvClient client) {
        ResponseHeader now = Waiting.on(client.raw()
                        .range(RangeRequest.newBuilder()
                                .setKey(KeyPages.ZERO)
                                .setLimit(1)
                                .build()))
                .getHeader();
        return new StoreImport(
                client, new BackupBuilder.Origin(now.getClusterId(), now.getMemberId(), now.getRevision()));
    }

    /** @return how many keys there are */
    private long into(BackupBuilder backup, Progress progress) {
        CompletableFuture<List<Event>> changes = new CompletableFuture<>();
        WatchCreateRequest everything = WatchCreateRequest.newBuilder()
                .setKey(KeyPages.ZERO)
                .setRangeEnd(KeyPages.ZERO)
                .setStartRevision(origin.revision())
                .build();
        try (Watch watch = client.raw().watch(everything, new Changes(origin.revision(), changes))) {
            changes.whenComplete((events, failure) -> watch.close());
            long keys = keys(backup, progress);
            changes.completeOnTimeout(List.of(), CHANGES_PATIENCE_SECONDS, TimeUnit.SECONDS);
            List<Event> events = Waiting.on(changes);
            if (events.isEmpty()) {
                requireNoChanges();
            }
            backup.changed(events);
            leases(backup);
            return keys;
        }
    }

    /** A silent watch proves nothing. The revision has no changes if it wrote no key and deleted none. */
    private void requireNoChanges() {
        long keys = count(origin.revision()); // refused if the store has compacted the revision
        if (hasNewestKey || (origin.revision() > 1 && countBefore().orElse(keys) != keys)) {
            throw new IllegalArgumentException("the store has not sent the changes of revision " + origin.revision()
                    + " within " + CHANGES_PATIENCE_SECONDS + " s: try again");
        }
    }

    /** Empty if the previous revision is compacted. */
    private OptionalLong countBefore() {
        try {
            return OptionalLong.of(count(origin.revision() - 1));
        } catch (ClientException failed) {
            if (failed.code() != Status.Code.OUT_OF_RANGE) {
                throw failed;
            }
            return OptionalLong.empty();
        }
    }

    private long count(long revision) {
        return Waiting.on(client.raw()
                        .range(RangeRequest.newBuilder()
                                .setKey(KeyPages.ZERO)
                                .setRangeEnd(KeyPages.ZERO)
                                .setRevision(revision)
                                .setCountOnly(true)
                                .build()))
                .getCount();
    }

    private long keys(BackupBuilder backup, Progress progress) {
        KeyPages pages = new KeyPages(client, origin.revision());
        long keys = 0;
        for (List<KeyValue> page = pages.next(); !page.isEmpty(); page = pages.next()) {
            backup.put(page);
            keys += page.size();
            progress.count(keys, 0, "keys");
            hasNewestKey |= page.stream().anyMatch(key -> key.getModRevision() == origin.revision());
        }
        return keys;
    }

    private void leases(BackupBuilder backup) {
        // One that has ended meanwhile has no TTL, gets the shortest, and ends here soon too.
        LeaseLookup.of(client, List.copyOf(backup.leases()))
                .forEach((id, lease) -> backup.grant(id, lease.getGrantedTTL()));
    }

    /** Waits for the changes of one revision, the first that is watched: they come in one answer. */
    private record Changes(long revision, CompletableFuture<List<Event>> changes) implements WatchListener {
        @Override
        public void onAnswer(WatchResponse answer) {
            if (answer.getEventsCount() > 0) {
                changes.complete(answer.getEventsList().stream()
                        .filter(event -> event.getKv().getModRevision() == revision)
                        .toList());
            }
        }

        @Override
        public void onCompacted(WatchResponse answer) {
            changes.complete(List.of()); // the next read is refused for that
        }

        @Override
        public void onRefused(String reason) {
            changes.completeExceptionally(new IllegalArgumentException("its changes can't be watched: " + reason));
        }
    }
}
