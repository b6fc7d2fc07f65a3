package io.lockstep.examples;

import io.lockstep.api.RangeRequest;
import io.lockstep.api.RangeRequest.SortOrder;
import io.lockstep.api.RangeRequest.SortTarget;
import io.lockstep.client.Acked;
import io.lockstep.client.ClientException;
import io.lockstep.client.Consistency;
import io.lockstep.client.DefiniteFailure;
import io.lockstep.client.Endpoint;
import io.lockstep.client.Found;
import io.lockstep.client.GetOptions;
import io.lockstep.client.KvClient;
import io.lockstep.client.Served;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/**
 * Players score points while a leaderboard at each member reads the top ten stale. A slightly old board is acceptable,
 * and even a partitioned member can show it. Each read reports its maximum staleness, and the example checks it: the
 * board must contain every score that was acknowledged at least that long ago.
 */
public final class Leaderboard {
    private static final int TOP = 10;

    private final KvClient client;
    private final List<Endpoint> endpoints;
    private final Options options;
    private final ExampleKeyPrefix keyPrefix = ExampleKeyPrefix.fresh("leaderboard");
    private final AckedRevisionLog acknowledged = new AckedRevisionLog();
    private final AtomicLongArray scores;
    private final List<StalenessHistogram> boards;
    private final AtomicReferenceArray<Board> last;
    private final LongAdder written = new LongAdder();
    private final LongAdder tooOld = new LongAdder();
    private final LongAdder wentBack = new LongAdder();
    private final LongAdder failed = new LongAdder();
    private final LongAdder unknown = new LongAdder();

    /** @param players the number of players, 10 to 1000; up to 16 threads write their scores */
    public record Options(int players, Duration time) {
        public Options {
            if (players < TOP || players > 1000) {
                throw new IllegalArgumentException("players is " + players + "; it must be " + TOP + " to 1000");
            }
        }
    }

    /** One line of a board. */
    public record Place(String player, long score) {}

    /**
     * The last board that one member showed.
     *
     * @param top the places, best first
     * @param served how the board was read
     */
    public record Board(String endpoint, List<Place> top, Served served) {}

    /**
     * @param boards the last board of each member that answered
     * @param reads the staleness of the reads at each endpoint, in the client's order
     * @param finalTop the top ten at the end, read linearizably
     * @param expectedTop the top ten according to the players' own records
     * @param tooOld boards that were staler than they reported
     * @param wentBack boards that were older than an earlier board of the same member
     * @param failed calls that definitely had no effect
     * @param unknown writes whose outcome is unknown; if there are any, {@code expectedTop} is not compared
     */
    public record Result(
            List<Board> boards,
            List<StalenessSummary> reads,
            List<Place> finalTop,
            List<Place> expectedTop,
            long written,
            long tooOld,
            long wentBack,
            long failed,
            long unknown) {
        /** Whether every board was as fresh as it reported, and the final board matches the players' records. */
        public boolean holds() {
            boolean same = unknown > 0 || scores(finalTop).equals(scores(expectedTop));
            return same && tooOld == 0 && wentBack == 0;
        }

        /** Only scores are compared, because players with equal scores may appear in any order. */
        private static List<Long> scores(List<Place> top) {
            return top.stream().map(Place::score).toList();
        }
    }

    private Leaderboard(KvClient client, Options options) {
        this.client = client;
        this.endpoints = client.endpoints();
        this.options = options;
        this.scores = new AtomicLongArray(options.players());
        this.boards =
                endpoints.stream().map(endpoint -> new StalenessHistogram()).toList();
        this.last = new AtomicReferenceArray<>(endpoints.size());
    }

    /**
     * Writes scores and reads the boards until the time is up. Blocks.
     *
     * @throws ClientException if reading the final board fails
     */
    public static Result run(KvClient client, Options options) {
        return new Leaderboard(client, options).run();
    }

    private Result run() {
        new SimulatedUsers()
                .add("player", Math.min(16, options.players()), this::score)
                .add("board", endpoints.size(), this::show)
                .run(options.time());
        List<Place> finalTop = top(client.keys().read(keyPrefix.all(), top(Consistency.linearizable())));
        keyPrefix.removeAll(client);
        return new Result(
                IntStream.range(0, endpoints.size())
                        .mapToObj(at -> Optional.ofNullable(last.get(at)))
                        .flatMap(Optional::stream)
                        .toList(),
                boards.stream().map(StalenessHistogram::summary).toList(),
                finalTop,
                expectedTop(),
                written.sum(),
                tooOld.sum(),
                wentBack.sum(),
                failed.sum(),
                unknown.sum());
    }

    /** Each player belongs to one thread, so that a player's scores are written in order. */
    private void score(int first, BooleanSupplier open) {
        int step = Math.min(16, options.players());
        for (int player = first;
                open.getAsBoolean();
                player = player + step < options.players() ? player + step : first) {
            long score = scores.get(player) + ThreadLocalRandom.current().nextLong(1, 100);
            try {
                // Values are sorted by their bytes. Leading zeros make that the numeric order.
                Acked acked = client.keys().put(keyPrefix.prefix() + name(player), String.format("%012d", score));
                scores.set(player, score);
                acknowledged.add(acked.revision().orElseThrow());
                written.increment();
            } catch (ClientException failure) {
                (failure instanceof DefiniteFailure ? failed : unknown).increment();
            }
        }
    }

    private void show(int at, BooleanSupplier open) {
        RangeRequest request = top(Consistency.stale()).toRequest(keyPrefix.all());
        long newest = 0;
        while (open.getAsBoolean()) {
            long sent = acknowledged.now();
            try {
                Found seen = BlockingCalls.at(client, endpoints.get(at), request);
                Served served = seen.served();
                boards.get(at).add(served);
                last.set(at, new Board(endpoints.get(at).toString(), top(seen), served));
                served.staleness()
                        .filter(most -> acknowledged.owed(sent, most) > served.revision())
                        .ifPresent(broken -> tooOld.increment());
                if (served.revision() < newest) {
                    wentBack.increment();
                }
                newest = served.revision();
            } catch (ClientException memberAway) {
                failed.increment();
                newest = 0; // a restarted member may show an older state
            }
        }
    }

    private GetOptions top(Consistency consistency) {
        return GetOptions.DEFAULT
                .withPrefix()
                .limit(TOP)
                .sort(SortTarget.VALUE, SortOrder.DESCEND)
                .consistency(consistency);
    }

    private List<Place> top(Found board) {
        return board.keyValues().stream()
                .map(line -> new Place(
                        line.key().substring(keyPrefix.prefix().length()), ExampleKeyPrefix.number(line.valueBytes())))
                .toList();
    }

    private List<Place> expectedTop() {
        return IntStream.range(0, options.players())
                .filter(player -> scores.get(player) > 0)
                .mapToObj(player -> new Place(name(player), scores.get(player)))
                .sorted((one, other) -> Long.compare(other.score(), one.score()))
                .limit(TOP)
                .toList();
    }

    private static String name(int player) {
        return "player-" + (player + 1);
    }
}
