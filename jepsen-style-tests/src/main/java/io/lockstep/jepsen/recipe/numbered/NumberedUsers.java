package io.lockstep.jepsen.recipe.numbered;

import io.lockstep.client.KvClient;
import io.lockstep.harness.network.Uplink;
import io.lockstep.harness.process.Crew;
import io.lockstep.jepsen.recipe.Workplace;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Runs the users of numbered writes. Each knows all members, starts at a different one, and has an unreliable network.
 */
public final class NumberedUsers implements AutoCloseable {
    static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final int USERS = 3;

    private final Crew crew = new Crew();
    private final List<Uplink> uplinks = new ArrayList<>();
    private final List<KvClient> clients = new ArrayList<>();
    private final List<NumberedUser> users = new ArrayList<>();

    public NumberedUsers(List<InetSocketAddress> members, String prefix, long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        List<InetSocketAddress> order = new ArrayList<>(members);
        for (int user = 0; user < USERS; user++) {
            uplinks.add(new Uplink(order));
            KvClient client = KvClient.builder()
                    .endpoints(uplinks.get(user).endpoints())
                    .timeout(TIMEOUT)
                    .nativeTransport(false)
                    .build();
            clients.add(client);
            users.add(new NumberedUser(
                    new Workplace(client, client.keys(), prefix, "writer" + user, crew::isWorking, random.split())));
            Collections.rotate(order, -1);
        }
        users.forEach(crew::start);
    }

    /** Stops the users. Call it after all faults are undone. */
    public void settle(long deadlineNanos) {
        uplinks.forEach(Uplink::heal);
        if (!crew.join(deadlineNanos)) {
            crew.surprises().add("a write has not ended in time, although all faults are over");
        }
    }

    /** @param newTimelines whether the faults include restores or changes of the leading site */
    public NumberedHistory history(boolean newTimelines) {
        return new NumberedHistory(
                users.stream().flatMap(user -> user.sent().stream()).toList(),
                newTimelines,
                uplinks.stream().mapToInt(Uplink::breaks).sum(),
                crew.surprises());
    }

    @Override
    public void close() {
        crew.stop();
        clients.forEach(KvClient::close);
        uplinks.forEach(Uplink::close);
    }
}
