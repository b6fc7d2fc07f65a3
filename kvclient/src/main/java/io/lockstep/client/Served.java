package io.lockstep.client;

import io.lockstep.api.RangeResponse;
import io.lockstep.api.ResponseHeader;
import io.lockstep.api.TxnResponse;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;

/**
 * How a read was served, and how stale it may be. {@link Found#served} returns it, and {@code Served.of} converts
 * etcd's messages.
 *
 * @param path how the member answered the read
 * @param staleness the result contains every write that was acknowledged at least this long before the request was
 *     sent. It is empty if the member has proven no bound: an etcd never does, and a Lockstep member only after its
 *     first exchange with the leader. It is also empty for a stale read through etcd's grpc-proxy, which has a cache
 * @param member the id (unsigned) of the member that answered
 * @param revision the revision of the state that was read
 */
public record Served(Path path, Optional<Duration> staleness, long member, long revision) {
    /** How a member has answered a read. */
    public enum Path {
        /** The server did not report the path, as is the case with etcd. */
        UNKNOWN,
        /** A majority confirmed that the member's state was up to date. */
        LINEARIZABLE,
        /** The member answered from its own state, however old. */
        STALE,
        /** The member answered from its own state, which it proved to be fresh enough. */
        BOUNDED,
        /** The member answered from its own state, once it had applied the requested revision. */
        REVISION
    }

    /** Converts the response to a read. */
    public static Served of(RangeResponse response) {
        return of(response.getHeader());
    }

    /** Converts the response to a transaction that only read. */
    public static Served of(TxnResponse response) {
        return of(response.getHeader());
    }

    /** Converts the header of any response. */
    public static Served of(ResponseHeader header) {
        Path path = switch (header.getServed()) {
            case READ_PATH_LINEARIZABLE -> Path.LINEARIZABLE;
            case READ_PATH_STALE -> Path.STALE;
            case READ_PATH_BOUNDED -> Path.BOUNDED;
            case READ_PATH_MIN_REVISION -> Path.REVISION;
            case READ_PATH_UNSET, UNRECOGNIZED -> Path.UNKNOWN;
        };
        Optional<Duration> staleness = header.hasStalenessMillis()
                ? Optional.of(Duration.ofMillis(header.getStalenessMillis()))
                : Optional.empty();
        return new Served(path, staleness, header.getMemberId(), header.getRevision());
    }

    /** Returns a readable summary, like {@code at most 87 ms stale (bounded, member 8e9e05c52164694d, revision 42)}. */
    @Override
    public String toString() {
        String bound = staleness
                .map(most -> most.isZero() ? "not stale" : "at most " + most.toMillis() + " ms stale")
                .orElse("of unknown staleness");
        return bound + " (" + path.name().toLowerCase(Locale.ROOT) + ", member " + Long.toHexString(member)
                + ", revision " + revision + ")";
    }
}
