package io.lockstep.node.serve.watch;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.lockstep.api.WatchCreateRequest;
import io.lockstep.api.WatchCreateRequest.FilterType;
import io.lockstep.api.WatchResponse;
import io.lockstep.api.mvcc.Event;
import io.lockstep.node.state.apply.AppliedChanges;
import io.lockstep.node.state.mvcc.ChangeChunk;
import io.lockstep.node.state.mvcc.KeyChange;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Simulates random histories, watchers, slow clients, lost batches, snapshots and compactions. Each watcher must get
 * its events once, in order and in whole revisions (invariant I7). A progress notification never overtakes an event,
 * and only a compaction cancels a watcher. Watchers share responses, but each gets the form that it asked for. Unsent
 * events stay within their budget, and only a stalled stream is reset for it.
 */
class WatchCoreSimulationTest {
    private static final List<String> KEYS = List.of("a", "b", "c", "ca", "cb", "d", "e");
    private static final int STEPS = 800;
    /** A full response and one more revision, also as JSON. */
    private static final int MAX_RESPONSE_BYTES = 4 * 200;

    private static final WatchLimits LIMITS = new WatchLimits(
            1 << 20, 600, new ChangeChunk.Limit(3, 1 << 20, 1 << 20), 4, 1 << 20, 40, 80, Duration.ofDays(1));
    /** The streams need a hub, but the simulation never uses its threads. */
    private static final WatchHub HUB = new WatchHub(LIMITS, () -> {
        throw new IllegalStateException("not asked here");
    });

    @AfterAll
    static void close() {
        HUB.close();
    }

    private static final class Client {
        final RecordingSink sink = new RecordingSink();
        final WatchStream stream = new WatchStream(HUB, sink);
        final List<Expected> watchers = new ArrayList<>();
    }

    private record Expected(long id, WatchRange range, WatchCreateRequest request, long from) {
        boolean wants(KeyChange change, long to) {
            boolean filtered =
                    request.getFiltersList().contains(change.put() == null ? FilterType.NODELETE : FilterType.NOPUT);
            return change.revision() >= from && change.revision() <= to && range.contains(change.key()) && !filtered;
        }
    }

    private final History history = new History();
    private final WatchCore core = new WatchCore(LIMITS, history::revision, bound -> 0);
    private final Deque<AppliedChanges> queue = new ArrayDeque<>();
    private final List<Client> clients = new ArrayList<>();
    private CatchUpRead asked;
    private CatchUpRead.Found found;
    private boolean lost;
    private long nowNanos;

    @ParameterizedTest
    @ValueSource(
            longs = {
                1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16, 17, 18, 19, 20, 21, 22, 23, 24, 25, 26, 27, 28,
                29, 30
            })
    void anyHistory_everyWatcherHearsItOnceInOrder(long seed) {
        Random random = new Random(seed);
        for (int i = 0; i < STEPS; i++) {
            step(random);
            notifyPromptly();
            checkMemory();
        }
        settle();
        clients.forEach(client -> client.watchers.forEach(watcher -> checkWhole(client, watcher)));
        assertThat(core.unsynced()).isZero();
        assertThat(core.stats(0).unsentBytes()).isZero();
    }

    private void checkMemory() {
        long real = RecordingSink.unsentBytes(
                clients.stream().map(client -> client.sink).toList());
        assertThat(core.stats(0).unsentBytes()).isBetween(real, LIMITS.maxUnsentBytes() + 2 * MAX_RESPONSE_BYTES);
    }

    private void tick() {
        nowNanos += RecordingSink.STALL_NANOS / 2;
        core.tick(nowNanos);
        for (Client client : List.copyOf(clients)) {
            if (client.sink.discarded) {
                assertThat(client.sink.paused).as("a reset stream was stalled").isTrue();
                client.watchers.forEach(watcher -> checkUpTo(client, watcher, 0));
                core.close(client.stream);
                clients.remove(client);
            }
        }
    }

