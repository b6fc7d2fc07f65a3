package io.lockstep.jepsen.participant;

import io.lockstep.jepsen.recipe.managed.ManagedUsers;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;

/** Users of the Java client's mutex, latch, worker, {@code update} and {@code commitOnce}. */
public final class ManagedRecipes implements Participant {
    private final ManagedUsers users;

    /**
     * @param hosts of the members, in order
     * @param prefix of all keys that they use
     */
    public ManagedRecipes(List<String> hosts, int port, String prefix, long seed) {
        users = new ManagedUsers(
                hosts.stream().map(host -> new InetSocketAddress(host, port)).toList(), prefix, seed);
    }

    @Override
    public void settle(Duration patience) {
        users.settle(System.nanoTime() + patience.toNanos());
    }

    @Override
    public void awaitEnd(long lastRevision, Duration patience) {
        // They have ended before the log was read.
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
