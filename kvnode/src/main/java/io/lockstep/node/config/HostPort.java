package io.lockstep.node.config;

import com.google.common.net.InetAddresses;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The address in a URL that a setting gives.
 *
 * @param host a host name or IP address, or the path of a Unix socket
 * @param port -1 for a Unix socket
 * @param tls whether the scheme is https or unixs
 */
public record HostPort(String host, int port, boolean tls) {
    private static final Pattern URL =
            Pattern.compile("(?<scheme>(?i:https?))://(?<host>\\[[^\\]/]*]|[^:/\\[\\]]*)(?<rest>.*)");

    private static final Pattern UNIX_URL = Pattern.compile("unix(?<tls>s?):(?://)?+(?<path>[^\\x00]+)");
    private static final int UNIX_SOCKET = -1;

    /** The pattern for a host name allows underscores: the standard forbids them, but Docker Compose generates them. */
    private static final Pattern NAME = Pattern.compile("\\w[\\w-]*+(?:\\.[\\w-]++)*+\\.?");

    /**
     * Parses {@code http://host:port} or {@code https://host:port}.
     *
     * @param setting the name of the setting, for the error message
     * @throws ConfigException if the URL is invalid
     */
    public static HostPort parse(String setting, String url) {
        return parse(setting, url, 1);
    }

    /** Like {@link #parse}, but returns empty for an invalid URL. A stored member list may hold one. */
    public static Optional<HostPort> tryParse(String url) {
        try {
            return Optional.of(parse("", url));
        } catch (ConfigException invalid) {
            return Optional.empty();
        }
    }

    /** Parses a URL to listen on. Unlike {@link #parse}, it accepts a Unix socket, and port 0 for any free port. */
    public static HostPort parseListening(String setting, String url) {
        return unixSocket(url).orElseGet(() -> parse(setting, url, 0));
    }

    /** Parses a comma-separated list of client URLs, which may include Unix sockets, and port 0 for any free port. */
    static List<HostPort> parseForClients(String setting, String urls) {
        List<String> parts = ValueKind.parts(urls);
        return (parts.isEmpty() ? List.of(urls) : parts)
                .stream().map(url -> parseListening(setting, url)).distinct().toList();
    }

    private static Optional<HostPort> unixSocket(String url) {
        Matcher parts = UNIX_URL.matcher(url.strip());
        return parts.matches()
                ? Optional.of(new HostPort(
                        parts.group("path"), UNIX_SOCKET, !parts.group("tls").isEmpty()))
                : Optional.empty();
    }

    /** Whether {@link #host} is the path of a unix socket. */
    public boolean isUnixSocket() {
        return port == UNIX_SOCKET;
    }

    private static HostPort parse(String setting, String url, int lowestPort) {
        Matcher parts = URL.matcher(url.strip());
        if (unixSocket(url).isPresent()) {
            throw ConfigException.of(
                    setting, url, "is a unix socket, which only serves clients; give a URL like http://127.0.0.1:2380");
        }
        if (!parts.matches()) {
            throw ConfigException.of(setting, url, "must begin with http:// or https://, like http://127.0.0.1:2379");
        }
        String rest = parts.group("rest");
        String port = rest.startsWith(":") ? rest.substring(1).replaceFirst("/$", "") : "";
        String host = host(parts.group("host"));
        if (host.isEmpty() || !port.matches("\\d{1,5}") || !isPort(Integer.parseInt(port), lowestPort)) {
            if (port.indexOf('/') >= 0) {
                throw ConfigException.of(setting, url, "must not have a path");
            }
            throw ConfigException.of(
                    setting,
                    url,
                    "needs a host and a port from " + lowestPort + " to 65535, like http://127.0.0.1:2379");
        }
        return new HostPort(host, Integer.parseInt(port), parts.group("scheme").equalsIgnoreCase("https"));
    }

    private static boolean isPort(int port, int lowest) {
        return port >= lowest && port <= 65_535;
    }

    /**
     * Returns the host, or an empty string if it is invalid. An IPv6 address is normalised to its shortest form, so
     * that members agree on it however they spell it.
     */
    private static String host(String written) {
        if (!written.startsWith("[")) {
            return NAME.matcher(written).matches() ? written : "";
        }
        String address = written.substring(1, written.length() - 1);
        int zone = address.indexOf('%');
        String bare = zone < 0 ? address : address.substring(0, zone);
        if (bare.indexOf(':') < 0 || !InetAddresses.isInetAddress(bare)) {
            return "";
        }
        String shortest = InetAddresses.toAddrString(InetAddresses.forString(bare));
        return zone < 0 ? shortest : shortest + "%" + address.substring(zone).replaceFirst("^%(25)?", "");
    }

    /** Whether this is the wildcard address, on which a node can listen but can't be reached. */
    public boolean isAnyAddress() {
        return host.equals("0.0.0.0") || host.equals("::");
    }

    /** Parses a comma separated list of at least one URL. */
    public static List<HostPort> parseList(String setting, String urls) {
        List<String> parts = ValueKind.parts(urls);
        return parts.isEmpty()
                ? List.of(parse(setting, urls))
                : parts.stream().map(url -> parse(setting, url)).distinct().toList();
    }

    public String url() {
        return scheme() + authority();
    }

    String scheme() {
        return (isUnixSocket() ? "unix" : "http") + (tls ? "s://" : "://");
    }

    public String authority() {
        return isUnixSocket() ? host : (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
    }

    @Override
    public String toString() {
        return url();
    }
}
