package io.lockstep.proto.timeline;

import io.grpc.Metadata;

/**
 * The header of a client that may list several sites. It holds the ids of the detaches whose sites the client accepts.
 * Any other detached site refuses the call, because it accepts writes without having taken over from its source.
 * Once a leading site has served the client, the header also names that cluster, and a new, unrelated cluster refuses too.
 */
public final class DetachHeader {
    public static final Metadata.Key<String> KEY =
            Metadata.Key.of("lockstep-detaches", Metadata.ASCII_STRING_MARSHALLER);

    /** The value for a call that is meant for one member, whatever its site. */
    public static final String ANY = "any";

    /** Precedes the id of the cluster that has served the client. */
    public static final String SERVED_BY = "cluster=";

    /**
     * Marks the refusal. Its text continues with the site's URLs, and ends with the ids of its detaches, oldest first, or
     * with its cluster id.
     */
    public static final String REFUSAL =
            "this site is detached or new, and the client may also list another one: to use it, give only its endpoints";

    private DetachHeader() {}
}