    private void step(Random random) {
        switch (random.nextInt(17)) {
            case 0, 1, 2 -> write(random);
            case 3, 4 -> drain();
            case 5 -> create(random);
            case 6 -> cancel(random);
            case 7 -> pick(random).sink.mayTake = random.nextInt(4);
            case 8 -> letRead(pick(random));
            case 9 -> ask();
            case 10 -> read();
            case 11 -> bring();
            case 12 -> progress(random);
            case 13 -> pick(random).sink.paused = true;
            case 14, 15 -> tick();
            default -> rare(random);
        }
    }

    private void rare(Random random) {
        if (random.nextInt(4) == 0) {
            long newest = history.revision;
            history.compactRevision = Math.max(history.compactRevision, newest - random.nextInt(10));
        } else if (random.nextInt(6) == 0) {
            queue.clear();
            core.lost();
        }
    }

    private void write(Random random) {
        List<List<String>> revisions = new ArrayList<>();
        for (int i = random.nextInt(3); i >= 0; i--) {
            TreeSet<String> keys = new TreeSet<>();
            for (int k = random.nextInt(3); k >= 0; k--) {
                keys.add(KEYS.get(random.nextInt(KEYS.size())));
            }
            revisions.add(keys.stream()
                    .map(key -> random.nextInt(4) == 0 ? "-" + key : key)
                    .toList());
        }
        AppliedChanges batch = history.batch(revisions);
        if (random.nextInt(10) == 0) {
            lost = true;
        } else {
            queue.add(batch);
        }
    }

    private void drain() {
        if (lost) {
            lost = false;
            queue.clear();
            core.lost();
        }
        while (!queue.isEmpty()) {
            core.changes(queue.remove());
        }
    }

    private void create(Random random) {
        Client client = pick(random);
        String key = KEYS.get(random.nextInt(KEYS.size()));
        WatchCreateRequest.Builder request = WatchCreateRequest.newBuilder().setKey(ByteString.copyFromUtf8(key));
        switch (random.nextInt(3)) {
            case 0 -> request.setRangeEnd(ByteString.copyFromUtf8(key + "~"));
            case 1 -> request.setRangeEnd(ByteString.copyFrom(new byte[1]));
            default -> {}
        }
        if (random.nextBoolean()) {
            request.setStartRevision(Math.max(1, history.revision + 3 - random.nextInt(12)));
        }
        if (random.nextInt(4) == 0) {
            request.addFilters(random.nextBoolean() ? FilterType.NOPUT : FilterType.NODELETE);
        }
        WatchCreateRequest built = request.setPrevKv(random.nextInt(3) == 0)
                .setWithStamps(random.nextInt(4) == 0)
                .setFragment(random.nextInt(3) == 0)
                .setProgressNotify(!client.sink.json)
                .build();
        long now = history.revision;
        int before = client.sink.responses.size();
        core.create(client.stream, built);
        WatchResponse created = client.sink.responses.get(before).response();
        assertThat(created.getCreated()).isTrue();
        assertThat(client.sink.responses.get(before).revision()).isEqualTo(now);
        client.watchers.add(new Expected(
                created.getWatchId(),
                WatchRange.of(built.getKey(), built.getRangeEnd()),
                built,
                built.getStartRevision() == 0 ? now + 1 : built.getStartRevision()));
    }

    private void cancel(Random random) {
        Client client = pick(random);
        if (!client.watchers.isEmpty() && random.nextInt(3) == 0) {
            core.cancel(
                    client.stream,
                    client.watchers.get(random.nextInt(client.watchers.size())).id());
        }
    }

    private Client pick(Random random) {
        if (clients.size() < 4) {
            Client client = new Client();
            client.sink.connection = random.nextInt(3);
            client.sink.json = random.nextInt(4) == 0;
            clients.add(client);
        }
        return clients.get(random.nextInt(clients.size()));
    }

    private void letRead(Client client) {
        client.sink.mayTake = Integer.MAX_VALUE;
        client.sink.resume();
        core.ready(client.stream);
    }

    private void ask() {
        if (asked == null && found == null) {
            asked = core.nextCatchUp();
        }
    }

    private void read() {
        if (asked != null) {
            found = asked.read(history, LIMITS.history());
            asked = null;
        }
    }

