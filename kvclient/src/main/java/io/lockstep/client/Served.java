package io.lockstep.client;

import io.lockstep.api.RangeResponse;
import io.lockstep.api.ResponseHeader;
import io.lockstep.api.TxnResponse;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;

/**
 * How a read was served, and how stale it may be at most. {@link Found#served} returns it, and {@code Served.of} converts
 * etcd's messages.
 *
 * @param path which rule the answer was given by
 * @param staleness the answer contains every write that was acknowledged at least so long before the request was sent;
 *     zero: every one acknowledged before it; empty: the member has proven nothing, which it does not until its first
 *     round with the leader, and never if it is an etcd
 * @param member the id of the member that answered, as an unsigned number
 * @param revision of the state that was read
 */
public record Served(Path path, Optional<Duration> staleness, long member, long revision) {
    /** The rule by which a read was answered. */
    public enum Path {
        /** The server does not say: it is an etcd. */
        UNKNOWN,
        /** The member asked a majority. */
        LINEARIZABLE,
        /** The member answered from its own state, however old. */
        STALE,
        /** The member answered from its own state, which it proved to be fresh enough. */
        BOUNDED,
        /** The member answered from its own state, once that had reached the revision. */
        REVISION
    }

    /** Converts the answer to a read. */
    public static Served of(RangeResponse answer) {
        return of(answer.getHeader());
    }

    /** Converts the answer to a transaction that only read. */
    public static Served of(TxnResponse answer) {
        return of(answer.getHeader());
    }

    /** Converts the header of any answer. */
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

    /** Returns a text for people: {@code at most 87 ms stale (bounded, member 8e9e05c52164694d, revision 42)}. */
    @Override
    public String toString() {
        String bound = staleness
                .map(most -> most.isZero() ? "not stale" : "at most " + most.toMillis() + " ms stale")
                .orElse("of unknown staleness");
        return bound + " (" + path.name().toLowerCase(Locale.ROOT) + ", member " + Long.toHexString(member)
                + ", revision " + revision + ")";
    }
}
