package io.lockstep.node.rpc.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.RangeResponse;
import io.lockstep.api.ResponseHeader;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.node.error.KvError;
import io.lockstep.node.rpc.AccessRule;
import io.lockstep.node.rpc.FakeNode;
import io.lockstep.node.rpc.RpcCall;
import io.lockstep.node.rpc.TestCalls;
import io.lockstep.node.rpc.TestLimits;
import io.lockstep.node.rpc.access.Authorization;
import io.lockstep.node.rpc.limit.FairExecutor;
import io.lockstep.node.rpc.node.NodeServices;
import io.lockstep.node.state.apply.ChangingState;
import io.lockstep.node.state.mvcc.ReadView;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads of a real state, on a read pool of one thread that the test steps. */
class SharedReadsTest {
    private final FakeNode node = new FakeNode();
    private final Queue<Runnable> pool = new ArrayDeque<>();
    private final Scan scan = new Scan();
    private ChangingState state;
    private ReadExecutor reads;

    /** Answers with the revision that it has read as the count. */
    private static final class Scan implements ReadExecutor.SharedBody<RangeResponse> {
        int runs;
        int bytes;
        Runnable meanwhile = () -> {};

        @Override
        public RangeResponse read(ReadView view, ResponseHeader header) {
            if (runs++ == 0) {
                meanwhile.run();
            }
            return RangeResponse.newBuilder()
                    .setHeader(header)
                    .setCount(view.revision())
                    .addKvs(KeyValue.newBuilder().setValue(ByteString.copyFrom(new byte[bytes])))
                    .build();
        }

        @Override
        public RangeResponse withHeader(RangeResponse response, ResponseHeader header) {
            return response.toBuilder().setHeader(header).build();
        }
    }

    @BeforeEach
    void open(@TempDir Path directory) {
        state = new ChangingState(directory);
        node.views = state::view;
        NodeServices services = node.services();
        FairExecutor scans = new FairExecutor(
                node.admission.newBudget("scans", TestLimits.DEFAULTS.reads().budgetOf(1)), pool::add);
        reads = new ReadExecutor(services, new ResponseHeaderFactory(services), new Authorization(services), scans);
    }

    @AfterEach
    void close() {
        node.close();
        state.close();
    }

    private CompletableFuture<RangeResponse> read(Scan body, Consumer<RpcCall> caller) {
        RpcCall call = RpcCall.beginStream();
        call.setRequest(AccessRule.OPEN, null);
        caller.accept(call);
        return reads.ofKeys(call, body);
    }

    private CompletableFuture<RangeResponse> read(Scan body) {
        return read(body, call -> {});
    }

    private void runPool() {
        while (!pool.isEmpty()) {
            pool.remove().run();
        }
    }

    @Test
    void herd_sharesOneScanDespiteWrites_butALaterReadSeesThem() {
        var herd = Stream.generate(() -> read(scan)).limit(1000).toList();
        List<CompletableFuture<RangeResponse>> later = new ArrayList<>();
        scan.meanwhile = () -> {
            state.put("k", "acknowledged during the scan");
            later.add(read(scan));
        };
        runPool();
        assertThat(herd)
                .map(CompletableFuture::join)
                .allMatch(response ->
                        response.getCount() == 1 && response.getHeader().getRevision() == 1);
        assertThat(later.get(0).join().getCount()).isEqualTo(2);
        assertThat(scan.runs).isEqualTo(2);
        assertThat(node.gates).hasValue(1001);
    }

    @Test
    void eachRead_needsItsOwnPermission_inTheViewOfItsResponse() {
        scan.meanwhile = state::enableAuth;
        var permitted = List.of(read(scan), read(scan));
        var anonymous = read(scan, call -> call.setRequest(AccessRule.USER, null));
        runPool();
        assertThat(permitted).allSatisfy(response -> assertThat(response).isCompleted());
        assertThat(scan.runs).isEqualTo(2);
        assertThatThrownBy(anonymous::join).hasMessageContaining(KvError.USER_EMPTY.text());
    }

    @Test
    void responses_areForgottenBeyondTheirMemory_andAfterTheirLastRead() {
        Scan other = new Scan();
        scan.bytes = SharedReads.MAX_BYTES / 2;
        other.bytes = scan.bytes;
        List.of(read(scan), read(other), read(scan)).get(2).cancel(false);
        runPool();
        read(scan);
        runPool();
        assertThat(scan.runs).isEqualTo(3);
    }

    @Test
    void modestClient_overtakesTheScansOfAGreedyOne() {
        var greedy = Stream.generate(() -> read(new Scan())).limit(100).toList();
        var modest = reads.ofKeys(TestCalls.from(InetSocketAddress.createUnresolved("modest", 1), null), scan);
        while (!modest.isDone()) {
            pool.remove().run();
        }
        assertThat(greedy).filteredOn(CompletableFuture::isDone).hasSizeLessThan(3);
    }

    @Test
    void largeRequests_beyondTheirMemory_areRefusedUntilOthersEnd() {
        RangeRequest large = RangeRequest.newBuilder()
                .setKey(ByteString.copyFrom(new byte[1 << 20]))
                .build();
        Supplier<CompletableFuture<?>> next = () -> read(scan, call -> call.setRequest(AccessRule.OPEN, large));
        assertThat(Stream.generate(next)
                        .limit(Runtime.getRuntime().maxMemory() >> 24)
                        .toList())
                .last()
                .matches(CompletableFuture::isCompletedExceptionally);
        runPool();
        assertThat(next.get()).isNotDone();
    }
}
