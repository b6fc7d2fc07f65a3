package io.lockstep.node.rpc.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.lockstep.api.election.ElectionGrpc;
import io.lockstep.api.election.LeaderRequest;
import io.lockstep.api.election.LeaderResponse;
import io.lockstep.node.base.admission.ClientId;
import io.lockstep.node.error.KvError;
import io.lockstep.node.rpc.FakeNode;
import io.lockstep.node.rpc.RpcCall;
import io.lockstep.node.rpc.RpcMethodTable;
import io.lockstep.node.rpc.StreamCall;
import io.lockstep.node.rpc.StreamListener;
import io.lockstep.node.rpc.StreamRpc;
import io.lockstep.node.rpc.TestCalls;
import io.lockstep.node.rpc.TestLimits;
import io.lockstep.node.rpc.caller.Caller;
import io.lockstep.node.rpc.port.ClientServicesFactory;
import io.lockstep.node.rpc.response.ResponseMemory;
import io.lockstep.node.serve.watch.EncodedEvents;
import io.lockstep.node.state.apply.ChangingState;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Elections over a real state, with observers that read what the test allows. */
class ElectionCrowdTest {
    private static final ByteString NAME = ByteString.copyFromUtf8("e");

    private final FakeNode node = new FakeNode();

    private final ResponseMemory memory = TestCalls.memory(TestLimits.DEFAULTS, node.admission);
    private ChangingState state;
    private RpcMethodTable table;

    @BeforeEach
    void open(@TempDir Path directory) {
        state = new ChangingState(directory);
        node.views = state::view;
        table = ClientServicesFactory.table(node.services(), TestLimits.DEFAULTS, Runnable::run, node.health());
    }

    @AfterEach
    void close() {
        node.close();
        state.close();
    }

    private final class Observer implements StreamCall.Outlet<LeaderResponse> {
        final List<String> seen = new CopyOnWriteArrayList<>();
        final StreamListener<LeaderRequest> listener;
        volatile int allowed = Integer.MAX_VALUE;

        Observer() {
            this(NAME);
        }

        @SuppressWarnings("unchecked")
        Observer(ByteString name) {
            var rpc = (StreamRpc<LeaderRequest, LeaderResponse>)
                    TestCalls.rpc(table, ElectionGrpc.getObserveMethod().getFullMethodName());
            RpcCall opened = TestCalls.withMemory(Caller.LOCAL, memory.open(null, 1));
            listener = rpc.handler().open(new StreamCall<>(this, rpc.name(), opened, TimeUnit.HOURS.toNanos(1)));
            listener.onRequest(LeaderRequest.newBuilder().setName(name).build());
        }

        /** Makes the watches read the history, and waits for the outcome. */
        void expect(String... values) {
            node.watches.onStateReplaced();
            await().pollDelay(Duration.ZERO).atMost(Duration.ofSeconds(60)).until(() -> seen.size() >= values.length);
            assertThat(seen).containsExactly(values);
        }

        @Override
        public boolean isReady() {
            return seen.size() < allowed;
        }

        @Override
        public void send(LeaderResponse response, List<EncodedEvents> events) {
            seen.add(response.getKv().getValue().toStringUtf8());
        }

        @Override
        public void close(Status status) {
            seen.add(status.getDescription());
        }
    }

    @Test
    void largeValue_waitsForMemory_andHoldsItUntilItIsRead() {
        String large = "v".repeat(100_000);
        ResponseMemory.Reservation others = memory.open(null, 1);
        others.sendingChunk(ClientId.at(null), TestLimits.DEFAULTS.calls().maxResponseBytes());
        Observer observer = new Observer();
        observer.allowed = 2;
        state.put("e/1", "small");
        state.put("e/1", large);
        observer.expect("small");

        others.close();
        observer.expect("small", large);
        assertThat(memory.heldBytes()).isGreaterThan(large.length());

        observer.allowed = 3;
        observer.listener.onReady();
        await().until(() -> memory.heldBytes() == 0);
    }

    @Test
    void observersOfALongName_beyondTheirMemory_areRefusedUntilOthersLeave() {
        ByteString name = ByteString.copyFrom(new byte[1 << 20]);
        List<Observer> all = Stream.generate(() -> new Observer(name))
                .limit(Runtime.getRuntime().maxMemory() >> 24)
                .toList();
        assertThat(all.get(all.size() - 1).seen).containsExactly(KvError.TOO_MANY_REQUESTS.text());
        all.get(0).listener.onEnd();
        assertThat(new Observer(name).seen).isEmpty();
    }

    @Test
    void leaderResigns_allObserversLearnOfTheNextByOneWatchAndOneRead() {
        state.put("e/2", "first");
        state.put("e/1", "second");
        List<Observer> observers = Stream.generate(Observer::new).limit(3000).toList();
        await().until(() -> node.watches.stats().watchers() == 1);
        state.delete("e/2");
        observers.get(2999).expect("first", "second");
        assertThat(observers).allMatch(observer -> observer.seen.equals(List.of("first", "second")));
        assertThat(node.gates).hasValue(3001);

        observers.forEach(observer -> observer.listener.onEnd());
        await().until(() -> node.watches.stats().watchers() == 0);
    }

    @Test
    void slowObserver_delaysNobody_andMissesNoValue() {
        Observer slow = new Observer();
        Observer quick = new Observer();
        slow.allowed = 1;
        state.put("e/1", "a");
        state.put("e/2", "next");
        state.put("e/1", "b");
        state.delete("e/1");
        state.put("e/1", "last in the queue");
        quick.expect("a", "b", "next");
        slow.expect("a");
        slow.allowed = 10;
        slow.listener.onReady();
        slow.expect("a", "b", "next");
    }

    @Test
    void newObserver_ofAnObservationThatLags_seesNoPastLeader() {
        Observer early = new Observer();
        await().until(() -> node.watches.stats().watchers() == 1);
        state.put("e/1", "past");
        state.delete("e/1");
        Observer late = new Observer();
        early.expect("past");
        state.put("e/2", "present");
        late.expect("present");
    }

    @Test
    void observer_thatMayNoLongerRead_doesNotLearnOfTheNextLeader() {
        state.put("e/1", "first");
        state.put("e/2", "secret");
        Observer anonymous = new Observer();
        await().until(() -> node.watches.stats().watchers() == 1);
        state.delete("e/1");
        state.enableAuth();
        anonymous.expect("first", KvError.USER_EMPTY.text());
    }
}
