package io.lockstep.spring;

import io.grpc.Status;
import io.lockstep.client.ClientException;
import io.lockstep.client.Consistency;
import io.lockstep.client.KvClient;
import io.lockstep.client.Served;
import java.time.Duration;
import java.util.Map;

/**
 * Asks whether this application reaches the cluster, for its health. The read may be stale, so that any member answers it,
 * also while there is no leader. All instances of an application lack a leader at the same time: if they reported that,
 * none would be left to serve what still works.
 */
final class Reachability {
    /** Kubernetes gives a probe one second, unless it is told otherwise. */
    private static final Duration DEADLINE = Duration.ofMillis(800);

    private static final String ANY_KEY = "health";

    private final KvClient client;

    Reachability(KvClient client) {
        this.client = client.withTimeout(DEADLINE);
    }

    /**
     * Details for people.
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
