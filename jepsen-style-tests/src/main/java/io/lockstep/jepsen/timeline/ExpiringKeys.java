package io.lockstep.jepsen.timeline;

import io.lockstep.jepsen.timeline.Observation.Change;
import io.lockstep.jepsen.timeline.Observation.RenewalSent;
import io.lockstep.jepsen.timeline.Observation.RevocationSent;
import io.lockstep.jepsen.timeline.Observation.WriteSent;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Finds the keys that the program leaves to expire, such as those of a rate limit. For most leases in their
 * {@linkplain Bytes#family family}, it neither renews nor revokes the lease, nor deletes the key, as it does with a lock.
 */
final class ExpiringKeys {
    private ExpiringKeys() {}

    static Set<Bytes> of(List<Observation> observations) {
        List<Change> leasedPuts = new ArrayList<>();
        Set<Long> heldLeases = new HashSet<>();
        Map<String, Integer> deletions = new HashMap<>();
        for (Observation observation : observations) {
            switch (observation) {
                case Change change when change.lease() != 0 -> leasedPuts.add(change);
                case RenewalSent renewal -> heldLeases.add(renewal.lease());
                case RevocationSent revocation -> heldLeases.add(revocation.lease());
                case WriteSent write ->
                    write.deletions().forEach(keys -> deletions.merge(keys.key().family(), 1, Integer::sum));
                default -> {}
            }
        }
        Map<String, Set<Long>> leases = leasedPuts.stream()
                .collect(Collectors.groupingBy(
                        put -> put.key().family(), Collectors.mapping(Change::lease, Collectors.toSet())));
        leases.entrySet().removeIf(family -> {
            long held = family.getValue().stream().filter(heldLeases::contains).count();
            return 2 * (held + deletions.getOrDefault(family.getKey(), 0))
                    >= family.getValue().size();
        });
        return leasedPuts.stream()
                .map(Change::key)
                .filter(key -> leases.containsKey(key.family()))
                .collect(Collectors.toUnmodifiableSet());
    }
}
