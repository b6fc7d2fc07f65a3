package io.lockstep.harness.process;

/** What members are started with for some faults. */
public enum Gear {
    /** Each has a file system of its own, which can lose power, fill up, stand still or break. */
    DISKS,
    /** They stop themselves between two steps of a read, once asked to. */
    STEP_STOPS,
    /** Their clocks can differ from the machine's. */
    CLOCKS,
    /** Their requests to synchronise files can fail, take long, or be their last. */
    SYNCS,
    /** Packets between them can be late, lost, doubled, out of order or damaged. */
    LINKS,
    /** They have no hosts of their own, because nobody may build them here, and reach each other through relays. */
    RELAYS,
    /** A second cluster follows them. */
    STANDBY
}
