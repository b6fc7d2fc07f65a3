package io.lockstep.node.serve.watch;

import static io.lockstep.fixtures.Requests.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.lockstep.api.WatchCreateRequest;
import io.lockstep.api.WatchResponse;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.node.state.apply.AppliedChanges;
import io.lockstep.node.state.mvcc.ChangeChunk;
import io.lockstep.node.state.mvcc.KeyChange;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

/** Tests the rules of etcd's watches one by one. */
class WatchCoreTest {
    private static final WatchLimits LIMITS = new WatchLimits(
            1 << 20,
            1 << 20,
            new ChangeChunk.Limit(100, 1 << 20, 1 << 20),
            100,
            1 << 20,
            1000,
            2000,
            Duration.ofSeconds(10));
    private static final WatchHub HUB = new WatchHub(LIMITS, () -> {
        throw new IllegalStateException("not asked here");
    });

    private final History history = new History();
    private final WatchCore core = new WatchCore(LIMITS, history::revision, bound -> bound - 1);
    private final RecordingSink sink = new RecordingSink();
    private final WatchStream stream = new WatchStream(HUB, sink);

    @AfterAll
    static void close() {
        HUB.close();
    }

    @Test
    void ids_areCountedGivenOrRefused() {
        core.create(stream, watch("a").build());
        core.create(stream, watch("a").setWatchId(1).build());
        core.create(stream, watch("a").build());
        core.create(stream, watch("a").setWatchId(2).build());
        core.create(stream, watch("a").setWatchId(-3).build());

        assertThat(sink.responses)
                .extracting(response -> response.response().getWatchId())
                .containsExactly(0L, 1L, 2L, -1L, -3L);
        assertThat(sink.responses.get(3).response())
                .isEqualTo(WatchResponse.newBuilder()
                        .setWatchId(-1)
                        .setCreated(true)
                        .setCanceled(true)
                        .setCancelReason("mvcc: duplicate watch ID provided on the WatchStream")
                        .build());
    }

    @Test
    void streamWithoutMemoryForAResponse_failsAloneAndTheOthersHearAll() {
        AtomicInteger failures = new AtomicInteger();
        WatchStream full = new WatchStream(HUB, new WatchResponseSink() {
            @Override
            public boolean isReady() {
                return true;
            }

            @Override
            public void send(WatchResponse.Builder response, long revision) {
                if (response.getEventsCount() > 0) {
                    throw new OutOfMemoryError("as many others read nothing");
                }
            }

            @Override
            public void fail(Throwable failure) {
                failures.incrementAndGet();
            }
        });
        core.create(full, watch("a").build());
        core.create(stream, watch("a").build());
        core.changes(history.batch(List.of(List.of("a"))));

        assertThat(failures).hasValue(1);
        assertThat(sink.of(0)).containsExactly("2+a");
    }

    @Test
    void rangeWithoutKeysAndNegativeRevision_areRefusedAsEtcdDoes() {
        core.create(stream, watch("b").setRangeEnd(bytes("a")).build());
        assertThat(sink.last().getCancelReason()).isEqualTo("mvcc: watcher range is empty");
        assertThat(sink.last().getWatchId()).isEqualTo(-1);

        core.create(stream, watch("b").setStartRevision(-1).build());
        assertThat(sink.last().getCancelReason()).isEqualTo("etcdserver: mvcc: required revision has been compacted");
        assertThat(sink.last().getCompactRevision()).isZero();
        assertThat(core.watchers()).isZero();
    }

    /** etcd #20221: a watch from a future revision got older events and notifications. */
    @Test
    void futureRevision_isSilentUntilThen() {
        core.create(
                stream, watch("a").setStartRevision(4).setProgressNotify(true).build());
        happen("a");
        happen("a");
        core.progress(stream, 0);
        core.tick(1);
        core.tick(TimeUnit.SECONDS.toNanos(20));
        assertThat(sink.responses).hasSize(1);

        happen("a");
        assertThat(sink.of(0)).containsExactly("4+a");
        core.progress(stream, 0);
        assertThat(sink.last().getWatchId()).isEqualTo(-1);
    }

