package io.lockstep.bench.compare;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;

/** The results of a measurement that is repeated in rounds, one result for each round. */
public record RoundResults<R>(List<R> results) {
    /** Measures one side of a comparison once. Rounds are numbered from 1. */
    public interface Trial<S, R> {
        R run(S side, int round) throws IOException, InterruptedException;
    }

    /**
     * Measures each side once a round, and returns the results of each, in the same order. The runs of a round are
     * adjacent, and each round starts with the next side, so that changes in the machine's speed affect all alike.
     */
    public static <S, R> List<RoundResults<R>> inTurn(int rounds, List<S> sides, Trial<S, R> trial)
            throws IOException, InterruptedException {
        return inTurn(rounds, sides, round -> {}, trial);
    }

    /** @param progress receives the number of each round before it starts */
    public static <S, R> List<RoundResults<R>> inTurn(
            int rounds, List<S> sides, IntConsumer progress, Trial<S, R> trial)
            throws IOException, InterruptedException {
        List<RoundResults<R>> all = sides.stream()
                .map(side -> new RoundResults<R>(new ArrayList<>()))
                .toList();
        for (int round = 0; round < rounds; round++) {
            progress.accept(round + 1);
            for (int turn = 0; turn < sides.size(); turn++) {
                int side = (round + turn) % sides.size();
                all.get(side).results.add(trial.run(sides.get(side), round + 1));
            }
        }
        return all;
    }

    /** Measures a single side. */
    public static <S, R> RoundResults<R> of(int rounds, S side, Trial<S, R> trial)
            throws IOException, InterruptedException {
        return inTurn(rounds, List.of(side), trial).get(0);
    }

    /** Returns the results at these indexes, which may repeat. */
    RoundResults<R> only(int[] indexes) {
        return new RoundResults<>(IntStream.of(indexes).mapToObj(results::get).toList());
    }

    public MinMedianMax spread(ToDoubleFunction<R> value) {
        return MinMedianMax.of(results.stream().map(value::applyAsDouble).toList());
    }

    public double median(ToDoubleFunction<R> value) {
        return spread(value).median();
    }

    /** Divides each round's value by that of the same round in {@code base}. */
    public MinMedianMax ratioTo(RoundResults<R> base, ToDoubleFunction<R> value) {
        return MinMedianMax.of(IntStream.range(0, results.size())
                .mapToObj(i -> value.applyAsDouble(results.get(i)) / value.applyAsDouble(base.results.get(i)))
                .toList());
    }

    public long sum(ToLongFunction<R> value) {
        return results.stream().mapToLong(value).sum();
    }
}
