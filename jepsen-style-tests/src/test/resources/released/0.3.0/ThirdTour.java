package released;

import io.lockstep.client.*;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.*;

/** Uses each part that 0.3.0 added to the client, and notes what it sees. */
public final class ThirdTour {
    private static final Duration WAIT = Duration.ofSeconds(60);

    private final List<String> seen = new ArrayList<>();

    public static List<String> run(String endpoint, String prefix) throws Exception {
        try (KvClient client = connect(endpoint)) {
            ThirdTour tour = new ThirdTour();
            Keyspace keys = client.keys().withPrefix(prefix);
            tour.writes(keys);
            tour.futures(keys.async());
            tour.mutexAndLatch(keys);
            tour.worker(keys);
            tour.note("connection", client.connectionState());
            tour.note("timeline", client.sites().status().join().timeline() != 0);
            return tour.seen;
        }
    }

    /** Shares the prefix between two sites, causes conflicts and resolves them, and ends the sharing. */
    public static List<String> share(String endpoint, String otherEndpoint, String prefix) throws Exception {
        try (KvClient a = connect(endpoint);
                KvClient b = connect(otherEndpoint)) {
            ThirdTour tour = new ThirdTour();
            ShareOptions options = ShareOptions.DEFAULT
                    .withRule(SharedPrefix.Rule.KEEP)
                    .withName("a")
                    .withTheirName("b");
            SharedPrefix shared = a.shares().share(prefix, b, options).join();
            tour.note("shared", shared.site() + ", " + shared.rule() + ", " + shared.retention());
            tour.conflicts(a, b, prefix);
            tour.note("unshared", a.shares().unshare(prefix, true).join());
            b.shares().unshare(prefix, true).join();
            return tour.seen;
        }
    }

    private void writes(Keyspace keys) {
        note("add", keys.add("sum", 5) + ", " + keys.add("sum", -9, 0, 10));
        keys.put("brief", "v", WAIT);
        note("leased", keys.read("brief").first().map(each -> each.lease() != 0));
        note("update", keys.update("text", before -> Optional.of(before.orElse("") + "x")));
        note("once", keys.commitOnce(Txn.of(Op.put("once", "v"))).succeeded());
        keys.scan("", each -> note("scanned", each.key()));
    }

    private void futures(AsyncKeyspace keys) {
        keys.put("async", "v").join();
        note("async", keys.get("async").join() + ", " + keys.add("sum", 1).join());
    }

    private void mutexAndLatch(Keyspace keys) throws InterruptedException {
        Mutex mutex = keys.mutex("mutex");
        mutex.lock();
        note("fenced", keys.commit(Txn.when(mutex.held()).then(Op.put("f", "v"))).succeeded());
        mutex.unlock();
        try (LeaderLatch latch = keys.latch("latch", "me").start()) {
            note("leads", latch.await(WAIT) + ", " + keys.leader("latch").map(KeyValue::value));
        }
    }

    private void worker(Keyspace keys) throws InterruptedException {
        WorkQueue queue = keys.queue("jobs");
        queue.add("delayed", Duration.ofMillis(1));
        BlockingQueue<String> handled = new LinkedBlockingQueue<>();
        try (QueueWorker worker = queue.worker(WorkerOptions.DEFAULT.attempts(2), item -> handled.add(item.value()))
                .start()) {
            note("handled", handled.take());
        }
        note("dead letters", queue.deadLetters().length());
    }

    private void conflicts(KvClient a, KvClient b, String prefix) throws InterruptedException {
        Keyspace here = a.keys().withPrefix(prefix);
        Keyspace there = b.keys().withPrefix(prefix);
        a.shares().cut(prefix).join();
        b.shares().cut(prefix).join();
        for (String key : List.of("chosen", "merged")) {
            here.put(key, "tea");
            there.put(key, "pen");
        }
        BlockingQueue<Conflict> found = new LinkedBlockingQueue<>();
        BlockingQueue<String> merged = new LinkedBlockingQueue<>();
        try (Registration watching = here.watchConflicts("chosen", found::add);
                Watch watch = there.watch("merged", event -> merged.add(event.value()));
                Registration merging = here.mergeConflicts(
                        "merged", conflict -> Optional.of(String.join("+", new TreeSet<>(conflict.values()))))) {
            a.shares().heal(prefix).join();
            b.shares().heal(prefix).join();
            Conflict conflict = found.take();
            note("conflict", conflict.key() + " " + new TreeSet<>(conflict.values()));
            note("resolved", here.resolve(conflict, "ink") + ", " + here.get("chosen"));
            String value = merged.take();
            note("merged at the peer", value.contains("+") ? value : merged.take());
            note("open", here.conflicts(""));
        }
    }

    private static KvClient connect(String endpoint) {
        return KvClient.builder()
                .endpoints(endpoint)
                .timeout(WAIT)
                .nativeTransport(false)
                .build();
    }

    private void note(String what, Object value) {
        seen.add(what + ": " + value);
    }
}
