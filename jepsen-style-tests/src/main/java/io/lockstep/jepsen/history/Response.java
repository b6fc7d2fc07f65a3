package io.lockstep.jepsen.history;

import java.util.List;

/**
 * A server's response.
 *
 * @param revision the header's revision: for a write its own, for a read that of the state that was read
 * @param succeeded whether a transaction's conditions held, or a delete found its key; true for other actions
 * @param versions the keys that a read, or the failure branch of a transaction, returned, in order
 * @param stalenessMillis the bound on staleness that the server reports for a read, or {@link #UNPROVEN}
 * @param acknowledged how far a write was replicated
 * @param rivals the versions of the conflicts that were listed, by key, with each key's visible version first
 */
public record Response(
        long revision,
        boolean succeeded,
        List<KeyVersion> versions,
        long stalenessMillis,
        Acknowledged acknowledged,
        List<ConflictingVersion> rivals) {
    public static final long UNPROVEN = -1;

    /**
     * How far a write was replicated when it was acknowledged.
     *
     * @param committed false if the write was only accepted: it may be lost, and the revision is not its own
     * @param missing the ids of the members or sites that have not confirmed the write
     */
    public record Acknowledged(boolean committed, List<Long> missing) {
        public static final Acknowledged COMMITTED = new Acknowledged(true, List.of());
        public static final Acknowledged ACCEPTED = new Acknowledged(false, List.of());

        public Acknowledged {
            missing = List.copyOf(missing);
        }
    }

    public Response {
        versions = List.copyOf(versions);
        rivals = List.copyOf(rivals);
    }

    /** Creates a response that lists no conflicts. */
    public Response(
            long revision,
            boolean succeeded,
            List<KeyVersion> versions,
            long stalenessMillis,
            Acknowledged acknowledged) {
        this(revision, succeeded, versions, stalenessMillis, acknowledged, List.of());
    }

    /** Creates the response to a read. */
    public Response(long revision, boolean succeeded, List<KeyVersion> versions, long stalenessMillis) {
        this(revision, succeeded, versions, stalenessMillis, Acknowledged.COMMITTED);
    }

    /** Creates a response without a bound on staleness. */
    public Response(long revision, boolean succeeded, List<KeyVersion> versions) {
        this(revision, succeeded, versions, UNPROVEN);
    }
}
