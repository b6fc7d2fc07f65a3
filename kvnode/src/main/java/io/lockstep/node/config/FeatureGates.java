package io.lockstep.node.config;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The value of etcd's {@code --feature-gates}.
 *
 * @param gates whether each gate that was named is on
 */
record FeatureGates(Map<String, Boolean> gates) {
    private static final String COMPACT_HASH_CHECK = "CompactHashCheck";

    /** The gates whose features are always on in Lockstep. */
    private static final Set<String> ALWAYS_ON = Set.of("InitialCorruptCheck", COMPACT_HASH_CHECK, "LeaseCheckpoint");

    /** The other gates of etcd 3.6 and 3.7, which have no equivalent in Lockstep. */
    private static final Set<String> WITHOUT_MEANING = Set.of(
            "AllAlpha",
            "AllBeta",
            "FastLeaseKeepAlive",
            "LeaseCheckpointPersist",
            "PriorityRequest",
            "SetMemberLocalAddr",
            "StopGRPCServiceOnDefrag",
            "TxnModeWriteWithSharedBuffer");

    static FeatureGates parse(String setting, String text) {
        Map<String, Boolean> gates = new LinkedHashMap<>();
        for (String part : ValueKind.parts(text)) {
            int equals = part.indexOf('=');
            if (equals < 1) {
                throw ConfigException.of(setting, part, "is not NAME=true or NAME=false");
            }
            gates.put(part.substring(0, equals).strip(), ValueKind.parseBoolean(setting, part.substring(equals + 1)));
        }
        return new FeatureGates(gates);
    }

    /** Whether the leader has to compare the members' states regularly. */
    boolean asksForComparisons() {
        return gates.getOrDefault(COMPACT_HASH_CHECK, gates.getOrDefault("AllAlpha", false));
    }

    /** Returns the given gates that neither Lockstep nor etcd knows. */
    List<String> unknown() {
        return gates.keySet().stream()
                .filter(gate -> !ALWAYS_ON.contains(gate) && !WITHOUT_MEANING.contains(gate))
                .toList();
    }

    /** Returns the given gates of etcd whose value has no effect. */
    List<String> ignored() {
        return gates.entrySet().stream()
                .filter(gate -> WITHOUT_MEANING.contains(gate.getKey())
                        || (ALWAYS_ON.contains(gate.getKey()) && !gate.getValue()))
                .map(gate -> gate.getKey() + "=" + gate.getValue())
                .toList();
    }
}
