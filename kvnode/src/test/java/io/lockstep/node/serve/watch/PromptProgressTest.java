package io.lockstep.node.serve.watch;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.lockstep.api.WatchCreateRequest;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

/** Tests which streams get progress notifications that they did not request, and how many. */
class PromptProgressTest {
    private static final WatchLimits LIMITS = WatchLimits.of(1 << 20, Duration.ofMinutes(10));
    private static final WatchHub HUB = new WatchHub(LIMITS, () -> {
        throw new IllegalStateException("not asked here");
    });
    private static final long MILLI = TimeUnit.MILLISECONDS.toNanos(1);

    private final History history = new History();
    private final WatchCore core = new WatchCore(LIMITS, history::revision, bound -> 0);
    private long nowNanos = -5 * MILLI;

    @AfterAll
    static void close() {
        HUB.close();
    }

    private final class Client {
        final RecordingSink sink = new RecordingSink();
        final WatchStream stream = new WatchStream(HUB, sink);

        Client watch(boolean progressNotify) {
            core.create(
                    stream,
                    WatchCreateRequest.newBuilder()
                            .setKey(ByteString.copyFromUtf8("a"))
                            .setProgressNotify(progressNotify)
                            .build());
            return this;
        }

        Client request() {
            core.progress(stream, nowNanos);
            return this;
        }

        List<Long> notified() {
            return sink.responses.stream()
                    .filter(response -> response.response().getWatchId() == WatchStream.NO_WATCHER)
                    .map(RecordingSink.Response::revision)
                    .toList();
        }
    }

    /** Lets time pass, changes a key, and returns the time until the next round. */
    private long change(long afterNanos, String key) {
        nowNanos += afterNanos;
        core.changes(history.batch(List.of(List.of(key))));
        return core.notifyPromptly(nowNanos);
    }

    @Test
    void streamThatRequested_isNotifiedOfEachRevision_untilItsRequestIsOld() {
        Client client = new Client().watch(true).request();

        change(0, "other");
        change(PromptProgress.REQUEST_LIFETIME_NANOS / 2, "other");
        change(PromptProgress.REQUEST_LIFETIME_NANOS / 2, "other");

        assertThat(client.notified()).containsExactly(1L, 2L, 3L);
    }

    @Test
    void streamWithoutRequestOrWithAPlainWatcher_getsWhatEtcdSends() {
        Client silent = new Client().watch(true);
        Client mixed = new Client().watch(true).watch(false).request();
        Client mixedLater = new Client().watch(true).request().watch(false);

        change(0, "other");

        assertThat(silent.notified()).isEmpty();
        assertThat(mixed.notified()).containsExactly(1L);
        assertThat(mixedLater.notified()).containsExactly(1L);
    }

    @Test
    void revisionsDuringAPause_getOneNotificationAfterIt() {
        Client client = new Client().watch(true).request();
        assertThat(change(0, "other")).isZero();
        change(MILLI, "other");

        long waitNanos = change(MILLI, "other");

        assertThat(waitNanos).isEqualTo(PromptProgress.MIN_PAUSE_NANOS - 2 * MILLI);
        assertThat(core.notifyPromptly(nowNanos + waitNanos)).isZero();
        assertThat(client.notified()).containsExactly(1L, 2L, 4L);
    }

    @Test
    void eventOfTheNotifiedRevision_comesFirst() {
        nowNanos = System.nanoTime();
        Client client = new Client().watch(true).request();
        client.sink.responses.clear();

        change(0, "a");

        assertThat(client.sink.responses)
                .extracting(response -> response.response().getEventsCount())
                .containsExactly(1, 0);
    }

    @Test
    void watcherThatLacksAnEvent_isNotNotified() {
        Client client = new Client().watch(true).request();
        client.sink.mayTake = 0;
        change(0, "a");
        client.sink.mayTake = Integer.MAX_VALUE;

        change(20 * MILLI, "other");

        assertThat(client.sink.of(0)).isEmpty();
        assertThat(client.notified()).containsExactly(1L);
    }

    @Test
    void clientThatDoesNotRead_getsNoBacklogOfNotifications() {
        Client client = new Client().watch(true).request();
        client.sink.mayTake = 0;

        change(0, "other");

        assertThat(client.notified()).containsExactly(1L);
    }

    @Test
    void manyStreamsUnderConstantWrites_shareAtMostAThousandNotificationsASecond() {
        List<Client> clients = Stream.generate(() -> new Client().watch(true).request())
                .limit(300)
                .toList();

        for (int i = 0; i < 1_000; i++) {
            change(MILLI, "other");
            if (i % 100 == 99) {
                clients.forEach(Client::request);
            }
        }

        int requests = 11;
        assertThat(clients)
                .allSatisfy(client -> assertThat(client.notified()).hasSizeBetween(requests + 1, requests + 4));
    }

    @Test
    void manyStreamsAfterTheLastWrite_areAllNotifiedOfIt_alsoIfOthersLeave() {
        List<Client> clients = Stream.generate(() -> new Client().watch(true).request())
                .limit(150)
                .toList();

        long waitNanos = change(0, "other");
        clients.subList(0, 60).forEach(client -> core.close(client.stream));
        while (waitNanos > 0) {
            nowNanos += waitNanos;
            waitNanos = core.notifyPromptly(nowNanos);
        }

        assertThat(clients.subList(60, 150))
                .allSatisfy(client -> assertThat(client.notified()).containsExactly(1L, 2L));
    }
}
