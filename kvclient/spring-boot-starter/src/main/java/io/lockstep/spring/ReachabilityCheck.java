package io.lockstep.spring;

import io.grpc.Status;
import io.lockstep.client.ClientException;
import io.lockstep.client.Consistency;
import io.lockstep.client.KvClient;
import io.lockstep.client.Served;
import java.time.Duration;
import java.util.Map;

/**
 * Checks for the health indicator whether this application reaches the cluster. It uses a stale read, which any member
 * answers even without a leader. A missing leader would affect all instances of an application at once; if they all
 * reported themselves as down, none would be left to serve what still works.
 */
final class ReachabilityCheck {
    /** Below Kubernetes' default probe timeout of one second. */
    private static final Duration DEADLINE = Duration.ofMillis(800);

    private static final String ANY_KEY = "health";

    private final KvClient client;

    ReachabilityCheck(KvClient client) {
        this.client = client.withTimeout(DEADLINE);
    }

    /**
     * Reads a key, and returns the details for the health endpoint.
     *
     * @throws ClientException if no member answers in time, or the user can't log in
     */
    Map<String, Object> check() {
        try {
            Served served = client.keys().read(ANY_KEY, Consistency.stale()).served();
            return Map.of("served", served.toString());
        } catch (ClientException refused) {
            if (refused.code() == Status.Code.PERMISSION_DENIED) {
                return Map.of("served", "answered, without the permission to read the key " + ANY_KEY);
            }
            throw refused;
        }
    }
}
