package released;

import io.lockstep.client.*;
import java.time.Duration;

/** Takes each kind of lock, as a program of 0.3.0 does. */
public final class Holder {
    private static final Duration TTL = Duration.ofSeconds(60);

    /** Runs the task while it holds the lock. Returns false if the lock was not free. */
    public static boolean runHolding(String endpoint, String recipe, String name, Runnable task) {
        try (KvClient client = KvClient.builder()
                        .endpoints(endpoint)
                        .timeout(TTL)
                        .leaseTtl(TTL)
                        .nativeTransport(false)
                        .build();
                Lease lease = client.keys().openLease(TTL)) {
            Keyspace keys = client.keys();
            boolean held = switch (recipe) {
                case "mutex" -> keys.mutex(name).tryLock();
                case "campaign" -> keys.campaign(name, "me", lease, Duration.ZERO).isLeader();
                case "read" -> keys.readLock(name, lease, Duration.ZERO).isHeld();
                case "write" -> keys.writeLock(name, lease, Duration.ZERO).isHeld();
                default -> keys.permit(name, 1, lease, Duration.ZERO).isHeld();
            };
            if (held) {
                task.run();
            }
            return held;
        } catch (Busy others) {
            return false;
        }
    }
}
