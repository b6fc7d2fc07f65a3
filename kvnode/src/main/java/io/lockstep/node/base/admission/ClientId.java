package io.lockstep.node.base.admission;

import java.net.InetSocketAddress;
import java.net.SocketAddress;
import org.jspecify.annotations.Nullable;

/**
 * Whose share of a budget a call uses.
 *
 * @param user the verified user; empty if auth is off or the caller is not known
 * @param connection any value that is equal for the calls of one connection, and fit for the log
 */
public record ClientId(String user, Object connection) {
    /** The node's own work. */
    public static final ClientId NODE = new ClientId("", "this member");

    /** Returns the client at this address, whose user is not known. Callers without an address count as one connection. */
    public static ClientId at(@Nullable SocketAddress address) {
        return new ClientId("", address == null ? "a local client" : address);
    }

    /** Returns the address of a connection without its port. All that have no IP address count as one host. */
    public static String hostOf(@Nullable Object connection) {
        return connection instanceof InetSocketAddress remote ? remote.getHostString() : "local";
    }

    @Override
    public String toString() {
        return user.isEmpty() ? connection.toString() : "user " + user + " at " + connection;
    }
}
