package io.lockstep.proto.timeline;

import io.grpc.Metadata;

/**
 * The header of a client that may list several sites. It holds the ids of the detaches whose sites the client accepts.
 * Any other detached site refuses the call, because it accepts writes without having taken over from its source.
 */
public final class DetachHeader {
    public static final Metadata.Key<String> KEY =
            Metadata.Key.of("lockstep-detaches", Metadata.ASCII_STRING_MARSHALLER);

    /** The value for a call that is meant for one member, whatever its site. */
    public static final String ANY = "any";

    /** Marks the refusal. Its text continues with the site's URLs, and ends with the ids of its detaches, oldest first. */
    public static final String REFUSAL =
            "this site was detached, and the client may also list another one: to use it, give only its endpoints";

    private DetachHeader() {}
}
