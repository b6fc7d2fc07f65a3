package io.lockstep.node.worst;

import static io.lockstep.node.worst.Commands.command;
import static io.lockstep.node.worst.Commands.puts;
import static io.lockstep.node.worst.Sizes.LEASES;
import static io.lockstep.node.worst.Sizes.REQUEST_BYTES;
import static io.lockstep.node.worst.Sizes.scaled;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.TxnRequest;
import io.lockstep.api.WatchCreateRequest;
import io.lockstep.api.WatchResponse;
import io.lockstep.node.KvNode;
import io.lockstep.node.archive.plan.RestoreTarget;
import io.lockstep.node.archive.read.ArchiveReader;
import io.lockstep.node.archive.read.ReplayedState;
import io.lockstep.node.archive.store.EncryptingStore;
import io.lockstep.node.config.NodeLimits;
import io.lockstep.node.datadir.backup.ReadProgressListener;
import io.lockstep.node.serve.watch.SharedEvents;
import io.lockstep.node.serve.watch.WatchHub;
import io.lockstep.node.serve.watch.WatchLimits;
import io.lockstep.node.serve.watch.WatchResponseSink;
import io.lockstep.node.state.mvcc.ChangeChunk;
import io.lockstep.proto.log.Command;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The worst inputs of the background jobs. */
final class JobInputs {
    /** A little more than a watch counts for a deletion, besides its key and value. */
    private static final int EVENT_OVERHEAD_BYTES = 184;

    private JobInputs() {}

    static void hashSnapshotAndBackup(SmallestMember member, Shape shape) throws Throwable {
        int count = Math.min(shape.beyondHeap(), scaled(1_000_000));
        member.fill(shape, count);
        member.measure("comparison of members, " + count + " keys", () -> member.read(view -> view.hashKv(0)));
        snapshot(member);
        assertThat(member.keys()).isEqualTo(count);
        member.measure("backup", member::backUp);
        member.measure(
                "restore",
                () -> assertThat(member.restore("node", "http://127.0.0.1:2380").getKeys())
                        .isEqualTo(count));
    }

    static void snapshot(SmallestMember member) throws Throwable {
        Path snapshot = member.directory.resolve("snapshot");
        member.measure("snapshot and its install", () -> {
            member.state().checkpoint(snapshot);
            member.state().install(snapshot);
        });
    }

    static void compactAndDefragment(SmallestMember member) throws Throwable {
        member.prepare(command("put { key: 'a' }"));
        long revision = member.state().revision();
        member.accepts("of that deletion", command("compaction { revision: %d }", revision));
        member.measure("removal of its history, after a restart", member::runBackground);
        assertThat(member.state().compacted(revision)).isCompleted();
        member.measure(
                "defragmentation",
                () -> assertThat(member.state().compactFiles()).isTrue());
    }

    /** A watcher of the whole newest revision is cancelled. One of nearly as many keys as it may get gets them all. */
    static void watchNewestRevision(SmallestMember member, Shape shape) throws Throwable {
        WatchLimits real = WatchLimits.of(NodeLimits.DEFAULT.maxRequestBytes(), Duration.ofHours(1));
        int revisionBytes = scaled(real.history().revisionBytes());
        WatchLimits limits = new WatchLimits(
                real.maxQueuedBytes(),
                real.maxUnsentBytes(),
                new ChangeChunk.Limit(real.history().changes(), real.history().bytes(), revisionBytes),
                real.maxRecentChanges(),
                real.maxRecentBytes(),
                real.messageBytes(),
                real.fragmentBytes(),
                real.progressInterval());
        int most = revisionBytes / (2 * shape.keyBytes + shape.valueBytes + EVENT_OVERHEAD_BYTES);
        long revision = member.state().revision();
        try (WatchHub hub = new WatchHub(limits, member.state()::acquireView)) {
            member.measure("watchers catch up on all keys and on " + most + ", prev_kv", () -> {
                assertThat(eventsBelow(ByteString.copyFromUtf8("l"), revision, hub))
                        .isEqualTo(CountingSink.CANCELLED);
                assertThat(eventsBelow(shape.key(most), revision, hub)).isEqualTo(most);
            });
        }
    }

    private static int eventsBelow(ByteString end, long revision, WatchHub hub) {
        CountingSink sink = new CountingSink();
        hub.open(sink)
                .create(WatchCreateRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8("k"))
                        .setRangeEnd(end)
                        .setStartRevision(revision)
                        .setPrevKv(true)
                        .build());
        return sink.events.join();
    }

    private static final class CountingSink implements WatchResponseSink {
        static final int CANCELLED = -1;

        final CompletableFuture<Integer> events = new CompletableFuture<>();

        @Override
        public boolean isReady() {
            return true;
        }

        @Override
        public void send(WatchResponse.Builder response, long revision) {
            if (response.getCanceled()) {
                events.complete(CANCELLED);
            }
        }

        @Override
        public void send(WatchResponse.Builder response, long revision, SharedEvents shared) {
            int count = shared.messages().size();
            shared.encoded();
            events.complete(count);
        }

        @Override
        public void fail(Throwable failure) {
            events.completeExceptionally(failure);
        }
    }

    /** All leases are overdue at once. They expire at a limited rate, so the step ends after the first few hundred. */
    static void expiry(SmallestMember member) throws Throwable {
        int count = LEASES;
        LeaseInputs.grant(member, count, 1);
        member.fill(Shape.TINY, count, i -> i + 1);
        member.measure("start with " + count + " leases, which expire", () -> {
            KvNode node = member.startNode();
            SmallestMember.eventually().until(() -> SmallestMember.keys(node) < count - scaled(4_000));
        });
    }

    static void archive(SmallestMember member, Shape shape) throws Throwable {
        Path folder = Files.createDirectory(member.directory.resolve("archive"));
        KvNode node = member.startNode("--archive=" + folder, "--archive-interval=1s");
        awaitArchived(folder);
        int count = Math.min(shape.beyondHeap(), scaled(500_000));
        int each = Math.min(5_000, shape.countIn(REQUEST_BYTES));
        member.measure("archives " + count + " puts", () -> {
            for (int from = 0; from < count; from += each) {
                ByteString puts = puts(from, Math.min(count, from + each), shape::put)
                        .build()
                        .toByteString();
                TxnRequest txn = Command.parseFrom(puts).getTxn();
                SmallestMember.eventually()
                        .until(() ->
                                KVGrpc.newBlockingStub(node.channel()).txn(txn).getSucceeded());
            }
            awaitArchived(folder);
        });
        node.close();
        member.measure("restores them", () -> {
            try (ArchiveReader archive = open(folder);
                    ReplayedState restored =
                            archive.restore(RestoreTarget.LATEST, "", member.directory, ReadProgressListener.NONE)) {
                assertThat(restored.page(shape.key(count - 1), shape.key(count)))
                        .hasSize(1);
            }
        });
    }

    private static void awaitArchived(Path folder) {
        long millis = System.currentTimeMillis();
        SmallestMember.eventually()
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> {
                    try (ArchiveReader archive = open(folder)) {
                        return archive.planner().restorableRanges().stream()
                                .anyMatch(range -> range.endMillis() > millis);
                    }
                });
    }

    private static ArchiveReader open(Path folder) throws IOException {
        return ArchiveReader.in(EncryptingStore.open(folder.toString(), Optional.empty(), false));
    }
}