    @Test
    void progress_withoutWatchersOrWithAnUnsyncedOne_isNotAnswered() {
        core.progress(stream, 0);
        assertThat(sink.responses).isEmpty();

        happen("a");
        core.create(stream, watch("a").setStartRevision(2).build());
        core.progress(stream, 0);
        assertThat(sink.responses).hasSize(1);

        catchUp();
        core.progress(stream, 0);
        assertThat(sink.of(0)).containsExactly("2+a");
        assertThat(sink.responses.get(2).response().getWatchId()).isEqualTo(-1);
        assertThat(sink.responses.get(2).revision()).isEqualTo(2);
    }

    /**
     * etcd #15220: a notification must not come before an event that it covers. In kine (#577), a requested notification
     * came before the events, or was about one watch instead of the stream. Here one thread sends both, and the
     * notification has the revision that was sent last.
     */
    @Test
    void progress_whileABatchWaits_tellsOnlyOfWhatWasSent() {
        core.create(stream, watch("a").build());
        AppliedChanges waiting = history.batch(List.of(List.of("a")));

        core.progress(stream, 0);
        assertThat(sink.responses.get(1).revision()).isEqualTo(1);
        core.changes(waiting);

        assertThat(sink.of(0)).containsExactly("2+a");
    }

    /** An earlier notification would take this watcher back to the revision of the other one. */
    @Test
    void progress_whileHistoryWasAheadOfTheBatches_waitsForThem() {
        core.create(stream, watch("b").build());
        AppliedChanges waiting = history.batch(List.of(List.of("a")));
        core.create(
                stream, watch("a").setStartRevision(1).setProgressNotify(true).build());
        catchUp();
        assertThat(sink.of(1)).containsExactly("2+a");

        core.progress(stream, 0);
        core.tick(1);
        core.tick(TimeUnit.SECONDS.toNanos(20));
        assertThat(sink.responses).hasSize(3);

        core.changes(waiting);
        core.progress(stream, 0);
        assertThat(sink.responses.get(3).revision()).isEqualTo(2);
    }

    @Test
    void manyWatchersAtDifferentOldRevisions_shareAboutTwoPassesOverHistory() {
        int chunks = 50;
        int revisions = chunks * LIMITS.history().changes();
        history.batch(Collections.nCopies(revisions, List.of("busy")));
        happen("a");
        Random random = new Random(1);
        for (int i = 0; i < 200; i++) {
            core.create(
                    stream,
                    watch("a").setStartRevision(2 + random.nextInt(revisions)).build());
        }

        int reads = 0;
        for (; core.unsynced() > 0; reads++) {
            catchUp();
        }

        assertThat(reads).isLessThanOrEqualTo(2 * (chunks + 1));
        assertThat(sink.of(199)).containsExactly(history.revision + "+a");
    }

    @Test
    void watcherThatIsALittleBehind_waitsOnlyOneTurnOfEachLongReplay() {
        history.batch(Collections.nCopies(50 * LIMITS.history().changes(), List.of("busy")));
        happen("a");
        int replays = 5;
        for (int i = 0; i < replays; i++) {
            core.create(stream, watch("a").setStartRevision(2 + 1_000 * i).build());
        }
        core.create(stream, watch("a").setStartRevision(history.revision).build());

        for (int i = 0; i < 2 * (replays + 1); i++) {
            catchUp();
        }

        assertThat(sink.of(0)).isEmpty();
        assertThat(sink.of(replays)).containsExactly(history.revision + "+a");
    }

    @Test
    void progressNotify_comesOnlyAfterSilence() {
        core.create(stream, watch("a").setProgressNotify(true).build());
        core.tick(1);
        core.tick(TimeUnit.SECONDS.toNanos(9));
        assertThat(sink.responses).hasSize(1);
        core.tick(TimeUnit.SECONDS.toNanos(11) + 10);
        assertThat(sink.responses).hasSize(2);
        assertThat(sink.last())
                .isEqualTo(WatchResponse.newBuilder().setWatchId(0).build());

        happen("a");
        core.tick(TimeUnit.SECONDS.toNanos(22));
        core.tick(TimeUnit.SECONDS.toNanos(30));
        assertThat(sink.responses).hasSize(3);
    }

