package io.lockstep.node.base.admission;

/**
 * Whose share of a budget a call uses.
 *
 * @param user the verified user; empty if auth is off or the caller is not known
 * @param connection any value that is equal for the calls of one connection, and fit for the log
 */
public record ClientId(String user, Object connection) {
    /** The node's own work. */
    public static final ClientId NODE = new ClientId("", "this member");

    @Override
    public String toString() {
        return user.isEmpty() ? connection.toString() : "user " + user + " at " + connection;
    }
}
