package io.lockstep.harness.process;

/** An optional feature that a cluster must be started with before certain faults can be injected. */
public enum ClusterFeature {
    /** Each member has its own file system, which can lose power, fill up, freeze or break. */
    DISKS,
    /** Members can be made to pause at chosen points inside a read. */
    STEP_STOPS,
    /** The members' clocks can differ from the machine's. */
    CLOCKS,
    /** The members' fsync calls can fail, or crash the process. */
    SYNCS,
    /** Packets between members can be delayed, lost, duplicated, reordered or corrupted. */
    LINKS,
    /** The syncs of any server can take long, or hang. */
    SLOW_SYNCS,
    /** Links between members can be far or thin, single connections can be dropped, and the bytes are counted. */
    SLOW_LINKS,
    /** A firewall can block the peer port of any server. */
    FIREWALLS,
    /** Members know each other by host names, which can lead to the wrong member. */
    NAMES,
    /** The CPU time of any server can be limited. */
    CPU_LIMITS,
    /** Members share the loopback and talk through TCP relays. This works without network namespaces. */
    RELAYS,
    /** A second cluster follows the first one as its standby. */
    STANDBY,
    /** The second cluster of {@link #STANDBY} does not follow. It accepts writes, and shares prefixes with the first. */
    SHARING
}
