package io.lockstep.client.internal.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.client.Registration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ListenerDispatcherTest {
    private final Deque<Runnable> tasks = new ArrayDeque<>();
    private final ListenerDispatcher<String> listeners = new ListenerDispatcher<>(tasks::add, String::length, 4);
    private final List<String> heard = new ArrayList<>();

    @Test
    void listener_addedOrRemovedWhileEventsWait_getsNoneOfThem() {
        Registration removed = listeners.add(event -> heard.add("removed " + event), null);
        listeners.add(event -> heard.add("early " + event), null);
        listeners.publish("a");
        listeners.add(event -> heard.add("late " + event), "first");
        listeners.publish("b");
        removed.close();

        tasks.remove().run();

        assertThat(heard).containsExactly("early a", "late first", "early b", "late b");
        assertThat(tasks).isEmpty();
    }

    @Test
    void listener_thatThrows_isReportedAndGetsTheNextEvent() throws InterruptedException {
        listeners.add(
                event -> {
                    throw new AssertionError(event);
                },
                "a");
        listeners.publish("b");

        Thread thread = new Thread(tasks.remove());
        thread.setUncaughtExceptionHandler((same, failure) -> heard.add(String.valueOf(failure.getMessage())));
        thread.start();
        thread.join();

        assertThat(heard).containsExactly("a", "b");
    }

    @Test
    void close_queueIsFull_makesSpaceAndNotifiesNobody() {
        listeners.add(heard::add, "full");
        assertThat(listeners.isFull()).isTrue();

        listeners.close();
        tasks.remove().run();

        assertThat(listeners.isFull()).isFalse();
        assertThat(heard).isEmpty();
    }
}
