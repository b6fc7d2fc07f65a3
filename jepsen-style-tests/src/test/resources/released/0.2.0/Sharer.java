package released;

import io.lockstep.client.*;
import java.time.Duration;
import java.util.function.Consumer;

/** Uses a counter and a queue, as a program of 0.2.0 does. */
public final class Sharer {
    private static final Duration WAIT = Duration.ofSeconds(60);

    public static long count(String endpoint, String counter, long amount) {
        try (KvClient client = connect(endpoint)) {
            return client.sync().counter(counter).add(amount);
        }
    }

    public static void add(String endpoint, String queue, String value) {
        try (KvClient client = connect(endpoint)) {
            client.sync().queue(queue).add(value);
        }
    }

    /** Takes the oldest free item, passes its value to the work, and finishes it. */
    public static void work(String endpoint, String queue, Consumer<String> work) {
        try (KvClient client = connect(endpoint);
                Lease lease = client.sync().openLease(WAIT)) {
            WorkQueue.Item item = client.sync().queue(queue).take(lease, WAIT).orElseThrow();
            work.accept(item.value());
            item.done();
        }
    }

    private static KvClient connect(String endpoint) {
        return KvClient.builder()
                .endpoints(endpoint)
                .timeout(WAIT)
                .nativeTransport(false)
                .build();
    }
}
