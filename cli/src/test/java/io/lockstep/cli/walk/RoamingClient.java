package io.lockstep.cli.walk;

import io.lockstep.client.ClientException;
import io.lockstep.client.KvClient;
import io.lockstep.client.WatchOptions;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/**
 * A Java client that has the endpoints of site a and its standbys, and lives through the whole walk with its watch. It
 * also starts an addition just before each action, so that the action meets a write in flight.
 */
final class RoamingClient implements AutoCloseable {
    static final String COUNTER = "count/";

    private static final String WATCHED = "roaming/";
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    /** Each addition has a digit of its own in base 4, so a sum shows how often each one has counted. */
    private static final int DIGITS = 30;

    /**
     * One watch, and the puts that were acknowledged while it ran.
     *
     * @param events filled by the client's thread, and read by the walker's
     */
    private record Watching(
            NavigableMap<Long, String> events,
            NavigableMap<Long, String> puts,
            CompletableFuture<ClientException> ended) {}

    private final World world;
    private final KvClient client;
    private final Map<Long, String> revisions = new HashMap<>();
    private @Nullable Watching watching;
    private CompletableFuture<?> addition = CompletableFuture.completedFuture(null);
    private int additions;

    RoamingClient(World world) {
        this.world = world;
        var builder = KvClient.builder()
                .endpoints(sites().stream().map(WalkMachine::localAddress).toArray(String[]::new))
                .timeout(TIMEOUT);
        client = (world.setup.users() ? builder.credentials(WalkMachine.USER, WalkMachine.PASSWORD) : builder).build();
    }

    private List<WalkMachine> sites() {
        return world.places.stream()
                .filter(place -> world.setup.belongsToA(place.name))
                .toList();
    }

    void startAddition() {
        addition = client.keys().async().add(COUNTER + additions / DIGITS, 1L << (2 * (additions % DIGITS)));
        additions++;
    }

    void finishAddition() {
        addition.handle((sum, failure) -> null).join();
    }

    /** O6: an addition counts at most once, whatever the client had to repeat. */
    static Optional<Violation> findCountedTwice(WalkMachine place, MachineObservation observed) {
        return observed.values(key -> key.startsWith(COUNTER)).values().stream()
                .map(sum -> Long.toString(Long.parseLong(sum), 4))
                .filter(digits -> !digits.matches("[01]*"))
                .findFirst()
                .map(digits -> new Violation("O6 an addition counts twice", digits + " at " + place));
    }

    void write(List<WalkMachine> acceptingSites) {
        if (sites().stream().noneMatch(acceptingSites::contains)) {
            return;
        }
        try {
            Optional<Watching> current = watch();
            String key = WATCHED + world.ledger.nextNumber();
            String value = "r" + world.ledger.nextNumber();
            long revision = client.keys().put(key, value).revision().orElseThrow();
            world.ledger.put(key, value);
            current.ifPresent(watch -> watch.puts().put(revision, value));
            String earlier = revisions.put(revision, value);
            if (earlier != null && world.isOrderly()) {
                throw new Violation("O3 a client sees one revision for two changes", revision + ": " + earlier);
            }
        } catch (ClientException failed) {
            world.note("the roaming client's write fails: " + failed.reason());
        }
    }

    /** Returns the watch if it runs, and starts a new one if the last one has ended. */
    private Optional<Watching> watch() {
        if (watching == null || watching.ended().isDone()) {
            NavigableMap<Long, String> events = new ConcurrentSkipListMap<>();
            CompletableFuture<ClientException> ended = new CompletableFuture<>();
            try {
                client.keys()
                        .watch(
                                WatchOptions.prefix(WATCHED),
                                event -> events.merge(
                                        event.revision(), event.value(), (one, two) -> one + " and " + two),
                                ended::complete);
            } catch (ClientException notStarted) {
                return Optional.empty();
            }
            watching = new Watching(events, new TreeMap<>(), ended);
        }
        return Optional.of(watching);
    }

    /** O3: up to its newest event, the watch has delivered each acknowledged put, and each once. */
    Optional<Violation> findMissedEvent() {
        Watching current = watching;
        if (current == null || current.events().isEmpty() || !world.isOrderly()) {
            return Optional.empty();
        }
        return current.puts().headMap(current.events().lastKey(), true).entrySet().stream()
                .filter(put -> !put.getValue().equals(current.events().get(put.getKey())))
                .findFirst()
                .map(put -> new Violation(
                        "O3 a watch misses or repeats a change without notice",
                        "it was acknowledged as " + put + ", and the watch has " + current.events()));
    }

    @Override
    public void close() {
        client.close();
    }
}
