package io.lockstep.client;

import static java.util.Objects.requireNonNull;

import io.lockstep.client.internal.keys.SessionKeyspaceBackend;

/**
 * A sequence of calls with read-your-writes and monotonic reads. Any member answers these reads without asking the
 * leader; a member that is behind waits until it has caught up.
 *
 * <p>The session remembers the cluster id and the highest revision that it has seen. A cluster that was restored from a
 * backup has a new id and its own revisions; the session notices this and starts over. Sites that follow each other
 * have the same revisions, so a session continues at either site. Only after a promotion may it miss changes that it
 * had seen, because those changes are lost. Thread safe.
 *
 * <pre>{@code
 * Session session = client.session();
 * session.keys().put("greeting", "hello");
 * session.keys().get("greeting");   // sees the value on any member
 * }</pre>
 */
public final class Session {
    private final ClientComponents parts;
    private final SessionKeyspaceBackend backend;

    /**
     * The newest revision that a session has seen. Pass it to another session or process to continue there.
     *
     * @param clusterId the cluster of the revision, or 0 if the session has seen nothing yet
     */
    public record Token(long clusterId, long revision) {
        /**
         * Reads the text that {@link #toString} returns.
         *
         * @throws IllegalArgumentException if the text has another form
         */
        public static Token parse(String text) {
            int colon = text.indexOf(':');
            try {
                long revision = Long.parseLong(text.substring(colon + 1));
                if (colon > 0 && revision >= 0) {
                    return new Token(Long.parseUnsignedLong(text.substring(0, colon), 16), revision);
                }
            } catch (NumberFormatException notANumber) {
                // The exception below reports the invalid token.
            }
            throw new IllegalArgumentException("\"" + text + "\" is not a session token, such as cafe:42");
        }

        /**
         * Returns the cluster's id in hexadecimal and the revision, such as {@code cafe:42}, for a cookie or a header.
         */
        @Override
        public String toString() {
            return Long.toHexString(clusterId) + ":" + revision;
        }
    }

    Session(ClientComponents parts) {
        this.parts = parts;
        this.backend = new SessionKeyspaceBackend(parts.caller());
    }

    /**
     * Returns the keys as this session sees them. After the session has acquired a lock or received a watch event, its
     * reads also see all earlier writes.
     */
    public Keyspace keys() {
        return new Keyspace(parts, backend);
    }

    /** Returns what this session has seen so far. */
    public Token token() {
        return backend.token();
    }

    /** Makes later reads also see what another session had seen. */
    public void follow(Token other) {
        requireNonNull(other, "other");
        backend.follow(other);
    }
}