    private void bring() {
        if (found != null) {
            core.caughtUp(found);
            found = null;
        }
    }

    private void progress(Random random) {
        Client client = pick(random);
        checkNotifications(() -> core.progress(client.stream, nowNanos));
    }

    private void notifyPromptly() {
        nowNanos += PromptProgress.MIN_PAUSE_NANOS;
        checkNotifications(() -> core.notifyPromptly(nowNanos));
    }

    private void checkNotifications(Runnable notify) {
        List<Integer> before =
                clients.stream().map(client -> client.sink.responses.size()).toList();
        notify.run();
        for (int i = 0; i < clients.size(); i++) {
            Client client = clients.get(i);
            for (RecordingSink.Response response :
                    client.sink.responses.subList(before.get(i), client.sink.responses.size())) {
                assertThat(response.response().getWatchId()).isEqualTo(-1);
                client.watchers.forEach(watcher -> checkUpTo(client, watcher, response.revision()));
            }
        }
    }

    private void settle() {
        drain();
        clients.forEach(this::letRead);
        for (int i = 0; i < 2000; i++) {
            tick();
            ask();
            read();
            bring();
            drain();
        }
    }

    private void checkWhole(Client client, Expected watcher) {
        checkUpTo(client, watcher, history.revision);
        checkResponses(client, watcher);
    }

    /** Checks that the watcher got exactly its events up to the revision, or a prefix of them if it has ended. */
    private void checkUpTo(Client client, Expected watcher, long revision) {
        List<String> heard = client.sink.of(watcher.id());
        List<String> expected = history.changes.stream()
                .filter(change -> watcher.wants(change, history.revision))
                .map(WatchCoreSimulationTest::text)
                .toList();
        assertThat(heard)
                .as("what watcher %s heard", watcher)
                .isEqualTo(expected.subList(0, Math.min(heard.size(), expected.size())));
        if (!isOver(client, watcher)) {
            long atLeast = history.changes.stream()
                    .filter(change -> watcher.wants(change, revision))
                    .count();
            assertThat(heard.size()).as("events that watcher %s heard", watcher).isGreaterThanOrEqualTo((int) atLeast);
        }
    }

    private static boolean isOver(Client client, Expected watcher) {
        return client.sink.responses.stream()
                .anyMatch(response -> response.response().getWatchId() == watcher.id()
                        && response.response().getCanceled());
    }

    private void checkResponses(Client client, Expected watcher) {
        boolean over = false;
        long last = 0;
        boolean inFragments = false;
        for (RecordingSink.Response response : client.sink.responses) {
            if (response.response().getWatchId() != watcher.id()) {
                continue;
            }
            assertThat(over).as("nothing follows the end").isFalse();
            over = response.response().getCanceled();
            if (over && response.response().getCompactRevision() != 0) {
                assertThat(response.revision()).isZero();
            }
            List<Event> events = response.response().getEventsList();
            if (!events.isEmpty()) {
                assertThat(events.get(0).getKv().getModRevision())
                        .as("no revision in two answers")
                        .isGreaterThan(inFragments ? last - 1 : last);
                inFragments = response.response().getFragment();
                checkForm(response.response(), watcher.request());
                last = events.get(events.size() - 1).getKv().getModRevision();
                assertThat(response.revision()).isGreaterThanOrEqualTo(last);
            }
        }
    }

    private static void checkForm(WatchResponse response, WatchCreateRequest request) {
        if (!request.getFragment()) {
            assertThat(response.getFragment()).isFalse();
        } else if (response.getEventsCount() > 1) {
            assertThat(response.getSerializedSize()).isLessThan(LIMITS.fragmentBytes());
        }
        assertThat(response.getEventsList())
                .allMatch(event -> event.hasPrevKv() == request.getPrevKv(), "has prev_kv as asked")
                .allMatch(event -> event.getAuthor().isEmpty() != request.getWithStamps(), "has a stamp as asked");
    }

    private static String text(KeyChange change) {
        return change.revision()
                + (change.put() == null ? "-" : "+")
                + change.key().toStringUtf8();
    }
}
