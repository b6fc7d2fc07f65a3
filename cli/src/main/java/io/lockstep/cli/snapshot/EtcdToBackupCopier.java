package io.lockstep.cli.snapshot;

import io.grpc.Status;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.ResponseHeader;
import io.lockstep.api.WatchCreateRequest;
import io.lockstep.api.WatchResponse;
import io.lockstep.api.mvcc.Event;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.cli.command.Console;
import io.lockstep.cli.command.InterruptibleWait;
import io.lockstep.cli.command.OutputFile;
import io.lockstep.cli.command.ProgressIndicator;
import io.lockstep.cli.scan.LeaseLookup;
import io.lockstep.cli.scan.PagedKeyReader;
import io.lockstep.client.ClientException;
import io.lockstep.client.KvClient;
import io.lockstep.client.Watch;
import io.lockstep.client.WatchListener;
import io.lockstep.node.datadir.restore.BackupBuilder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Copies the keys of any etcd v3 server at one revision into a backup, using only read permission. It is separate from
 * {@link SnapshotFromEtcdCommand} because it needs the server's classes, and the shell loads that command without them.
 */
final class EtcdToBackupCopier {
    /** The number of attempts, since a busy store may compact the revision during the copy. */
    private static final int TRIES = 3;

    /** How long to wait for the newest revision's changes. There are none if a restore has skipped revisions. */
    private static final long CHANGES_TIMEOUT_SECONDS = 10;

    private final KvClient client;
    private final BackupBuilder.Origin origin;
    /** Whether any of the keys was last written at the copied revision. */
    private boolean hasNewestKey;

    private EtcdToBackupCopier(KvClient client, BackupBuilder.Origin origin) {
        this.client = client;
        this.origin = origin;
    }

    /**
     * Copies all keys at the newest revision.
     *
     * @param folder a folder with enough space for all keys
     * @return a summary for the user
     */
    static String save(KvClient client, OutputFile target, Path folder, Console console) throws IOException {
        for (int left = TRIES - 1; ; left--) {
            EtcdToBackupCopier copy = at(client);
            long revision = copy.origin.revision();
            try (ProgressIndicator progress = ProgressIndicator.of(console, "copying");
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
                console.note("the store compacted revision " + revision + " meanwhile: restarting the copy");
            }
        }
    }

    /** Starts an import at the store's newest revision. */
    private static EtcdToBackupCopier at(KvClient client) {
        ResponseHeader now = InterruptibleWait.await(client.raw()
                        .range(RangeRequest.newBuilder()
                                .setKey(PagedKeyReader.ZERO)
                                .setLimit(1)
                                .build()))
                .getHeader();
        return new EtcdToBackupCopier(
                client, new BackupBuilder.Origin(now.getClusterId(), now.getMemberId(), now.getRevision()));
    }

    /** Copies keys, changes and leases, and returns the number of keys. */
    private long into(BackupBuilder backup, ProgressIndicator progress) {
        CompletableFuture<List<Event>> changes = new CompletableFuture<>();
        WatchCreateRequest everything = WatchCreateRequest.newBuilder()
                .setKey(PagedKeyReader.ZERO)
                .setRangeEnd(PagedKeyReader.ZERO)
                .setStartRevision(origin.revision())
                .build();
        try (Watch watch = client.raw().watch(everything, new Changes(origin.revision(), changes))) {
            changes.whenComplete((events, failure) -> watch.close());
            long keys = keys(backup, progress);
            changes.completeOnTimeout(List.of(), CHANGES_TIMEOUT_SECONDS, TimeUnit.SECONDS);
            List<Event> events = InterruptibleWait.await(changes);
            if (events.isEmpty()) {
                requireNoChanges();
            }
            backup.changed(events);
            leases(backup);
            return keys;
        }
    }

    /**
     * Fails if the copied revision must have had changes, although the watch delivered none. A revision has no changes
     * only if it wrote no key and deleted none.
     */
    private void requireNoChanges() {
        long keys = count(origin.revision()); // refused if the store has compacted the revision
        if (hasNewestKey || (origin.revision() > 1 && countBefore().orElse(keys) != keys)) {
            throw new IllegalArgumentException("the store has not sent the changes of revision " + origin.revision()
                    + " within " + CHANGES_TIMEOUT_SECONDS + " s: try again");
        }
    }

    /** Counts the keys at the previous revision. Returns empty if that revision is compacted. */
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
        return InterruptibleWait.await(client.raw()
                        .range(RangeRequest.newBuilder()
                                .setKey(PagedKeyReader.ZERO)
                                .setRangeEnd(PagedKeyReader.ZERO)
                                .setRevision(revision)
                                .setCountOnly(true)
                                .build()))
                .getCount();
    }

    private long keys(BackupBuilder backup, ProgressIndicator progress) {
        PagedKeyReader reader = new PagedKeyReader(client, origin.revision());
        long keys = 0;
        for (List<KeyValue> page = reader.next(); !page.isEmpty(); page = reader.next()) {
            backup.put(page);
            keys += page.size();
            progress.count(keys, 0, "keys");
            hasNewestKey |= page.stream().anyMatch(key -> key.getModRevision() == origin.revision());
        }
        return keys;
    }

    private void leases(BackupBuilder backup) {
        // A lease that has ended meanwhile has no TTL. It gets the shortest one, and expires soon after the restore.
        LeaseLookup.of(client, List.copyOf(backup.leases()))
                .forEach((id, lease) -> backup.grant(id, lease.getGrantedTTL()));
    }

    /** Collects the changes of the first watched revision, which arrive in one response. */
    private record Changes(long revision, CompletableFuture<List<Event>> changes) implements WatchListener {
        @Override
        public void onAnswer(WatchResponse response) {
            if (response.getEventsCount() > 0) {
                changes.complete(response.getEventsList().stream()
                        .filter(event -> event.getKv().getModRevision() == revision)
                        .toList());
            }
        }

        @Override
        public void onCompacted(WatchResponse response) {
            changes.complete(List.of()); // the next read fails and reports the compaction
        }

        @Override
        public void onRefused(String reason) {
            changes.completeExceptionally(new IllegalArgumentException("its changes can't be watched: " + reason));
        }
    }
}
