import io.lockstep.client.ClientException;
import io.lockstep.client.KeyValue;
import io.lockstep.client.Keyspace;
import io.lockstep.client.KvClient;
import io.lockstep.client.LockLost;
import io.lockstep.client.Mutex;
import io.lockstep.client.Op;
import io.lockstep.client.Txn;
import java.time.Duration;

/** A worker that increments a counter under a lock, for "kv jepsen run" (docs/use/test-your-program.md). */
public final class Counter {
    public static void main(String[] arguments) throws InterruptedException {
        String endpoints = System.getenv("LOCKSTEP_ENDPOINTS");
        if (endpoints == null || !String.join(" ", arguments).matches("(naive|fenced)( \\d{1,4})?|check")) {
            System.out.println("usage, with LOCKSTEP_ENDPOINTS set: Counter naive [ROUNDS] | fenced [ROUNDS] | check");
            System.exit(2);
        }
        try (KvClient client = KvClient.builder()
                .endpoints(endpoints)
                .leaseTtl(Duration.ofSeconds(2))
                .timeout(Duration.ofSeconds(30))
                .build()) {
            if (arguments[0].equals("check")) {
                System.exit(check(client.keys()) ? 0 : 1);
            }
            int rounds = arguments.length > 1 ? Integer.parseInt(arguments[1]) : 8;
            for (int round = 0; round < rounds; round++) {
                try {
                    increment(client.keys(), arguments[0].equals("naive"));
                } catch (ClientException | LockLost e) {
                    // A failed write may still have happened, so start again with the lock and the read.
                    System.out.println(e.getMessage());
                }
            }
        }
    }

    static void increment(Keyspace keys, boolean naive) throws InterruptedException {
        Mutex mutex = keys.mutex("counter-lock");
        mutex.lock();
        try {
            long value = Long.parseLong(keys.get("counter").orElse("0"));
            System.out.println("read " + value);
            Thread.sleep(1000); // the work that needs the lock
            String next = Long.toString(value + 1);
            if (naive) {
                keys.put("counter", next); // wrong: the lock may have expired since the read
            } else if (!keys.commit(Txn.when(mutex.held()).then(Op.put("counter", next)))
                    .succeeded()) {
                System.out.println("lost the lock, so " + next + " was refused");
                return;
            }
            System.out.println("wrote " + next);
        } finally {
            mutex.unlock();
        }
    }

    /** A key's version counts its writes, including those whose response was lost. Each must have added 1. */
    static boolean check(Keyspace keys) {
        KeyValue counter = keys.read("counter").first().orElseThrow();
        long lost = counter.version() - Long.parseLong(counter.value());
        System.out.printf("the counter is %s after %d increments: %d lost%n", counter.value(), counter.version(), lost);
        return lost == 0;
    }
}
