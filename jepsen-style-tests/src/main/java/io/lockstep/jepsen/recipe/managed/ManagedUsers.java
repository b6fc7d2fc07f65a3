package io.lockstep.jepsen.recipe.managed;

import io.lockstep.client.ClientException;
import io.lockstep.client.Keyspace;
import io.lockstep.client.KvClient;
import io.lockstep.client.Lease;
import io.lockstep.client.Mutex;
import io.lockstep.client.QueueWorker;
import io.lockstep.client.WorkQueue;
import io.lockstep.harness.network.Uplink;
import io.lockstep.harness.process.Crew;
import io.lockstep.harness.process.Pause;
import io.lockstep.jepsen.recipe.Workplace;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Function;

/**
 * Instances of an application that uses a mutex, a latch, a worker, {@code update} and {@code commitOnce}. Each
 * instance has its own client and {@link Uplink}. One client knows all members. Each other client knows a single
 * member, so that member's faults hit the client too.
 */
public final class ManagedUsers implements AutoCloseable {
    private static final int POLL_MILLIS = 100;
    private static final Duration READERS_TTL = Duration.ofSeconds(30);

    private final String prefix;
    private final SplittableRandom random;
    private final Crew crew = new Crew();
    private final List<Uplink> uplinks = new ArrayList<>();
    private final List<KvClient> clients = new ArrayList<>();
    private final List<MutexUser> mutexUsers = new ArrayList<>();
    private final List<LatchUser> latchUsers = new ArrayList<>();
    private final List<UpdateUser> updateUsers = new ArrayList<>();
    private final List<Producer> producers = new ArrayList<>();
    private final List<Handler> handlers = new ArrayList<>();
    private final List<QueueWorker> workers = new ArrayList<>();
    private final List<String> surprises = new ArrayList<>();
    private final List<DeadLetter> deadLetters = new ArrayList<>();

    private boolean emptied;

    /** @param prefix the prefix of all keys */
    public ManagedUsers(List<InetSocketAddress> members, String prefix, long seed) {
        this.prefix = prefix;
        this.random = new SplittableRandom(seed);
        startInstance(members);
        members.forEach(member -> startInstance(List.of(member)));
    }

    private void startInstance(List<InetSocketAddress> members) {
        Uplink uplink = new Uplink(members);
        KvClient client = KvClient.builder()
                .endpoints(uplink.endpoints().toArray(String[]::new))
                .leaseTtl(Workplace.TTL)
                // Half of the instances use marker keys, as they would with etcd.
                .numberedWrites(clients.size() % 2 == 0)
                .nativeTransport(false)
                .build();
        String instance = "c" + clients.size() + ".";
        uplinks.add(uplink);
        clients.add(client);
        Keyspace keys = client.keys().withPrefix(prefix);
        Function<String, Workplace> place =
                job -> new Workplace(client, keys, prefix, instance + job, crew::isWorking, random.split());
        // Two threads share one Mutex object, and a third thread has its own object for the same mutex.
        Mutex shared = keys.mutex(MutexUser.NAME);
        start(mutexUsers, new MutexUser(place.apply("thread0"), shared));
        start(mutexUsers, new MutexUser(place.apply("thread1"), shared));
        start(mutexUsers, new MutexUser(place.apply("thread2"), keys.mutex(MutexUser.NAME)));
        start(latchUsers, new LatchUser(place.apply("latch"), uplink));
        start(updateUsers, new UpdateUser(place.apply("updater")));
        start(producers, new Producer(place.apply("producer")));
        Handler handler = new Handler(place.apply("worker"));
        handlers.add(handler);
        // The retry delay alternates between workers: every second worker retries at once.
        workers.add(handler.worker(Duration.ofSeconds(workers.size() % 2)).start());
    }

    private <U extends Runnable> void start(List<U> users, U user) {
        users.add(user);
        crew.start(user);
    }

    /**
     * Stops the users, reads the final numbers, and lets the workers empty the queue. Call it after all faults are
     * undone.
     */
    public void settle(long deadlineNanos) {
        uplinks.forEach(Uplink::heal);
        if (!crew.join(deadlineNanos)) {
            surprises.add("a user has not ended in time, although all faults are over");
        }
        mutexUsers.get(0).read();
        updateUsers.get(0).read();
        do {
            Pause.millis(POLL_MILLIS);
            emptied = readIfEmpty(clients.get(0).keys().withPrefix(prefix));
        } while (!emptied && System.nanoTime() - deadlineNanos < 0);
        workers.forEach(QueueWorker::close);
    }

    /** Reads the dead letters if the queue is empty. Returns whether that has succeeded. */
    private boolean readIfEmpty(Keyspace keys) {
        WorkQueue queue = keys.queue(Handler.QUEUE);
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
                Optional<WorkQueue.Item> item = dead.take(lease, Workplace.TIMEOUT);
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
    public ManagedHistory history() {
        List<String> silent = latchUsers.stream()
                .filter(user -> !user.ledAgain())
                .map(LatchUser::name)
                .toList();
        return new ManagedHistory(
                prefix,
                new ManagedHistory.OfMutex(all(mutexUsers, MutexUser::holds), all(mutexUsers, MutexUser::increments)),
                new ManagedHistory.OfLatch(all(latchUsers, LatchUser::terms), silent),
                new ManagedHistory.OfUpdate(
                        all(updateUsers, UpdateUser::calls), all(updateUsers, UpdateUser::additions)),
                new ManagedHistory.OfQueue(
                        all(producers, Producer::added), all(handlers, Handler::attempts), deadLetters, emptied),
                new ManagedHistory.OfClients(
                        uplinks.stream().mapToInt(Uplink::cuts).sum(),
                        uplinks.stream().mapToInt(Uplink::breaks).sum(),
                        all(List.of(crew.surprises(), surprises), Function.identity())));
    }

    private static <U, R> List<R> all(List<U> users, Function<U, List<R>> records) {
        return users.stream().flatMap(user -> records.apply(user).stream()).toList();
    }

    @Override
    public void close() {
        crew.stop();
        uplinks.forEach(Uplink::heal);
        clients.forEach(KvClient::close);
        uplinks.forEach(Uplink::close);
    }
}
