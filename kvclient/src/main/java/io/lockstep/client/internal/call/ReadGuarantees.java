package io.lockstep.client.internal.call;

import io.grpc.Metadata;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.RangeResponse;
import io.lockstep.api.ReadPath;
import io.lockstep.api.ResponseHeader;
import io.lockstep.proto.metadata.ResponseMetadata;

/**
 * Checks that a response has the freshness that was asked for, and that it claims. etcd ignores Lockstep's options. So
 * does its grpc-proxy, which also answers stale reads from a cache, with the header of the read that filled the cache.
 */
final class ReadGuarantees {
    private static final Metadata.Key<String> SERVED =
            Metadata.Key.of(ResponseMetadata.SERVED, Metadata.ASCII_STRING_MARSHALLER);

    private ReadGuarantees() {}

    /** Removes the staleness from a response that may be cached. A member of any release sends this trailer. */
    @SuppressWarnings("unchecked") // The result has the type of the response.
    static <A> A withoutUnprovenBound(Object request, A response, Metadata trailers) {
        if (request instanceof RangeRequest range
                && range.getSerializable()
                && response instanceof RangeResponse found
                && found.getHeader().getServed() != ReadPath.READ_PATH_UNSET
                && !trailers.containsKey(SERVED)) {
            ResponseHeader.Builder header =
                    found.getHeader().toBuilder().clearStalenessMillis().setServed(ReadPath.READ_PATH_STALE);
            return (A) found.toBuilder().setHeader(header).build();
        }
        return response;
    }

    /** Whether a server that ignores Lockstep's options could answer with less than the request demands. */
    static boolean needsCheck(RangeRequest request) {
        return request.getMinRevision() > 0 || (request.getSerializable() && request.hasMaxStalenessMillis());
    }

    static boolean isMet(RangeRequest request, ResponseHeader header) {
        boolean needsBound = request.getSerializable() && request.hasMaxStalenessMillis();
        return header.getRevision() >= request.getMinRevision() && (!needsBound || header.hasStalenessMillis());
    }
}
