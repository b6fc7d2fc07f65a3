package io.lockstep.client;

import io.lockstep.proto.host.TlsPolicy;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The client address of one member. It is written as {@code host:port}, {@code http://host:port} or
 * {@code https://host:port}. A unix socket is written as {@code unix:///path}, or with TLS as {@code unixs:///path}.
 *
 * <p>{@code host:port} means TLS for a client that has {@link KvClientBuilder#tls TLS settings}, and plain text for any
 * other.
 *
 * @param host the host name or address, or the path of a unix socket
 * @param port the TCP port, or -1 for a unix socket
 * @param hasScheme false for {@code host:port}, which leaves the choice of TLS to the client. {@link #equals} ignores it
 */
public record Endpoint(String host, int port, boolean tls, boolean hasScheme) {
    private static final int DEFAULT_PORT = 2379;
    private static final int UNIX_SOCKET = -1;

    public Endpoint {
        hasScheme |= tls || port == UNIX_SOCKET;
        if (host.isEmpty()) {
            throw new IllegalArgumentException("the endpoint has no host");
        }
        if (port != UNIX_SOCKET && (port < 1 || port > 65535)) {
            throw new IllegalArgumentException("port " + port + " is not between 1 and 65535");
        }
        if (port != UNIX_SOCKET && !isHost(host)) {
            throw new IllegalArgumentException(
                    "\"" + host + "\" is not a valid host: use only letters, digits, dots and hyphens");
        }
        if (port != UNIX_SOCKET && tls && host.indexOf('_') >= 0) {
            throw new IllegalArgumentException("Java can't check a certificate for \"" + host
                    + "\", which has an underscore: use the address, or another name in the certificate");
        }
    }

    /** Creates an endpoint that uses TLS or plain text as {@code tls} says, whatever the client's settings are. */
    public Endpoint(String host, int port, boolean tls) {
        this(host, port, tls, true);
    }

    /** Whether {@link #host} is the path of a unix socket. */
    public boolean isUnixSocket() {
        return port == UNIX_SOCKET;
    }

    /** Checks the host by gRPC's rules now, because gRPC itself would fail only when it connects. */
    private static boolean isHost(String host) {
        try {
            return new URI(null, null, host.replace('_', 'x'), 1, null, null, null).getHost() != null;
        } catch (URISyntaxException e) {
            return false;
        }
    }

    /**
     * Parses one endpoint. The default port is 2379.
     *
     * @throws IllegalArgumentException if the text is not a valid endpoint
     */
    public static Endpoint parse(String text) {
        String rest = text.strip();
        if (rest.contains("@") && !rest.startsWith("unix")) {
            throw bad("***" + rest.substring(rest.lastIndexOf('@')), "a user and a password can't be part of it");
        }
        if (TlsPolicy.isUnixSocket(rest)) {
            return unixSocket(rest);
        }
        boolean tls = TlsPolicy.isTls(rest);
        int scheme = rest.indexOf("://");
        if (scheme >= 0) {
            String name = rest.substring(0, scheme).toLowerCase(Locale.ROOT);
            if (!name.equals("http") && !name.equals("https")) {
                throw bad(text, "the scheme " + name + " is not supported");
            }
            rest = rest.substring(scheme + 3);
        }
        if (rest.endsWith("/")) {
            rest = rest.substring(0, rest.length() - 1);
        }
        int colon = rest.lastIndexOf(':');
        boolean bareIpv6 = rest.startsWith("[") ? rest.endsWith("]") : rest.indexOf(':') != colon;
        String host = colon < 0 || bareIpv6 ? rest : rest.substring(0, colon);
        String port = colon < 0 || bareIpv6 ? "" : rest.substring(colon + 1);
        if (host.startsWith("[") && host.endsWith("]")) {
            host = host.substring(1, host.length() - 1);
        }
        if (host.isEmpty() || !isHost(host)) {
            throw bad(text, "it has no valid host: use only letters, digits, dots and hyphens");
        }
        int number = DEFAULT_PORT;
        if (colon >= 0 && !bareIpv6) {
            try {
                number = Integer.parseInt(port);
            } catch (NumberFormatException notANumber) {
                throw bad(text, "the port \"" + port + "\" is not a number");
            }
            if (number < 1 || number > 65535) {
                throw bad(text, "the port " + number + " is not between 1 and 65535");
            }
        }
        return new Endpoint(host, number, tls, scheme >= 0);
    }

    /** Parses a comma-separated list of endpoints. Surrounding spaces and empty entries are ignored. */
    static List<Endpoint> parseAll(String text) {
        if (text.contains("@") && !text.strip().startsWith("unix")) {
            return List.of(parse(text)); // fails without printing the password
        }
        return Arrays.stream(text.split(","))
                .filter(each -> !each.isBlank())
                .map(each -> parse(each.strip()))
                .toList();
    }

    private static Endpoint unixSocket(String text) {
        String path = text.replaceFirst("unixs?:(//)?", "");
        if (path.isEmpty()) {
            throw bad(text, "it has no path");
        }
        return new Endpoint(path, UNIX_SOCKET, TlsPolicy.isTls(text));
    }

    private static IllegalArgumentException bad(String text, String why) {
        return new IllegalArgumentException("endpoint \"" + text + "\": " + why
                + " (use host:port, http://host:port, https://host:port or unix:///path)");
    }

    /**
     * Written by hand: a record's generated {@code equals} links method handles on first use, which adds 25 ms to the
     * start of a command.
     */
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Endpoint that && port == that.port && tls == that.tls && host.equals(that.host);
    }

    @Override
    public int hashCode() {
        return 31 * (31 * host.hashCode() + port) + Boolean.hashCode(tls);
    }

    /** Returns the text that {@link #parse} takes: {@code https://host:port}, or {@code host:port} without a scheme. */
    public String url() {
        return isUnixSocket() || !hasScheme ? toString() : (tls ? "https://" : "http://") + this;
    }

    /** Returns {@code host:port}, with brackets around an IPv6 address, or the URL of a unix socket. */
    @Override
    public String toString() {
        if (isUnixSocket()) {
            return (tls ? "unixs://" : "unix://") + host;
        }
        return (host.indexOf(':') >= 0 ? "[" + host + "]" : host) + ":" + port;
    }
}
