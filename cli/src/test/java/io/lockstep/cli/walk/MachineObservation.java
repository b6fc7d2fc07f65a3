package io.lockstep.cli.walk;

import io.lockstep.client.Conflict;
import io.lockstep.client.Consistency;
import io.lockstep.client.GetOptions;
import io.lockstep.client.KeyValue;
import io.lockstep.client.KvClient;
import io.lockstep.client.SharedPrefix;
import io.lockstep.client.SiteStatus;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * What one machine shows to its clients and operators.
 *
 * @param conflicts the values that are listed in conflicts, whether visible or hidden
 */
record MachineObservation(
        SiteStatus status, List<SharedPrefix> shares, Map<String, KeyValue> keys, Set<String> conflicts) {
    /** @param listed the conflicts at the last look. They stand in while the site can't list its conflicts. */
    static MachineObservation at(KvClient client, Set<String> listed) {
        SiteStatus status = client.sites().status().join();
        Map<String, KeyValue> keys = new TreeMap<>();
        client.keys()
                .read("", GetOptions.DEFAULT.withPrefix().consistency(Consistency.stale()))
                .forEach(key -> keys.put(key.key(), key));
        List<SharedPrefix> shares = client.shares().staleStatus().join();
        Set<String> conflicts = Set.of();
        if (shares.stream().anyMatch(share -> share.conflicts() > 0)) {
            boolean serves =
                    status.role() == SiteStatus.Role.LEADS && status.problem().isEmpty();
            conflicts = serves ? conflicts(client) : listed;
        }
        return new MachineObservation(status, shares, keys, conflicts);
    }

    private static Set<String> conflicts(KvClient client) {
        return client.keys().conflicts(Clients.SHARED).stream()
                .map(Conflict::values)
                .flatMap(List::stream)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    boolean leads() {
        return status.role() == SiteStatus.Role.LEADS;
    }

    boolean follows() {
        return status.role() == SiteStatus.Role.FOLLOWS;
    }

    /** Whether this is a standby that reports "0 behind", and no problem. */
    boolean isCaughtUp() {
        return follows()
                && status.problem().isEmpty()
                && status.copiedRevision() == 0
                && status.behind() == 0
                && status.link()
                        .filter(link -> link.connected() && link.problem().isEmpty() && link.newestRevision() > 0)
                        .isPresent();
    }

    /** The peers that this site exchanges writes with. A standby exchanges none. */
    List<SharedPrefix.Peer> peers() {
        return shares.stream()
                .filter(share -> leads())
                .flatMap(share -> share.peers().stream())
                .toList();
    }

    Optional<String> value(String key) {
        return Optional.ofNullable(keys.get(key)).map(KeyValue::value);
    }

    Map<String, String> values(Predicate<String> wanted) {
        Map<String, String> values = new TreeMap<>();
        keys.values().stream().filter(key -> wanted.test(key.key())).forEach(key -> values.put(key.key(), key.value()));
        return values;
    }

    /** All keys but the counter, which a client changes even during an action. */
    Map<String, String> data() {
        return values(key -> !key.startsWith(RoamingClient.COUNTER));
    }

    /** What only a successful command may change: the role, the peers, and the keys that come from no other site. */
    String standing() {
        if (!leads()) {
            return "accepts no writes";
        }
        List<String> peers = peers().stream()
                .map(peer -> peer.name() + (peer.cut() ? " (cut)" : ""))
                .toList();
        Map<String, String> own = data();
        own.keySet().removeIf(key -> !peers.isEmpty() && key.startsWith(Clients.SHARED));
        return "leads, shares " + shares.size() + " prefixes with " + peers + ", has " + own;
    }
}
