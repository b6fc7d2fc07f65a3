package io.lockstep.proto.metadata;

import java.util.List;

/**
 * The names of the trailers and HTTP headers in which a member says how it has served a call. They exist for clients
 * that can't read Lockstep's fields. etcd's grpc-proxy drops them, as it drops the options of the request, so a missing
 * one means that an option was not honoured.
 */
public final class ResponseMetadata {
    public static final String SERVED = "lockstep-served";
    public static final String STALENESS = "lockstep-staleness-millis";
    public static final String ACK_MISSING = "lockstep-ack-missing";
    public static final String NUMBERED = "lockstep-numbered";

    public static final List<String> ALL = List.of(SERVED, STALENESS, ACK_MISSING, NUMBERED);

    private ResponseMetadata() {}
}
