package io.lockstep.jepsen.participant;

import io.lockstep.jepsen.recipe.managed.ManagedUsers;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;

/** Users of the Java client's mutex, latch, worker, {@code update} and {@code commitOnce}. */
public final class ManagedRecipes implements Participant {
    private final ManagedUsers users;

    /**
     * @param hosts the members' hosts, in order
     * @param prefix the prefix of all keys that the users touch
     */
    public ManagedRecipes(List<String> hosts, int port, String prefix, long seed) {
        users = new ManagedUsers(
                hosts.stream().map(host -> new InetSocketAddress(host, port)).toList(), prefix, seed);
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
        return Seen.ofManaged(users.history());
    }

    @Override
    public void close() {
        users.close();
    }
}
