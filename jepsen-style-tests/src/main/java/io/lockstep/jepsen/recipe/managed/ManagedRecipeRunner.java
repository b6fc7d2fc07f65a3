package io.lockstep.jepsen.recipe.managed;

import io.lockstep.client.ClientException;
import io.lockstep.client.Keyspace;
import io.lockstep.client.KvClient;
import io.lockstep.client.Lease;
import io.lockstep.client.Mutex;
import io.lockstep.client.QueueWorker;
import io.lockstep.client.WorkQueue;
import io.lockstep.harness.network.FlakyClientProxy;
import io.lockstep.harness.process.BackgroundThreadGroup;
import io.lockstep.harness.process.Wait;
import io.lockstep.jepsen.recipe.RecipeUserContext;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Function;

/**
 * Runs instances of an application that uses a mutex, a latch, a worker, {@code update} and {@code commitOnce}. Each
 * instance has its own client and {@link FlakyClientProxy}. One client knows all members. Each other client knows a
 * single member, so that member's faults hit the client too.
 */
public final class ManagedRecipeRunner implements AutoCloseable {
    private static final int POLL_MILLIS = 100;
    private static final Duration READERS_TTL = Duration.ofSeconds(30);

    private final String prefix;
    private final SplittableRandom random;
    private final BackgroundThreadGroup background = new BackgroundThreadGroup();
    private final List<FlakyClientProxy> proxies = new ArrayList<>();
    private final List<KvClient> clients = new ArrayList<>();
    private final List<MutexUser> mutexUsers = new ArrayList<>();
    private final List<LatchUser> latchUsers = new ArrayList<>();
    private final List<UpdateUser> updateUsers = new ArrayList<>();
    private final List<QueueProducer> producers = new ArrayList<>();
    private final List<QueueJobHandler> handlers = new ArrayList<>();
    private final List<QueueWorker> workers = new ArrayList<>();
    private final List<String> surprises = new ArrayList<>();
    private final List<DeadLetter> deadLetters = new ArrayList<>();

    private boolean emptied;

    /** @param prefix the prefix of all keys */
    public ManagedRecipeRunner(List<InetSocketAddress> members, String prefix, long seed) {
        this.prefix = prefix;
        this.random = new SplittableRandom(seed);
        startInstance(members);
        members.forEach(member -> startInstance(List.of(member)));
    }

    private void startInstance(List<InetSocketAddress> members) {
        FlakyClientProxy proxy = new FlakyClientProxy(members);
        KvClient client = KvClient.builder()
                .endpoints(proxy.endpoints().toArray(String[]::new))
                .leaseTtl(RecipeUserContext.TTL)
                // Half of the instances use idempotency keys, as they would with etcd.
                .numberedWrites(clients.size() % 2 == 0)
                .nativeTransport(false)
                .build();
        String instance = "c" + clients.size() + ".";
        proxies.add(proxy);
        clients.add(client);
        Keyspace keys = client.keys().withPrefix(prefix);
        Function<String, RecipeUserContext> place = job ->
                new RecipeUserContext(client, keys, prefix, instance + job, background::isWorking, random.split());
        // Two threads share one Mutex object, and a third thread has its own object for the same mutex.
        Mutex shared = keys.mutex(MutexUser.NAME);
        start(mutexUsers, new MutexUser(place.apply("thread0"), shared));
        start(mutexUsers, new MutexUser(place.apply("thread1"), shared));
        start(mutexUsers, new MutexUser(place.apply("thread2"), keys.mutex(MutexUser.NAME)));
        start(latchUsers, new LatchUser(place.apply("latch"), proxy));
        start(updateUsers, new UpdateUser(place.apply("updater")));
        start(producers, new QueueProducer(place.apply("producer")));
        QueueJobHandler handler = new QueueJobHandler(place.apply("worker"));
        handlers.add(handler);
        // The retry delay alternates between workers: every second worker retries at once.
        workers.add(handler.worker(Duration.ofSeconds(workers.size() % 2)).start());
    }

    private <U extends Runnable> void start(List<U> users, U user) {
        users.add(user);
        background.start(user);
    }

    /**
     * Stops the users, reads the final numbers, and lets the workers empty the queue. Call it after all faults are
     * undone.
     */
    public void settle(long deadlineNanos) {
        proxies.forEach(FlakyClientProxy::heal);
        if (!background.join(deadlineNanos)) {
            surprises.add("a user has not ended in time, although all faults are over");
        }
        mutexUsers.get(0).read();
        updateUsers.get(0).read();
        do {
            Wait.millis(POLL_MILLIS);
            emptied = readIfEmpty(clients.get(0).keys().withPrefix(prefix));
        } while (!emptied && System.nanoTime() - deadlineNanos < 0);
        workers.forEach(QueueWorker::close);
    }

    /** Reads the dead letters if the queue is empty. Returns whether that has succeeded. */
    private boolean readIfEmpty(Keyspace keys) {
        WorkQueue queue = keys.queue(QueueJobHandler.QUEUE);
        try {
            return queue.length() == 0 && readDeadLetters(keys, queue.deadLetters());
        } catch (ClientException askAgain) {
            return false;
        }
    }

    /** Takes each dead letter, because only a taken item reports its attempts. The items return when the lease ends. */
    private boolean readDeadLetters(Keyspace keys, WorkQueue dead) {
        deadLetters.clear();
        try (Lease lease = keys.openLease(READERS_TTL)) {
            for (long left = dead.length(); left > 0; left--) {
                Optional<WorkQueue.Item> item = dead.take(lease, RecipeUserContext.TIMEOUT);
                if (item.isEmpty()) {
                    return false;
                }
                int attempts =
                        item.get().failure().map(WorkQueue.Failure::attempts).orElse(0);
                deadLetters.add(new DeadLetter(item.get().value(), attempts));
            }
            return true;
        }
    }

    /** Returns what the users did. Call it after {@link #settle}. */
    public ManagedRecipeHistory history() {
        List<String> silent = latchUsers.stream()
                .filter(user -> !user.ledAgain())
                .map(LatchUser::name)
                .toList();
        return new ManagedRecipeHistory(
                prefix,
                new ManagedRecipeHistory.OfMutex(
                        all(mutexUsers, MutexUser::holds), all(mutexUsers, MutexUser::increments)),
                new ManagedRecipeHistory.OfLatch(all(latchUsers, LatchUser::terms), silent),
                new ManagedRecipeHistory.OfUpdate(
                        all(updateUsers, UpdateUser::calls), all(updateUsers, UpdateUser::additions)),
                new ManagedRecipeHistory.OfQueue(
                        all(producers, QueueProducer::added),
                        all(handlers, QueueJobHandler::attempts),
                        deadLetters,
                        emptied),
                new ManagedRecipeHistory.OfClients(
                        proxies.stream().mapToInt(FlakyClientProxy::cuts).sum(),
                        proxies.stream().mapToInt(FlakyClientProxy::breaks).sum(),
                        all(List.of(background.uncaughtExceptions(), surprises), Function.identity())));
    }

    private static <U, R> List<R> all(List<U> users, Function<U, List<R>> records) {
        return users.stream().flatMap(user -> records.apply(user).stream()).toList();
    }

    @Override
    public void close() {
        background.stop();
        proxies.forEach(FlakyClientProxy::heal);
        clients.forEach(KvClient::close);
        proxies.forEach(FlakyClientProxy::close);
    }
}
