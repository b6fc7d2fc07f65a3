package io.lockstep.jepsen.participant;

import io.lockstep.jepsen.recipe.RecipeUsers;
import io.lockstep.jepsen.recipe.managed.ManagedUsers;
import io.lockstep.jepsen.recipe.numbered.NumberedUsers;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/** Users of the Java client's recipes, as a participant of a test. */
public final class Recipes implements Participant {
    private final LongConsumer settleByNanos;
    private final Supplier<Seen> seen;
    private final Runnable close;

    private Recipes(LongConsumer settleByNanos, Supplier<Seen> seen, Runnable close) {
        this.settleByNanos = settleByNanos;
        this.seen = seen;
        this.close = close;
    }

    /** Starts {@link RecipeUsers} at the members' hosts, with all their keys below the prefix. */
    public static Recipes withOwnLeases(List<String> hosts, int port, String prefix, long seed) {
        var users =
                new RecipeUsers(hosts.stream().map(host -> host + ":" + port).toList(), prefix, seed);
        return new Recipes(users::settle, () -> Seen.ofRecipes(users.history()), users::close);
    }

    /** Starts users of the mutex, the latch, the worker, {@code update} and {@code commitOnce}. */
    public static Recipes managed(List<String> hosts, int port, String prefix, long seed) {
        var users = new ManagedUsers(
                hosts.stream().map(host -> new InetSocketAddress(host, port)).toList(), prefix, seed);
        return new Recipes(users::settle, () -> Seen.ofManaged(users.history()), users::close);
    }

    /** Wraps users of numbered writes, and closes them in the end. See {@link NumberedUsers#history} for the flag. */
    public static Recipes numbered(NumberedUsers users, boolean newTimelines) {
        return new Recipes(users::settle, () -> Seen.ofNumbered(users.history(newTimelines)), users::close);
    }

    @Override
    public void settle(Duration timeout) {
        settleByNanos.accept(System.nanoTime() + timeout.toNanos());
    }

    @Override
    public Seen seen() {
        return seen.get();
    }

    @Override
    public void close() {
        close.run();
    }
}
