package io.lockstep.node.config;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Where else a node listens, and what its ports demand, beyond the URLs and certificates in {@link NodeConfig}.
 *
 * @param morePeerUrls further addresses of the peer port
 * @param clientHttpUrls where pages and the JSON gateway are served; if there are any, the client URLs serve only gRPC
 * @param metricsUrls where only metrics and health checks are served
 */
public record Ports(
        List<HostPort> morePeerUrls,
        List<HostPort> clientHttpUrls,
        List<HostPort> metricsUrls,
        TlsOptions tls,
        Http http) {
    public static final Ports DEFAULT =
            new Ports(List.of(), List.of(), List.of(), TlsOptions.DEFAULT, new Http(List.of(), List.of(), true, false));

    /**
     * Who may use HTTP. A list that is empty or has "*" allows all.
     *
     * @param origins the web pages that a browser may give answers to, like {@code https://admin.example}
     * @param hosts the names under which the node answers without TLS
     * @param gateway whether the API is served as JSON
     * @param strictJson whether answers in JSON have only etcd's fields, unless the request used one of Lockstep's options
     */
    public record Http(List<String> origins, List<String> hosts, boolean gateway, boolean strictJson) {
        public Http {
            origins = List.copyOf(origins);
            hosts = List.copyOf(hosts);
        }
    }

    public Ports {
        morePeerUrls = List.copyOf(morePeerUrls);
        clientHttpUrls = List.copyOf(clientHttpUrls);
        metricsUrls = List.copyOf(metricsUrls);
    }

    /** Certificates that no URL uses are refused: whoever gives them believes that the port is protected. */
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
