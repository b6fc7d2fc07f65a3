package io.lockstep.jepsen.run;

import io.lockstep.jepsen.timeline.Observation;
import io.lockstep.jepsen.timeline.Observation.LeaseGranted;
import io.lockstep.jepsen.timeline.Observation.RevocationSent;
import io.lockstep.jepsen.timeline.StoreHistory;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Counts the leases that have expired, from what was observed. The nodes' metrics would not do, because a killed node
 * takes its count with it.
 */
final class ExpiredLeaseCounter {
    private ExpiredLeaseCounter() {}

    /** A lease has expired if that has deleted a key, or if it has gone although nobody asked to revoke it. */
    static long count(StoreRecorder recorder) {
        // In this order, a lease that is granted meanwhile does not count.
        List<Observation> observations = recorder.observations();
        Set<Long> expired =
                new HashSet<>(StoreHistory.of(observations, Map.of()).expiredLeases());
        recorder.liveLeases().ifPresent(live -> {
            Set<Long> gone = neverRevoked(observations);
            gone.removeAll(live);
            expired.addAll(gone);
        });
        return expired.size();
    }

    private static Set<Long> neverRevoked(List<Observation> observations) {
        Set<Long> leases = new HashSet<>();
        for (Observation observation : observations) {
            if (observation instanceof LeaseGranted grant && grant.lease() != 0) {
                leases.add(grant.lease());
            } else if (observation instanceof RevocationSent revocation) {
                leases.remove(revocation.lease());
            }
        }
        return leases;
    }
}
