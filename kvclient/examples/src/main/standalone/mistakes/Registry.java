import io.lockstep.client.ClientException;
import io.lockstep.client.Keyspace;
import io.lockstep.client.KvClient;
import io.lockstep.client.PutOptions;
import java.time.Duration;

/** Never registers again after its lease has expired. It is a service: run it with --copies 2 and --duration. */
public final class Registry {
    private static final Duration TTL = Duration.ofSeconds(3);

    /** A short gap is normal, but this many misses in a row are an outage. */
    private static final int MAX_MISSES = 10;

    public static void main(String[] arguments) throws InterruptedException {
        String endpoints = System.getenv("LOCKSTEP_ENDPOINTS");
        if (endpoints == null || !String.join(" ", arguments).matches("naive|fixed|check")) {
            System.out.println("usage, with LOCKSTEP_ENDPOINTS set: Registry naive | fixed | check");
            System.exit(2);
        }
        try (KvClient client = KvClient.builder()
                .endpoints(endpoints)
                .timeout(Duration.ofSeconds(2))
                .build()) {
            if (arguments[0].equals("check")) {
                System.exit(check(client.keys().withTimeout(Duration.ofMinutes(1))) ? 0 : 1);
            }
            String instance = "instance/" + System.getenv("JEPSEN_COPY");
            while (!register(client.keys(), instance, arguments[0].equals("naive"))) {
                Thread.sleep(300);
            }
            sendRequests(client.keys(), instance);
        }
    }

    static boolean register(Keyspace keys, String instance, boolean naive) {
        try {
            if (naive) {
                // wrong: once the lease has expired, the key is gone for good
                keys.put(instance, "up", PutOptions.DEFAULT.lease(keys.openLease(TTL)));
            } else {
                keys.register(instance, "up", TTL);
            }
            System.out.println("registered as " + instance);
            return true;
        } catch (ClientException failure) {
            System.out.println(failure.getMessage());
            return false;
        }
    }

    /** Plays a caller, who finds the instance in the registry. */
    static void sendRequests(Keyspace keys, String instance) throws InterruptedException {
        for (int request = 1, misses = 0; ; request++) {
            try {
                misses = keys.get(instance).isPresent() ? 0 : misses + 1;
                System.out.println("request " + request + (misses == 0 ? " was served" : " did not arrive"));
                if (misses >= MAX_MISSES) {
                    keys.put("outage/" + instance, "request " + request);
                }
            } catch (ClientException failure) {
                System.out.println(failure.getMessage());
            }
            Thread.sleep(500);
        }
    }

    static boolean check(Keyspace keys) {
        var outages = keys.children("outage/instance/").stream()
                .map(key -> key.substring("outage/".length()))
                .toList();
        System.out.println(outages.size() + " instances were running, but got no requests: " + outages);
        return outages.isEmpty();
    }
}
