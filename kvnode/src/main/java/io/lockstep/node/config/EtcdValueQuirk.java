package io.lockstep.node.config;

/** A way in which a row of {@link Settings} accepts the values that are usual in etcd's configurations. */
enum EtcdValueQuirk {
    /** A value out of range becomes the nearest bound, and 0 or less the default. */
    BOUNDED,
    /** An empty value means the default. */
    OPTIONAL,
    /** Go programs write this duration into the file as a number of nanoseconds. */
    NANOS,
    /** Even "null" in the file is a value, because a member's identity depends on it. */
    LITERAL
}