    /** kine #238: a watch from a compacted revision got events first, and then the error. */
    @Test
    void compactedStart_isCreatedAndThenCancelledWithTheRevision() {
        happen("a");
        happen("a");
        happen("a");
        history.compactRevision = 3;
        core.create(stream, watch("a").setStartRevision(2).build());
        core.create(stream, watch("a").setStartRevision(3).build());
        catchUp();
        catchUp();

        assertThat(sink.responses.get(0).response().getCreated()).isTrue();
        RecordingSink.Response end = sink.responses.get(2);
        assertThat(end.response())
                .isEqualTo(WatchResponse.newBuilder()
                        .setWatchId(0)
                        .setCanceled(true)
                        .setCompactRevision(3)
                        .build());
        assertThat(end.revision()).isZero();
        assertThat(sink.of(1)).containsExactly("3+a", "4+a");
    }

    /** etcd #17529: events that a slow client has not accepted are read from disk later, never dropped. */
    @Test
    void slowClient_fallsBackToHistoryAndMissesNothing() {
        core.create(stream, watch("a").build());
        sink.mayTake = 1;
        happen("a");
        happen("a");
        happen("a");
        assertThat(sink.of(0)).containsExactly("2+a");
        assertThat(core.unsynced()).isEqualTo(1);
        assertThat(core.stats(1).slowCount()).isEqualTo(1);
        assertThat(core.nextCatchUp()).isNull();

        sink.mayTake = Integer.MAX_VALUE;
        core.ready(stream);
        catchUp();

        assertThat(sink.of(0)).containsExactly("2+a", "3+a", "4+a");
        assertThat(core.unsynced()).isZero();
        assertThat(sink.responses).allMatch(response -> response.response().getEventsCount() <= 1);
    }

    /** Without the buffer of recent changes, a watcher could never catch up with a busy store. */
    @Test
    void changesWhileHistoryIsRead_needNoSecondReading() {
        happen("a");
        core.create(stream, watch("a").setStartRevision(2).build());
        CatchUpRead asked = core.nextCatchUp();
        CatchUpRead.Found found = asked.read(history, LIMITS.history());
        happen("a");
        happen("b");
        happen("a");
        core.caughtUp(found);

        assertThat(sink.of(0)).containsExactly("2+a", "3+a", "5+a");
        assertThat(core.unsynced()).isZero();
        assertThat(core.nextCatchUp()).isNull();
    }

    @Test
    void responseToAnotherCore_isNotHeard() {
        happen("a");
        core.create(stream, watch("a").setStartRevision(2).build());
        CatchUpRead.Found found = core.nextCatchUp().read(history, LIMITS.history());
        WatchCore next = new WatchCore(LIMITS, history::revision, bound -> 0);
        next.caughtUp(found);

        assertThat(next.watchers()).isZero();
        assertThat(sink.of(0)).isEmpty();
    }

    @Test
    void batchThatNeverCame_isReadFromHistory() {
        core.create(stream, watch("a").build());
        history.batch(List.of(List.of("a")));
        happen("a");
        assertThat(sink.responses).hasSize(1);

        catchUp();

        assertThat(sink.of(0)).containsExactly("2+a", "3+a");
    }

    /** etcd #15271: after a snapshot, a watcher resumes at exactly its next revision. */
    @Test
    void snapshotInstalled_watchersGoOnFromTheirOwnCursors() {
        core.create(stream, watch("a").build());
        core.create(stream, watch("a").setStartRevision(5).build());
        happen("a");
        history.batch(List.of(List.of("a"), List.of("a"), List.of("a")));

        core.lost();
        catchUp();

        assertThat(sink.of(0)).containsExactly("2+a", "3+a", "4+a", "5+a");
        assertThat(sink.of(1)).containsExactly("5+a");
    }

