package io.lockstep.node.raft;

import com.google.common.net.InetAddresses;
import java.util.Set;

/**
 * The address of a member's peer port, together with the member's incarnation. Raft identifies a member by its first
 * address, and keeps doing so even if the member later moves to another address.
 *
 * @param host the advertised host name or IP address. It is part of the member's identity in the log, so this class
 *     never resolves it
 * @param port the peer port
 * @param incarnation distinguishes members that were added one after the other at the same address; 0 for the cluster's
 *     initial members
 */
public record PeerAddress(String host, int port, int incarnation) {
    private static final Set<String> ANY = Set.of("0.0.0.0", "::");

    public PeerAddress {
        if (!isValidHost(host)) {
            throw new IllegalArgumentException(
                    "peer host \"" + host + "\": must be a host name or an address that the other members can reach");
        }
        if (port < 1 || port > 65_535) {
            throw new IllegalArgumentException("peer port " + port + ": must be in 1..65535");
        }
        if (incarnation < 0) {
            throw new IllegalArgumentException("incarnation " + incarnation + ": must not be negative");
        }
    }

    /** Whether a member can have this host. */
    public static boolean isValidHost(String host) {
        // In JRaft's ids, a tilde stands for an underscore.
        boolean isText = !host.isBlank() && host.indexOf(',') < 0 && host.indexOf('%') < 0 && host.indexOf('~') < 0;
        return isText && !ANY.contains(host) && (host.indexOf(':') < 0 || InetAddresses.isInetAddress(host));
    }

    /**
     * Parses host:port, as returned by {@link #hostPort} or typed by a user. Accepts any form of an IPv6 address.
     *
     * @throws IllegalArgumentException if the text is not a valid peer address
     */
    public static PeerAddress parse(String hostPort, int incarnation) {
        int colon = hostPort.lastIndexOf(':');
        String host = hostPort.substring(0, Math.max(0, colon));
        int port = Integer.parseInt(hostPort.substring(colon + 1));
        boolean isIpv6 = host.startsWith("[") && host.endsWith("]");
        if (isIpv6 != (host.indexOf(':') >= 0)) {
            throw new IllegalArgumentException(
                    "\"" + hostPort + "\": an IPv6 address, and nothing else, must be in brackets");
        }
        return new PeerAddress(
                isIpv6
                        ? InetAddresses.toAddrString(InetAddresses.forString(host.substring(1, host.length() - 1)))
                        : host,
                port,
                incarnation);
    }

    /** Formats the address as host:port, with brackets around an IPv6 address. */
    public String hostPort() {
        return (host.indexOf(':') >= 0 ? "[" + host + "]" : host) + ":" + port;
    }
}
