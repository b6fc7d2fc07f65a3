package released;

import io.lockstep.client.*;
import java.time.Duration;

/** Competes for a lock, as a program of 0.1.0 does. */
public final class Locker {
    private static final Duration TTL = Duration.ofSeconds(60);

    /** Runs the task under the lock. Returns false if the lock was not free within the timeout. */
    public static boolean runLocked(String endpoint, String name, Duration timeout, Runnable task) {
        try (KvClient client = KvClient.builder()
                .endpoints(endpoint)
                .timeout(TTL)
                .nativeTransport(false)
                .build()) {
            Lease lease = client.sync().openLease(TTL);
            try {
                client.sync().lock(name, lease, timeout);
            } catch (ClientException busy) {
                client.sync().revokeLease(lease.id());
                return false;
            }
            task.run();
            client.sync().revokeLease(lease.id());
            return true;
        }
    }
}