    @Test
    void snapshotBehindACompaction_cancelsWhoIsTooFarBehind() {
        core.create(stream, watch("a").build());
        history.batch(List.of(List.of("a"), List.of("a"), List.of("a")));
        history.compactRevision = 4;

        core.lost();
        catchUp();

        assertThat(sink.last().getCompactRevision()).isEqualTo(4);
        assertThat(core.watchers()).isZero();
    }

    @Test
    void fragments_areCutWithinARevisionOnlyForWhoAskedForThem() {
        core.create(stream, watch("a").setRangeEnd(bytes("z")).setFragment(true).build());
        core.create(stream, watch("a").setRangeEnd(bytes("z")).build());

        core.changes(large(2, "a", "b", "c"));

        List<WatchResponse> first = sink.responses.stream()
                .map(RecordingSink.Response::response)
                .filter(response -> response.getWatchId() == 0 && !response.getCreated())
                .toList();
        assertThat(first).extracting(WatchResponse::getFragment).containsExactly(true, true, false);
        assertThat(first).extracting(WatchResponse::getEventsCount).containsExactly(1, 1, 1);
        assertThat(sink.last().getWatchId()).isEqualTo(1);
        assertThat(sink.last().getEventsCount()).isEqualTo(3);
    }

    @Test
    void revisionsOfOneBatch_areMergedOnlyForAStandby_andToCatchUp() {
        var withTimeline = watch("a").setRangeEnd(bytes("z")).setWithTimeline(true);
        core.create(stream, withTimeline.build());
        core.create(stream, withTimeline.setFragment(true).build());
        core.changes(history.batch(List.of(List.of("a"), List.of("a", "b"), List.of("-a"))));
        core.create(
                stream, watch("a").setRangeEnd(bytes("z")).setStartRevision(2).build());
        catchUp();

        assertThat(sink.responses)
                .filteredOn(response -> !response.response().getCreated())
                .extracting(response -> "watch %d: %d at %d"
                        .formatted(
                                response.response().getWatchId(),
                                response.response().getEventsCount(),
                                response.revision()))
                .containsExactly(
                        "watch 0: 1 at 2", "watch 0: 2 at 3", "watch 0: 1 at 4", "watch 1: 4 at 4", "watch 2: 4 at 4");
    }

    /** In kine, events arrived after the response to a cancel. */
    @Test
    void cancelled_hearsNothingMoreAndUnknownIdIsSilence() {
        core.create(stream, watch("a").build());
        core.cancel(stream, 7);
        core.cancel(stream, 0);
        happen("a");

        assertThat(sink.responses).hasSize(2);
        assertThat(sink.last())
                .isEqualTo(WatchResponse.newBuilder()
                        .setWatchId(0)
                        .setCanceled(true)
                        .build());
    }

    @Test
    void filteredEvents_areNotSentAtAll() {
        core.create(
                stream,
                watch("a").addFilters(WatchCreateRequest.FilterType.NODELETE).build());
        happen("-a");
        happen("a");

        assertThat(sink.responses).hasSize(2);
        assertThat(sink.of(0)).containsExactly("3+a");
    }

    private AppliedChanges large(long revision, String... keys) {
        List<KeyChange> changes = new ArrayList<>();
        for (String key : keys) {
            KeyValue kv = KeyValue.newBuilder()
                    .setKey(bytes(key))
                    .setValue(ByteString.copyFrom(new byte[1500]))
                    .setModRevision(revision)
                    .build();
            changes.add(new KeyChange(revision, kv.getKey(), kv, null));
        }
        history.revision = revision;
        return new AppliedChanges(revision - 1, revision, changes);
    }

    private void happen(String key) {
        core.changes(history.batch(List.of(List.of(key))));
    }

    private void catchUp() {
        CatchUpRead asked = core.nextCatchUp();
        assertThat(asked).isNotNull();
        core.caughtUp(asked.read(history, LIMITS.history()));
    }

    private static WatchCreateRequest.Builder watch(String key) {
        return WatchCreateRequest.newBuilder().setKey(bytes(key));
    }
}
