package io.lockstep.node.config;

import com.google.common.net.InetAddresses;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The address in a URL of a setting.
 *
 * @param host of a unix socket: its path
 * @param port of a unix socket: -1
 * @param tls whether the scheme is https or unixs
 */
public record HostPort(String host, int port, boolean tls) {
    private static final Pattern URL =
            Pattern.compile("(?<scheme>(?i:https?))://(?<host>\\[[^\\]/]*]|[^:/\\[\\]]*)(?<rest>.*)");

    private static final Pattern UNIX_URL = Pattern.compile("unix(?<tls>s?)://(?<path>[^\\x00]+)");
    private static final int UNIX_SOCKET = -1;

    /** Underscores are no part of a DNS name by the book, and of many that Docker Compose makes. */
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_][A-Za-z0-9_.-]*");

    /** Parses {@code http://host:port}; the setting's name goes into the error. */
    public static HostPort parse(String setting, String url) {
        return parse(setting, url, 1);
    }

    /** The same where a node listens: port 0 takes a free one, and clients may be served on a unix socket. */
    public static HostPort parseListening(String setting, String url) {
        return unixSocket(url).orElseGet(() -> parse(setting, url, 0));
    }

    /** A list of URLs for clients, who may also be served on unix sockets. */
    static List<HostPort> parseForClients(String setting, String urls) {
        List<String> parts = ValueKind.parts(urls);
        return (parts.isEmpty() ? List.of(urls) : parts)
                .stream()
                        .map(url -> unixSocket(url).orElseGet(() -> parse(setting, url)))
                        .distinct()
                        .toList();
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

    /** Empty: it is none. An IPv6 address gets its one short form, so that members who write it differently agree on it. */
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

    /** Whether it stands for all addresses of a machine: to listen on, but nobody can be reached there. */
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
