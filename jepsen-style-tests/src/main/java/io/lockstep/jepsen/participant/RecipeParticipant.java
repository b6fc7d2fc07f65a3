package io.lockstep.jepsen.participant;

import io.lockstep.jepsen.recipe.RecipeUserRunner;
import io.lockstep.jepsen.recipe.managed.ManagedRecipeRunner;
import io.lockstep.jepsen.recipe.numbered.NumberedWriteRunner;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/** Users of the Java client's recipes, as a participant of a test. */
public final class RecipeParticipant implements Participant {
    private final LongConsumer settleByNanos;
    private final Supplier<ParticipantHistory> seen;
    private final Runnable close;

    private RecipeParticipant(LongConsumer settleByNanos, Supplier<ParticipantHistory> seen, Runnable close) {
        this.settleByNanos = settleByNanos;
        this.seen = seen;
        this.close = close;
    }

    /** Starts {@link RecipeUserRunner} at the members' hosts, with all their keys below the prefix. */
    public static RecipeParticipant withOwnLeases(List<String> hosts, int port, String prefix, long seed) {
        var runner = new RecipeUserRunner(
                hosts.stream().map(host -> host + ":" + port).toList(), prefix, seed);
        return new RecipeParticipant(
                runner::settle, () -> ParticipantHistory.ofRecipes(runner.history()), runner::close);
    }

    /** Starts users of the mutex, the latch, the worker, {@code update} and {@code commitOnce}. */
    public static RecipeParticipant managed(List<String> hosts, int port, String prefix, long seed) {
        var runner = new ManagedRecipeRunner(
                hosts.stream().map(host -> new InetSocketAddress(host, port)).toList(), prefix, seed);
        return new RecipeParticipant(
                runner::settle, () -> ParticipantHistory.ofManaged(runner.history()), runner::close);
    }

    /**
     * Wraps users of numbered writes, and closes them at the end. See {@link NumberedWriteRunner#history} for
     * {@code newTimelines}.
     */
    public static RecipeParticipant numbered(NumberedWriteRunner runner, boolean newTimelines) {
        return new RecipeParticipant(
                runner::settle, () -> ParticipantHistory.ofNumbered(runner.history(newTimelines)), runner::close);
    }

    @Override
    public void settle(Duration timeout) {
        settleByNanos.accept(System.nanoTime() + timeout.toNanos());
    }

    @Override
    public ParticipantHistory history() {
        return seen.get();
    }

    @Override
    public void close() {
        close.run();
    }
}
