package io.lockstep.node.config;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Additional listeners of a node, and restrictions on TLS and HTTP. The main URLs and the certificates are in {@link
 * NodeConfig}.
 *
 * @param morePeerUrls additional addresses of the peer port
 * @param clientHttpUrls separate URLs for the HTTP endpoints and the JSON gateway; if there are any, the client URLs
 *     serve only gRPC
 * @param metricsUrls additional URLs that serve only metrics and health checks
 * @param reportedEtcdVersion the version of etcd that the node reports to clients, such as 3.5.30
 * @param furtherAdvertisedPeerUrls for members with several peer URLs, this one included: the others, by the main URL
 * @param etcdSnapshots whether etcd's clients get their backups in etcd's format
 */
public record Ports(
        List<HostPort> morePeerUrls,
        List<HostPort> clientHttpUrls,
        List<HostPort> metricsUrls,
        TlsOptions tls,
        Http http,
        Pings pings,
        String reportedEtcdVersion,
        Map<HostPort, List<HostPort>> furtherAdvertisedPeerUrls,
        boolean etcdSnapshots) {
    public static final Ports DEFAULT = new Ports(
            List.of(),
            List.of(),
            List.of(),
            TlsOptions.DEFAULT,
            new Http(List.of(), List.of(), true, false),
            Pings.DEFAULT,
            Settings.REPORTED_ETCD_VERSION.standard(),
            Map.of(),
            false);

    /**
     * The restrictions on HTTP. A list that contains "*" allows everything.
     *
     * @param origins the origins whose web pages may send requests (CORS), such as {@code https://admin.example}; if
     *     empty, no page may
     * @param hosts the names that the Host header of a request without TLS may have; if empty, any name
     * @param gateway whether the API is also served as JSON
     * @param strictJson whether JSON responses omit Lockstep's own fields, unless the request used one of Lockstep's
     *     options
     */
    public record Http(List<String> origins, List<String> hosts, boolean gateway, boolean strictJson) {
        public Http {
            origins = List.copyOf(origins);
            hosts = List.copyOf(hosts);
        }
    }

    /**
     * How the node pings idle gRPC clients, which also keeps proxies from closing their connections.
     *
     * @param interval how long a connection may be idle before a ping
     * @param timeout how long the response may take
     */
    public record Pings(Duration interval, Duration timeout) {
        static final Pings DEFAULT =
                new Pings(Settings.GRPC_KEEPALIVE_INTERVAL.standard(), Settings.GRPC_KEEPALIVE_TIMEOUT.standard());
    }

    public Ports {
        reportedEtcdVersion = Settings.REPORTED_ETCD_VERSION.parse(reportedEtcdVersion);
        morePeerUrls = List.copyOf(morePeerUrls);
        clientHttpUrls = List.copyOf(clientHttpUrls);
        metricsUrls = List.copyOf(metricsUrls);
        furtherAdvertisedPeerUrls = Map.copyOf(furtherAdvertisedPeerUrls);
    }

    /** Returns all peer URLs that the settings give the member with this main URL, which comes first. */
    public List<HostPort> peerUrlsOf(HostPort main) {
        return Stream.concat(Stream.of(main), furtherAdvertisedPeerUrls.getOrDefault(main, List.of()).stream())
                .toList();
    }

    /**
     * Checks that the client URLs and certificates match. A certificate that no URL uses is refused, because the
     * operator would believe that the port is protected.
     */
    void checkClients(List<HostPort> clientUrls, Optional<TlsFiles> files) {
        if (files.isEmpty() && !tls.client().auto()) {
            requirePlain(Settings.LISTEN_CLIENT_URLS, clientUrls);
            requirePlain(Settings.LISTEN_CLIENT_HTTP_URLS, clientHttpUrls);
            requirePlain(Settings.LISTEN_METRICS_URLS, metricsUrls);
        }
        boolean anyTls = Stream.of(clientUrls, clientHttpUrls, metricsUrls)
                .flatMap(List::stream)
                .anyMatch(HostPort::tls);
        if (files.isPresent() && !anyTls && !clientUrls.isEmpty()) {
            throw ConfigException.of(
                    Settings.LISTEN_CLIENT_URLS.name(), clientUrls.get(0), "must be https:// as --cert-file is given");
        }
        tls.client().requireAuthority(files, "client", Settings.TRUSTED_CA_FILE);
    }

    private static void requirePlain(Setting<?> setting, List<HostPort> urls) {
        for (HostPort url : urls) {
            if (url.tls()) {
                throw ConfigException.of(
                        setting.name(),
                        url,
                        "is " + url.scheme() + " and needs --cert-file and --key-file, or --auto-tls");
            }
        }
    }

    void checkPeers(HostPort listen, HostPort advertised, Optional<TlsFiles> files) {
        if (listen.tls() && files.isEmpty() && !tls.peer().auto()) {
            throw ConfigException.of(
                    Settings.LISTEN_PEER_URLS.name(),
                    listen,
                    "is https:// and needs --peer-cert-file, --peer-key-file and --peer-trusted-ca-file, or"
                            + " --peer-auto-tls");
        }
        boolean mixed = morePeerUrls.stream().anyMatch(url -> url.tls() != listen.tls());
        if (mixed && !(listen.tls() && advertised.tls())) {
            throw ConfigException.of(
                    Settings.INITIAL_ADVERTISE_PEER_URLS.name(),
                    listen.tls() ? advertised : listen,
                    "must be https://: members with an https:// URL in --listen-peer-urls call each other with TLS");
        }
        tls.peer().requireAuthority(files, "peer", Settings.PEER_TRUSTED_CA_FILE);
    }
}
