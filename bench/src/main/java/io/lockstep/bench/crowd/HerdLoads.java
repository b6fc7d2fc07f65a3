package io.lockstep.bench.crowd;

import io.lockstep.api.KVGrpc;
import io.lockstep.api.PutRequest;
import io.lockstep.api.WatchResponse;
import io.lockstep.api.lock.LockGrpc;
import io.lockstep.api.lock.LockRequest;
import io.lockstep.api.lock.UnlockRequest;
import io.lockstep.bench.http2.Connection;
import io.lockstep.bench.load.LoadFailedException;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Loads in which all clients do the same thing at the same moment. No call is retried. */
final class HerdLoads {
    private static final int EVENTS = 20;
    private static final int VALUE_BYTES = 256;

    private HerdLoads() {}

    /** All clients watch one prefix. Each put follows when all have the event of the previous one. */
    static CrowdResult watchers(CrowdRun run, int count) throws IOException {
        List<Watcher> watchers =
                run.prepare(count, i -> run.connect(i).thenCompose(client -> Watcher.create(run, client)));
        Connection writer = run.crowd().await(() -> run.connect(0));
        PutRequest put = Requests.put(run.prefix() + "config/key", VALUE_BYTES);
        return run.measure(tally -> {
            run.crowd().after(Connection.DEADLINE, () -> watchers.forEach(Watcher::timeOut));
            CompletableFuture<?> previous = CompletableFuture.completedFuture(true);
            for (int event : IntStream.range(0, EVENTS).toArray()) {
                previous = previous.thenCompose(ended -> CompletableFuture.allOf(
                        tally.countAll(count, i -> watchers.get(i).events.get(event)),
                        writer.call(KVGrpc.getPutMethod(), put)));
            }
            return previous;
        });
    }

    /** Each client connects, gets a lease, attaches a key to it, renews it, and watches a common prefix. */
    static CrowdResult fleet(CrowdRun run, int count) throws IOException {
        return run.measure(tally ->
                tally.countAll(count, i -> run.connect(i).thenCompose(client -> register(run, client, i))));
    }

    private static CompletableFuture<Watcher> register(CrowdRun run, Connection client, int number) {
        PutRequest.Builder put = Requests.put(run.prefix() + "hosts/" + number, VALUE_BYTES).toBuilder();
        return run.grantLease(client)
                .thenCompose(lease ->
                        client.call(KVGrpc.getPutMethod(), put.setLease(lease).build()))
                .thenCompose(written -> Requests.renew(client, put.getLease(), Connection.DEADLINE))
                .thenCompose(renewed -> Watcher.create(run, client));
    }

    /** All clients want the same lock, and release it as soon as they have it. */
    static CrowdResult lockQueue(CrowdRun run, int count) throws IOException {
        List<Connection> clients = run.prepare(count, run::connect);
        List<Long> leases = run.prepare(count, i -> run.grantLease(clients.get(i)));
        LockRequest.Builder lock = LockRequest.newBuilder().setName(Requests.bytes(run.prefix() + "lock"));
        return run.measure(tally -> tally.countAll(
                count,
                i -> lockAndUnlock(clients.get(i), lock.setLease(leases.get(i)).build())));
    }

    private static CompletableFuture<?> lockAndUnlock(Connection client, LockRequest lock) {
        return client.call(LockGrpc.getLockMethod(), lock)
                .thenApply(
                        held -> UnlockRequest.newBuilder().setKey(held.getKey()).build())
                .thenCompose(unlock -> client.call(LockGrpc.getUnlockMethod(), unlock));
    }

    static CrowdResult lists(CrowdRun run, int count) throws IOException {
        run.writeList();
        List<Connection> clients = run.prepare(count, run::connect);
        return run.measure(tally -> tally.countAll(count, i -> run.list(clients.get(i), 0)));
    }

    static CrowdResult logIns(CrowdRun run, int count) throws IOException {
        run.cluster().enableAuth();
        List<Connection> clients = run.prepare(count, run::connect);
        return run.measure(tally -> tally.countAll(count, i -> Requests.logIn(clients.get(i))));
    }

    /** A watch of the common prefix, with a future for each version of the key in it. */
    private static final class Watcher {
        private final CompletableFuture<Watcher> created = new CompletableFuture<>();
        private final List<CompletableFuture<Boolean>> events =
                Stream.generate(CompletableFuture<Boolean>::new).limit(EVENTS).toList();

        static CompletableFuture<Watcher> create(CrowdRun run, Connection client) {
            Watcher watcher = new Watcher();
            Requests.watch(client, run.prefix() + "config/", 0, watcher::onResponse)
                    .whenComplete((never, failure) -> watcher.fail(failure));
            run.crowd().after(Connection.DEADLINE, () -> {
                if (!watcher.created.isDone()) {
                    watcher.timeOut();
                }
            });
            return watcher.created;
        }

        private void onResponse(WatchResponse response) {
            created.complete(this);
            response.getEventsList()
                    .forEach(event ->
                            events.get((int) event.getKv().getVersion() - 1).complete(true));
        }

        void timeOut() {
            fail(new LoadFailedException("no response of the watch before the deadline"));
        }

        private void fail(Throwable failure) {
            created.completeExceptionally(failure);
            events.forEach(event -> event.completeExceptionally(failure));
        }
    }
}
