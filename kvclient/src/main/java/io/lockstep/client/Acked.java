package io.lockstep.client;

import io.lockstep.api.DeleteRangeResponse;
import io.lockstep.api.PutResponse;
import io.lockstep.api.ResponseHeader;
import io.lockstep.api.TxnResponse;
import java.util.List;
import java.util.OptionalLong;

/**
 * The result of a write. If members or sites are missing, a keyspace throws it as an {@link UnconfirmedWrite}.
 *
 * @param revision the store's revision after the write; empty with {@link Ack#ACCEPTED}, where the write has no
 *     revision yet and may be lost
 * @param missing with {@link Ack#ALL}, the ids (unsigned) of the members that have not confirmed the write. If there
 *     are none, a stale read sees the write at any member. With {@link Ack#SITES}, the cluster ids of
 *     the missing sites. Always empty with any other {@link Ack}
 * @param missingSites with {@link Ack#SITES}, the names of the sites that have not confirmed the write
 */
public record Acked(OptionalLong revision, List<Long> missing, List<String> missingSites) {
    public Acked {
        missing = List.copyOf(missing);
        missingSites = List.copyOf(missingSites);
    }

    /** Converts the response to a put. */
    public static Acked of(PutResponse response) {
        return of(response.getHeader());
    }

    /** Converts the response to a deletion. */
    public static Acked of(DeleteRangeResponse response) {
        return of(response.getHeader());
    }

    /** Converts the response to a transaction. */
    public static Acked of(TxnResponse response) {
        return of(response.getHeader());
    }

    /** Converts the header of any response. */
    public static Acked of(ResponseHeader header) {
        boolean accepted = header.hasRevisionKnown() && !header.getRevisionKnown();
        return new Acked(
                accepted ? OptionalLong.empty() : OptionalLong.of(header.getRevision()),
                header.getAckMissingList(),
                header.getAckMissingSitesList());
    }

    /** Returns a readable summary, like {@code committed as revision 42, but not confirmed by 8e9e05c52164694d}. */
    @Override
    public String toString() {
        if (revision.isEmpty()) {
            return "accepted, and may be lost";
        }
        List<String> names =
                missingSites.isEmpty() ? missing.stream().map(Long::toHexString).toList() : missingSites;
        String away = names.isEmpty() ? "" : ", but not confirmed by " + String.join(", ", names);
        return "committed as revision " + revision.getAsLong() + away;
    }
}
