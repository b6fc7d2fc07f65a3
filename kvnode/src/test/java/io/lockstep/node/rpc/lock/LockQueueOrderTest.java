package io.lockstep.node.rpc.lock;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.lockstep.api.RangeRequest;
import io.lockstep.node.state.apply.ChangingState;
import io.lockstep.node.state.mvcc.ReadView;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LockQueueOrderTest {
    private static final ByteString PREFIX = ByteString.copyFromUtf8("q/");

    private final LockQueueOrder order = new LockQueueOrder(PREFIX);
    private final TreeMap<Long, String> queue = new TreeMap<>();
    private int scans;
    private int shortTurns;

    @AutoClose
    private ChangingState state;

    @BeforeEach
    void open(@TempDir Path directory) {
        state = new ChangingState(directory);
    }

    private long enqueue(String key) {
        state.put(key, "");
        try (ReadView view = state.view()) {
            queue.put(view.revision(), key);
            return view.revision();
        }
    }

    private void check(long waiter) {
        try (ReadView view = state.view()) {
            ReadView counting = (ReadView) Proxy.newProxyInstance(
                    getClass().getClassLoader(), new Class<?>[] {ReadView.class}, (proxy, method, arguments) -> {
                        scans += arguments != null
                                        && arguments[0] instanceof RangeRequest range
                                        && range.getKey().equals(PREFIX)
                                ? 1
                                : 0;
                        return method.invoke(view, arguments);
                    });
            if (order.isKnownToBeFirst(waiter, counting)) {
                assertThat(waiter).isEqualTo(queue.firstKey());
                shortTurns++;
            }
            Optional<ByteString> older = order.predecessor(waiter, counting);
            assertThat(older.isEmpty()).as("whether %s is first", waiter).isEqualTo(waiter == queue.firstKey());
            older.ifPresent(key -> assertThat(queue.headMap(waiter)).containsValue(key.toStringUtf8()));
        }
    }

    @Test
    void thousandWaiters_haveTheirTurnsAfterTwoScans() {
        for (int i = 1000; i > 0; i--) {
            order.addWaiter();
            check(enqueue("q/" + i));
        }
        while (!queue.isEmpty()) {
            check(queue.lastKey());
            check(queue.firstKey());
            state.delete(queue.pollFirstEntry().getValue());
        }
        assertThat(scans).isEqualTo(2);
        assertThat(shortTurns).as("each waiter, and the last one twice").isEqualTo(1001);
    }

    @Test
    void lastWaiter_isNotFirstWhenTheRememberedKeysAreGone() {
        for (int i = 0; i < 40; i++) {
            enqueue("q/" + i);
        }
        while (!queue.isEmpty()) {
            check(queue.lastKey());
            state.delete(queue.pollFirstEntry().getValue());
        }
    }

    @Test
    void keysThatLeaveAndReturn_inAQueueLongerThanAScan_onlyTheOldestIsFirst() {
        Random random = new Random(1);
        for (int step = 0; step < 400; step++) {
            String key = queue.size() > 30 ? queue.firstEntry().getValue() : "q/" + random.nextInt(100);
            if (queue.values().remove(key)) {
                state.delete(key);
            } else {
                enqueue(key);
            }
            if (step % 5 == 0) {
                queue.descendingKeySet().forEach(this::check);
            }
        }
    }
}
