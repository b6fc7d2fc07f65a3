package io.lockstep.node.config;

/** How a row of {@link Settings} takes values that come from etcd's habits. */
enum EtcdTrait {
    /** A value out of range becomes the nearest bound, and 0 or less the default. */
    BOUNDED,
    /** An empty value means the default. */
    OPTIONAL,
    /** Go programs write this duration into the file as a number of nanoseconds. */
    NANOS,
    /** Even "null" in the file is a value, because a member's identity depends on it. */
    LITERAL
}
