package released;

import io.lockstep.client.*;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.*;

/** Uses each part that 0.2.0 added to the client, and notes what it sees. */
public final class SecondTour {
    private static final Duration WAIT = Duration.ofSeconds(60);
    private static final Codec<Integer> NUMBER = Codec.ofText(String::valueOf, Integer::valueOf);

    private final List<String> seen = new ArrayList<>();
    private final KvClient client;
    private final String prefix;

    private SecondTour(KvClient client, String prefix) {
        this.client = client;
        this.prefix = prefix;
    }

    public static List<String> run(String endpoint, String prefix) throws Exception {
        try (KvClient client = KvClient.builder()
                .endpoints(endpoint)
                .timeout(WAIT)
                .nativeTransport(false)
                .build()) {
            SecondTour tour = new SecondTour(client, prefix);
            tour.blockingCalls(client.sync());
            tour.futures();
            for (Keyspace keys : List.of(
                    client.withPrefix(prefix + "plain/"),
                    client.session().sync().withPrefix(prefix + "session/"))) {
                tour.keys(keys);
                tour.streams(keys);
                tour.locks(keys);
                tour.counterAndQueue(keys);
            }
            return tour.seen;
        }
    }

    private void blockingCalls(SyncKvClient sync) {
        note("put", sync.put(prefix + "a", 1, NUMBER).revision().isPresent());
        note("text", sync.getString(prefix + "a"));
        note("number", sync.find(prefix + "a", NUMBER));
        note("version", sync.find(prefix + "a").map(KeyValue::version));
        note("list", sync.list(prefix).count());
        note("read", sync.read(prefix + "a", Consistency.stale()).served().path());
        note("counter", sync.counter(prefix + "counter").add(2));
        note("queue", sync.queue(prefix + "queue").length());
        note("site", sync.siteStatus() != null);
        try (Replica replica = sync.replica(prefix + "a");
                Lease lease = sync.openLease(WAIT);
                Lock reader = sync.readLock(prefix + "rw", lease, WAIT);
                Lock permit = sync.permit(prefix + "permits", 1, lease, WAIT)) {
            note("replica", replica.getString(prefix + "a"));
            note("held", reader.isHeld() && permit.isHeld());
        }
    }

    private void futures() throws InterruptedException {
        long revision = client.put(prefix + "b", "2").join().getHeader().getRevision();
        note("text", client.getString(prefix + "b").join());
        note("found", client.find(prefix + "b").join().map(KeyValue::value));
        note("list", client.list(prefix + "b").join().first().map(KeyValue::key));
        note(
                "read",
                client.read(prefix + "b", GetOptions.DEFAULT.keysOnly()).join().count());
        note("site", client.sites().status().join() != null);
        BlockingQueue<Object> events = new LinkedBlockingQueue<>();
        try (Replica replica = client.replica(prefix + "b").join();
                Watch watch = client.watch(WatchOptions.key(prefix + "b").from(revision), events::add, events::add);
                Lease lease = client.leases().open(WAIT).join();
                Lock writer =
                        client.locks().writeLock(prefix + "async", lease, WAIT).join()) {
            note("replica", replica.list().size());
            note("event", ((WatchEvent) events.take()).value());
            note("writer", writer.isHeld());
            Barrier barrier = client.locks().barrier(prefix + "barrier", 1);
            note(
                    "passed",
                    client.locks()
                                    .leave(
                                            client.locks()
                                                    .enter(barrier, lease, WAIT)
                                                    .join(),
                                            WAIT)
                                    .join()
                            == barrier);
        }
        note("delete", client.delete(prefix + "b").join().getDeleted());
    }

    private void keys(Keyspace keys) {
        keys.put("k/1", "one");
        keys.put("k/2", 2, NUMBER);
        note("text", keys.getString("k/1"));
        note("number", keys.find("k/2", NUMBER));
        keys.list("k/").forEach(each -> note("listed", each.key() + " = " + each.value()));
        note(
                "limited",
                keys.read("k/", GetOptions.DEFAULT.withPrefix().limit(1))
                        .keyValues()
                        .size());
        TxnResult result = keys.commit(Txn.when(Compare.exists("k/1")).then(Op.put("k/3", "three"), Op.get("k/1")));
        note("commit", result.succeeded() + ", " + result.reads().get(0).first().map(KeyValue::key));
        note("delete", keys.delete("k/1") + ", " + keys.delete("k/1"));
    }

    private void streams(Keyspace keys) throws InterruptedException {
        BlockingQueue<Object> events = new LinkedBlockingQueue<>();
        try (Replica replica = keys.replica("s/")) {
            long revision = keys.put("s/1", "first").revision().orElseThrow();
            WatchOptions since = WatchOptions.prefix("s/").from(revision);
            try (Watch watch = keys.watch(since, event -> events.add(event.key()), events::add)) {
                note("watched", events.take());
            }
            keys.events(since).subscribe(new FirstValue(events));
            note("published", events.take());
            note("replica", replica.awaitRevision(revision, WAIT) + ", " + replica.getString("s/1"));
        }
    }

    private record FirstValue(BlockingQueue<Object> values) implements Flow.Subscriber<WatchEvent> {
        @Override
        public void onSubscribe(Flow.Subscription subscription) {
            subscription.request(1);
        }

        @Override
        public void onNext(WatchEvent event) {
            values.add(event.value());
        }

        @Override
        public void onError(Throwable failure) {
            values.add(failure);
        }

        @Override
        public void onComplete() {}
    }

    private void locks(Keyspace keys) {
        try (Lease lease = keys.openLease(WAIT);
                Lock lock = keys.lock("lock", lease, WAIT);
                Lock writer = keys.writeLock("rw", lease, WAIT);
                Lock permit = keys.permit("permits", 2, lease, WAIT)) {
            Txn fenced = Txn.when(lock.held(), writer.held(), permit.held()).then(Op.put("fenced", "yes"));
            note("fenced", keys.commit(fenced).succeeded());
            Barrier barrier = keys.barrier("barrier", 1);
            barrier.enter(lease, WAIT);
            barrier.leave(WAIT);
        }
    }

    private void counterAndQueue(Keyspace keys) {
        note(
                "counter",
                keys.counter("visits").add(3) + ", " + keys.counter("visits").get());
        WorkQueue queue = keys.queue("jobs");
        queue.add("first");
        queue.add(2, NUMBER);
        note("waiting", queue.length() + ", " + queue.items(1).first().map(KeyValue::value));
        try (Lease lease = keys.openLease(WAIT)) {
            WorkQueue.Item first = queue.take(lease, WAIT).orElseThrow();
            note("done", first.done(Txn.when(first.held()).then(Op.put("result", first.value()))));
            queue.take(lease, WAIT).orElseThrow().release();
            WorkQueue.Item second = queue.take(lease, WAIT).orElseThrow();
            note("after a release", second.value(NUMBER));
            second.done();
        }
        note("left", queue.length() + ", " + keys.getString("result"));
    }

    private void note(String what, Object value) {
        seen.add((what + ": " + value).replace(prefix, ""));
    }
}
