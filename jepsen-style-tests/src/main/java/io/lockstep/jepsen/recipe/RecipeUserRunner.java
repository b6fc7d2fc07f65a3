package io.lockstep.jepsen.recipe;

import io.lockstep.client.KvClient;
import io.lockstep.harness.process.BackgroundThreadGroup;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/**
 * Runs all users of recipes, each on its own thread. The barrier's parties, which depend on each other, and half of the
 * other users have a client that knows all members. The rest know a single member, so they lose their leases when that
 * member is down for a while.
 */
public final class RecipeUserRunner implements AutoCloseable {
    private static final int HOLD_USERS = 5;
    private static final int PARTIES = 3;
    private static final int COUNTER_USERS = 3;
    private static final int QUEUE_USERS = 3;

    private final List<KvClient> clients;
    private final String prefix;
    private final SplittableRandom random;
    private final List<LockAndSemaphoreUser> holdUsers;
    private final List<BarrierUser> barrierUsers;
    private final List<CounterUser> counterUsers;
    private final List<QueueUser> queueUsers;
    private final BackgroundThreadGroup background = new BackgroundThreadGroup();

    private boolean emptied;

    /**
     * @param members the members' addresses, each as {@code host:port}
     * @param prefix the prefix of all keys
     */
    public RecipeUserRunner(List<String> members, String prefix, long seed) {
        this.prefix = prefix;
        this.random = new SplittableRandom(seed);
        this.clients = new ArrayList<>(
                members.stream().map(member -> connect(List.of(member))).toList());
        clients.add(connect(members));
        holdUsers = numbers(HOLD_USERS)
                .mapToObj(i -> new LockAndSemaphoreUser(context("holder", i), HOLD_USERS))
                .toList();
        barrierUsers = numbers(PARTIES)
                .mapToObj(i -> new BarrierUser(context("party" + i, clients.get(clients.size() - 1)), i, PARTIES))
                .toList();
        counterUsers = numbers(COUNTER_USERS)
                .mapToObj(i -> new CounterUser(context("adder", i)))
                .toList();
        queueUsers = numbers(QUEUE_USERS)
                .mapToObj(i -> new QueueUser(context("worker", i)))
                .toList();
        holdUsers.forEach(background::start);
        barrierUsers.forEach(background::start);
        counterUsers.forEach(background::start);
        queueUsers.forEach(background::start);
    }

    private static IntStream numbers(int count) {
        return IntStream.range(0, count);
    }

    private static KvClient connect(List<String> members) {
        return KvClient.builder()
                .endpoints(members.toArray(String[]::new))
                .nativeTransport(false)
                .build();
    }

    private RecipeUserContext context(String job, int number) {
        int last = clients.size() - 1;
        return context(job + number, clients.get(number % 2 == 0 ? last : number % last));
    }

    private RecipeUserContext context(String name, KvClient client) {
        return new RecipeUserContext(
                client, client.keys().withPrefix(prefix), prefix, name, background::isWorking, random.split());
    }

    /** Stops the users, reads the counter and empties the queue. Call it after all faults are undone. */
    public void settle(long deadlineNanos) {
        background.join(deadlineNanos);
        counterUsers.get(0).read();
        emptied = queueUsers.get(0).drain(deadlineNanos);
    }

    /** Returns what the users did. Call it after {@link #settle}. */
    public RecipeHistory history() {
        return new RecipeHistory(
                holdUsers.stream().flatMap(user -> user.holds().stream()).toList(),
                PARTIES,
                barrierUsers.stream().flatMap(user -> user.visits().stream()).toList(),
                counterUsers.stream().flatMap(user -> user.additions().stream()).toList(),
                prefix + QueueUser.FINISHED,
                queueUsers.stream().flatMap(user -> user.added().stream()).toList(),
                queueUsers.stream().flatMap(user -> user.taken().stream()).toList(),
                emptied,
                background.uncaughtExceptions());
    }

    @Override
    public void close() {
        background.stop();
        clients.forEach(KvClient::close);
    }
}
