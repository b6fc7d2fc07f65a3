package io.lockstep.node.state.apply;

import static io.lockstep.fixtures.Requests.getRequest;
import static io.lockstep.node.state.apply.StateHarness.compact;
import static io.lockstep.node.state.apply.StateHarness.delete;
import static io.lockstep.node.state.apply.StateHarness.framed;
import static io.lockstep.node.state.apply.StateHarness.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.lockstep.api.RangeRequest;
import io.lockstep.api.RequestOp;
import io.lockstep.api.TxnRequest;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.state.mvcc.ReadView;
import io.lockstep.proto.log.Command;
import io.lockstep.proto.log.CommandBatch;
import io.lockstep.proto.log.MemberRecord;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReplicatedStateTest {
    @TempDir
    Path temp;

    private StateHarness open() {
        return new StateHarness(temp.resolve("state"));
    }

    private static String value(ReplicatedState state, String key) {
        try (ReadView view = state.acquireView()) {
            var result = view.range(getRequest(key));
            return result.toResponse().getKvsCount() == 0
                    ? "absent"
                    : result.toResponse().getKvs(0).getValue().toStringUtf8();
        }
    }

    @Test
    void newState_holdsRevisionOneAndFounders() {
        try (StateHarness node = open()) {
            ReadView view = node.state.acquireView();
            assertThat(view.revision()).isEqualTo(1);
            assertThat(view.compactRevision()).isEqualTo(-1);
            assertThat(view.appliedIndex()).isZero();
            assertThat(view.members()).extracting(MemberRecord::getName).containsExactly("a", "b");
            view.close();
        }
    }

    @Test
    void offlineSummary_writesNoFile() {
        open().close();
        Path database = temp.resolve("state/db-1");
        String[] before = database.toFile().list();

        assertThat(OfflineStateSummary.in(temp.resolve("state")).orElseThrow().members())
                .hasSize(2);

        assertThat(database.toFile().list()).containsExactlyInAnyOrder(before);
    }

    @Test
    void cleanStop_keepsEverything() {
        try (StateHarness node = open()) {
            node.run(put("a", "1"));
            node.run(put("a", "2"));
            node.run(delete("b"));
        }
        try (StateHarness node = open()) {
            assertThat(value(node.state, "a")).isEqualTo("2");
            assertThat(node.state.appliedIndex()).isEqualTo(3);
            assertThat(node.state.appliedTerm()).isEqualTo(StateHarness.TERM);
            assertThat(node.run(put("c", "1")).revision()).isEqualTo(4);
        }
    }

    @Test
    void entryAtOrBelowAppliedIndex_isSkippedUnparsed() {
        try (StateHarness node = open()) {
            node.run(put("a", "1"));
            node.state.apply(1, 3, ByteBuffer.wrap(new byte[] {99}));
            node.state.endOfBatch();
            assertThat(value(node.state, "a")).isEqualTo("1");
        }
    }

    /** etcd #13766: the revision was inconsistent after a crash under load. Here the applied index and the data are one write. */
    @Test
    void crash_losesOnlyWhatWasNotFlushedAndReplayBringsItBack() throws Exception {
        try (StateHarness node = open()) {
            node.run(put("a", "1"));
            node.state.flush();
            node.run(put("a", "2"));
            try (StateHarness revived = new StateHarness(StateHarness.copyOf(node.directory, temp.resolve("copy")))) {
                assertThat(revived.state.appliedIndex()).isEqualTo(1);
                assertThat(value(revived.state, "a")).isEqualTo("1");
                revived.run(put("a", "2"));
                assertThat(revived.state.acquireView().hashKv(0).hash())
                        .isEqualTo(node.state.acquireView().hashKv(0).hash());
            }
        }
    }

    @Test
    void batchBeyondItsBounds_isWrittenAndPublishedInPieces() {
        try (StateHarness node = new StateHarness(temp.resolve("s"), StateHarness.limits(1 << 20, 2, 8))) {
            node.applyEntry(
                    1, node.entry(List.of(put("a", "1"), put("b", "1"), put("c", "1"), put("d", "1"), put("e", "1"))));
            assertThat(node.publishedRevisions).containsExactly(3L, 5L);
            assertThat(node.state.appliedIndex()).isZero();
            assertThat(node.state.acquireView().begunIndex())
                    .as("who lacks this entry lacks what is visible here")
                    .isEqualTo(1);
            node.state.endOfBatch();
            assertThat(node.publishedRevisions).containsExactly(3L, 5L, 6L);
            assertThat(node.state.appliedIndex()).isEqualTo(1);
            assertThat(node.state.acquireView().begunIndex()).isEqualTo(1);
        }
    }

    @Test
    void entryWrittenInPieces_isContinuedAfterACrashWhereItWasCut() throws Exception {
        StateLimits limits = StateHarness.limits(1 << 20, 2, 8);
        try (StateHarness node = new StateHarness(temp.resolve("s"), limits)) {
            ByteBuffer entry = node.entry(List.of(put("a", "1"), put("a", "2"), put("a", "3")));
            node.applyEntry(1, entry.duplicate());
            node.state.flush();
            Path copy = StateHarness.copyOf(node.directory, temp.resolve("copy"));
            try (StateHarness revived = new StateHarness(copy, limits)) {
                assertThat(value(revived.state, "a")).isEqualTo("2");
                revived.applyEntry(1, entry.duplicate());
                revived.state.endOfBatch();
                assertThat(value(revived.state, "a")).isEqualTo("3");
                assertThat(revived.state.acquireView().revision()).isEqualTo(4);
            }
        }
    }

    @Test
    void transactions_deepInEachOther_areExecuted() {
        TxnRequest.Builder txn = TxnRequest.newBuilder()
                .addSuccess(
                        RequestOp.newBuilder().setRequestPut(put("deep", "1").getPut()));
        for (int level = 0; level < 100; level++) {
            txn = TxnRequest.newBuilder().addSuccess(RequestOp.newBuilder().setRequestTxn(txn));
        }
        try (StateHarness node = open()) {
            node.run(StateHarness.txn(txn));
            assertThat(value(node.state, "deep")).isEqualTo("1");
        }
    }

    @Test
    void result_isReportedOnlyToItsOwnMemberAndBootAfterItsViewIsVisible() {
        try (StateHarness node = open()) {
            Command.Builder foreign = put("a", "1");
            foreign.getOriginBuilder()
                    .setMemberId(StateHarness.MEMBER)
                    .setBootId(1)
                    .setCounter(5);
            node.applyEntry(
                    1, framed(CommandBatch.newBuilder().addCommands(foreign).build()));
            node.state.endOfBatch();
            assertThat(node.results).isEmpty();
            node.applyEntry(2, node.entry(List.of(put("b", "1"))));
            assertThat(node.results).isEmpty();
            node.state.endOfBatch();
            assertThat(node.results).hasSize(1);
            assertThat(node.results.get(0).revision()).isEqualTo(3);
        }
    }

    @Test
    void checkpoint_installsIntoAnotherState() {
        try (StateHarness from = open();
                StateHarness to = new StateHarness(temp.resolve("other"))) {
            from.run(put("a", "1"));
            from.run(put("a", "2"));
            from.run(compact(3));
            from.state.checkpoint(temp.resolve("checkpoint"));
            to.run(put("a", "older"));
            ReadView before = to.state.acquireView();

            to.state.install(temp.resolve("checkpoint"));

            assertThat(to.replacedAt).containsExactly(3L);
            assertThat(value(to.state, "a")).isEqualTo("2");
            assertThat(before.range(getRequest("a")).count()).isEqualTo(1);
            before.close();
            assertThat(to.state.acquireView().hashKv(0))
                    .isEqualTo(from.state.acquireView().hashKv(0));
            assertThat(to.directory.resolve("db-1")).doesNotExist();
        }
        try (StateHarness to = new StateHarness(temp.resolve("other"))) {
            assertThat(value(to.state, "a")).isEqualTo("2");
            assertThat(to.state.appliedIndex()).isEqualTo(3);
        }
    }

    @Test
    void olderCheckpoint_isRefusedAndChangesNothing() {
        try (StateHarness node = open()) {
            node.run(put("a", "1"));
            node.state.checkpoint(temp.resolve("checkpoint"));
            node.run(put("a", "2"));
            assertThatThrownBy(() -> node.state.install(temp.resolve("checkpoint")))
                    .isInstanceOf(ApplyException.class)
                    .hasMessageContaining("has already applied entry 2");
            assertThat(value(node.state, "a")).isEqualTo("2");
            assertThat(node.run(put("a", "3")).revision()).isEqualTo(4);
        }
    }

    @Test
    void checkpointOfAnotherCluster_isRefused() {
        StateConfig foreign =
                new StateConfig(temp.resolve("foreign"), 0x99, 1, 1, List.of(), StateHarness.smallLimits());
        ReplicatedState other = ReplicatedState.open(foreign, new StateHarness(temp.resolve("x")).listener());
        other.checkpoint(temp.resolve("checkpoint"));
        other.close();
        try (StateHarness node = open()) {
            assertThatThrownBy(() -> node.state.install(temp.resolve("checkpoint")))
                    .isInstanceOf(ApplyException.class)
                    .hasMessageContaining("belongs to cluster 99");
        }
    }

    @Test
    void entryThatThisSoftwareCannotExecute_stopsTheState() {
        List<ByteBuffer> bad = List.of(
                ByteBuffer.allocate(0),
                ByteBuffer.wrap(new byte[] {2}),
                ByteBuffer.wrap(new byte[] {1, 127, 127}),
                framed(CommandBatch.newBuilder()
                        .setFeatureLevel(FeatureLevel.SUPPORTED + 1)
                        .build()),
                framed(CommandBatch.newBuilder()
                        .addCommands(Command.newBuilder())
                        .build()));
        for (int i = 0; i < bad.size(); i++) {
            ByteBuffer entry = bad.get(i);
            try (StateHarness node = new StateHarness(temp.resolve("bad" + i))) {
                node.run(put("a", "1"));
                assertThatThrownBy(() -> node.state.apply(2, 3, entry))
                        .isInstanceOf(ApplyException.class)
                        .hasMessageStartingWith("log entry 2 of term 3: ");
                assertThatThrownBy(() -> node.run(put("a", "2"))).isInstanceOf(ApplyException.class);
                assertThat(value(node.state, "a")).isEqualTo("1");
            }
        }
    }

    @Test
    void secondThread_isRefusedUntilTheFirstHandsOver() {
        try (StateHarness node = open()) {
            node.run(put("a", "1"));
            assertThatThrownBy(() ->
                            CompletableFuture.runAsync(node.state::endOfBatch).join())
                    .isInstanceOf(CompletionException.class)
                    .hasCauseInstanceOf(IllegalStateException.class);
            node.state.handOver();
            CompletableFuture.runAsync(node.state::endOfBatch).join();
            assertThatThrownBy(node.state::endOfBatch).isInstanceOf(IllegalStateException.class);
        }
    }

    @Test
    void close_whileAnEntryIsApplied_waitsForItAndRefusesTheNext() throws Exception {
        CountDownLatch applying = new CountDownLatch(1);
        CountDownLatch goOn = new CountDownLatch(1);
        StateHarness node = open();
        node.beforeResults = () -> {
            applying.countDown();
            assertThatCode(goOn::await).doesNotThrowAnyException();
        };
        CompletableFuture<Void> apply = CompletableFuture.runAsync(() -> {
            node.run(put("a", "1"));
            node.state.handOver();
        });
        applying.await();
        Thread closing = new Thread(node::close);
        closing.start();
        await().until(() -> closing.getState() == Thread.State.BLOCKED || !closing.isAlive());
        assertThat(closing.isAlive()).as("waits").isTrue();
        goOn.countDown();
        apply.join();
        closing.join();

        assertThatThrownBy(node.state::endOfBatch)
                .isInstanceOf(ApplyException.class)
                .hasMessage("the state is closed");
    }

    @Test
    void flush_isDueWithinAnHour_andOnlyForWrites() {
        try (StateHarness node = open()) {
            node.run(put("a", "0")); // the first entry sets the feature level
            node.state.flush();
            node.runBackground();
            node.run(put("a", "1"));
            node.nowNanos += Duration.ofMinutes(40).toNanos();
            node.state.tick();
            assertThat(node.background).isEmpty();
            node.nowNanos += Duration.ofMinutes(20).toNanos();
            node.state.tick();
            assertThat(node.background).hasSize(1);
            node.runBackground();
            node.nowNanos += Duration.ofHours(2).toNanos();
            node.state.tick();
            assertThat(node.background).isEmpty();
        }
    }

    @Test
    void runningHash_outlastsItsView_butNotAnInterrupt() {
        try (StateHarness node = open()) {
            for (int key = 0; key < 1100; key++) {
                node.run(put("k" + key, "1"));
            }
            try (ReadView view = node.state.acquireView()) {
                ReadView.HashResult quick = view.hashKv(0);
                Throwable stopped = catchThrowable(() -> view.hashKv(0, Thread.currentThread()::interrupt));
                assertThat(Thread.interrupted()).isTrue();

                ReadView.HashResult slow = view.hashKv(0, () -> {
                    node.run(put("k999", "2"));
                    node.nowNanos += Duration.ofSeconds(100).toNanos();
                    node.state.tick();
                });

                assertThat(slow).isEqualTo(quick);
                assertThat(stopped).hasMessage(KvError.STOPPED.text());
            }
        }
    }

    @Test
    void viewHeldTooLong_isCutOff() {
        try (StateHarness node = open()) {
            ReadView held = node.state.acquireView();
            ReadView alsoHeld = node.state.acquireView();
            node.nowNanos += Duration.ofSeconds(100).toNanos();
            node.state.tick();
            RangeRequest request = getRequest("a");
            assertThat(held.range(request).count()).isZero();
            node.run(put("a", "1"));
            node.nowNanos += Duration.ofSeconds(60).toNanos();
            node.state.tick();
            assertThat(held.range(request).count()).isZero();
            node.nowNanos++;
            node.state.tick();
            assertThatThrownBy(() -> held.range(request))
                    .isInstanceOf(KvException.Failed.class)
                    .hasMessage(KvError.VIEW_TOO_OLD.text());
            assertThatThrownBy(() -> alsoHeld.hashKv(0)).isInstanceOf(KvException.Failed.class);
            held.close();
            alsoHeld.close();
            assertThat(held.tryAcquire()).isFalse();
            assertThat(value(node.state, "a")).isEqualTo("1");
        }
    }

    @Test
    void damagedDirectory_isRefusedWithOneLine() throws Exception {
        open().close();
        Path state = temp.resolve("state");
        Files.writeString(state.resolve("FORMAT"), "lockstep-state 1\n");
        assertThatThrownBy(this::open).isInstanceOf(StateOpenException.class).hasMessageContaining("has format 1");
        Files.writeString(state.resolve("FORMAT"), "nonsense");
        assertThatThrownBy(this::open).isInstanceOf(StateOpenException.class).hasMessageContaining("'nonsense'");
        Files.writeString(state.resolve("FORMAT"), "lockstep-state 2\n");
        Files.writeString(state.resolve("CURRENT"), "../elsewhere");
        assertThatThrownBy(this::open).isInstanceOf(StateOpenException.class).hasMessageContaining("'../elsewhere'");
        Files.delete(state.resolve("CURRENT"));
        assertThatThrownBy(this::open).isInstanceOf(StateOpenException.class).hasMessageContaining("lost its CURRENT");
        Files.writeString(state.resolve("CURRENT"), "db-1\n");
        StateConfig other = new StateConfig(state, 5, 1, 1, List.of(), StateHarness.smallLimits());
        assertThatThrownBy(() -> ReplicatedState.open(other, null))
                .isInstanceOf(StateOpenException.class)
                .hasMessageContaining("this member to cluster 5");
        open().close();
    }

    @Test
    void flushesOfLittle_doNotAddUpToManyFiles() throws Exception {
        try (StateHarness node = new StateHarness(temp.resolve("state"))) {
            for (int flush = 0; flush < 128; flush++) {
                node.run(put("orders/%06d".formatted(flush), "value"));
                node.state.flush();
            }
            await().atMost(Duration.ofSeconds(20)).untilAsserted(() -> {
                node.nowNanos += Duration.ofMinutes(1).toNanos();
                node.state.tick();
                assertThat(tables()).isLessThan(30).isEqualTo(node.state.tables());
            });
        }
    }

    /** Names only: to walk would be to look at each file, and merges remove them meanwhile. */
    private long tables() throws IOException {
        try (Stream<Path> files = Files.list(temp.resolve("state/db-1"))) {
            return files.filter(file -> file.toString().endsWith(".sst")).count();
        }
    }

    @Test
    void compactionOfMuchHistory_whereNothingIsWrittenAfterIt_givesItsRoomOnDiskBack() {
        SplittableRandom random = new SplittableRandom(1);
        try (StateHarness node = new StateHarness(temp.resolve("state"), StateHarness.limits(1 << 20, 1000, 5000))) {
            for (int entry = 0; entry < 120; entry++) {
                List<Command.Builder> puts = new ArrayList<>();
                for (int i = 0; i < 100; i++) {
                    byte[] value = new byte[500];
                    random.nextBytes(value);
                    puts.add(put("key" + i % 10, new String(value, StandardCharsets.ISO_8859_1)));
                }
                node.applyEntry(entry + 1, node.entry(puts));
                node.state.endOfBatch();
            }
            node.state.flush();
            long before = node.state.sizes().totalBytes();

            node.run(compact(node.state.revision()));
            node.runBackground();

            await().atMost(Duration.ofSeconds(20))
                    .until(() -> node.state.sizes().totalBytes() < before / 4);
        }
    }
}
