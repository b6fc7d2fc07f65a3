package io.lockstep.jepsen.participant;

import io.lockstep.jepsen.recipe.RecipeUsers;
import java.time.Duration;
import java.util.List;

/** Users of the Java client's recipes. */
public final class Recipes implements Participant {
    private final RecipeUsers users;

    /**
     * @param hosts the members' hosts, in order
     * @param prefix the prefix of all keys that the users touch
     */
    public Recipes(List<String> hosts, int port, String prefix, long seed) {
        users = new RecipeUsers(hosts.stream().map(host -> host + ":" + port).toList(), prefix, seed);
    }

    @Override
    public void settle(Duration timeout) {
        users.settle(System.nanoTime() + timeout.toNanos());
    }

    @Override
    public void awaitEnd(long lastRevision, Duration timeout) {
        // The users have already ended in settle().
    }

    @Override
    public Seen seen() {
        return Seen.ofRecipes(users.history());
    }

    @Override
    public void close() {
        users.close();
    }
}
