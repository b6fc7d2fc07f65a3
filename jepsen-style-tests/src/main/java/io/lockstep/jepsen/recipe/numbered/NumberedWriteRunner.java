package io.lockstep.jepsen.recipe.numbered;

import io.lockstep.client.KvClient;
import io.lockstep.harness.network.FlakyClientProxy;
import io.lockstep.harness.process.BackgroundThreadGroup;
import io.lockstep.jepsen.recipe.RecipeUserContext;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Runs the users of numbered writes. Each knows all members, starts at a different one, and has an unreliable network.
 */
public final class NumberedWriteRunner implements AutoCloseable {
    static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final int USERS = 3;

    private final BackgroundThreadGroup background = new BackgroundThreadGroup();
    private final List<FlakyClientProxy> proxies = new ArrayList<>();
    private final List<KvClient> clients = new ArrayList<>();
    private final List<NumberedWriteUser> users = new ArrayList<>();

    public NumberedWriteRunner(List<InetSocketAddress> members, String prefix, long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        List<InetSocketAddress> order = new ArrayList<>(members);
        for (int user = 0; user < USERS; user++) {
            proxies.add(new FlakyClientProxy(order));
            KvClient client = KvClient.builder()
                    .endpoints(proxies.get(user).endpoints())
                    .timeout(TIMEOUT)
                    .nativeTransport(false)
                    .build();
            clients.add(client);
            users.add(new NumberedWriteUser(new RecipeUserContext(
                    client, client.keys(), prefix, "writer" + user, background::isWorking, random.split())));
            Collections.rotate(order, -1);
        }
        users.forEach(background::start);
    }

    /** Stops the users. Call it after all faults are undone. */
    public void settle(long deadlineNanos) {
        proxies.forEach(FlakyClientProxy::heal);
        if (!background.join(deadlineNanos)) {
            background.uncaughtExceptions().add("a write has not ended in time, although all faults are over");
        }
    }

    /** @param newTimelines whether the faults include restores or changes of the leading site */
    public NumberedWriteHistory history(boolean newTimelines) {
        return new NumberedWriteHistory(
                users.stream().flatMap(user -> user.sent().stream()).toList(),
                newTimelines,
                proxies.stream().mapToInt(FlakyClientProxy::breaks).sum(),
                background.uncaughtExceptions());
    }

    @Override
    public void close() {
        background.stop();
        clients.forEach(KvClient::close);
        proxies.forEach(FlakyClientProxy::close);
    }
}
