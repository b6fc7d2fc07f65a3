package io.lockstep.node.config;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Reads the settings of listeners and TLS, for {@link NodeFlags}. */
record PortFlags(SettingFlags flags) {
    /** Returns the main URL of the peer port: the first one with TLS, or else the first one. */
    static HostPort main(List<HostPort> peerUrls) {
        return peerUrls.stream().filter(HostPort::tls).findFirst().orElse(peerUrls.get(0));
    }

    HostPort peerUrl() {
        return main(flags.value(Settings.PEER_LISTENERS));
    }

    Ports ports(boolean strictJsonByDefault) {
        return new Ports(
                flags.value(Settings.PEER_LISTENERS).stream()
                        .filter(url -> !url.equals(peerUrl()))
                        .toList(),
                all(Settings.LISTEN_CLIENT_HTTP_URLS),
                all(Settings.LISTEN_METRICS_URLS),
                tls(),
                new Ports.Http(
                        all(Settings.CORS),
                        all(Settings.HOST_WHITELIST),
                        flags.value(Settings.ENABLE_GRPC_GATEWAY),
                        flags.given(Settings.STRICT_JSON).orElse(strictJsonByDefault)),
                pings(),
                flags.value(Settings.REPORTED_ETCD_VERSION),
                PeerUrls.further(flags),
                flags.value(Settings.SNAPSHOT_FORMAT).equals("etcd"));
    }

    /** As in etcd, a zero in either setting leaves both at their defaults. */
    private Ports.Pings pings() {
        Duration interval = flags.value(Settings.GRPC_KEEPALIVE_INTERVAL);
        Duration timeout = flags.value(Settings.GRPC_KEEPALIVE_TIMEOUT);
        return interval.toMillis() > 0 && timeout.toMillis() > 0
                ? new Ports.Pings(interval, timeout)
                : Ports.Pings.DEFAULT;
    }

    private TlsOptions tls() {
        return new TlsOptions(
                !flags.value(Settings.TLS_MIN_VERSION).equals("TLS1.3"),
                flags.value(Settings.TLS_MAX_VERSION).equals("TLS1.3"),
                all(Settings.CIPHER_SUITES),
                TlsOptions.YEAR.multipliedBy(Math.max(1, flags.value(Settings.SELF_SIGNED_CERT_VALIDITY))),
                new TlsOptions.OfPort(
                        flags.value(Settings.AUTO_TLS),
                        flags.given(Settings.CLIENT_CRL_FILE),
                        all(Settings.CLIENT_CERT_ALLOWED_CN),
                        all(Settings.CLIENT_CERT_ALLOWED_HOSTNAME)),
                new TlsOptions.OfPort(
                        flags.value(Settings.PEER_AUTO_TLS),
                        flags.given(Settings.PEER_CRL_FILE),
                        all(Settings.PEER_CERT_ALLOWED_CN),
                        all(Settings.PEER_CERT_ALLOWED_HOSTNAME)),
                peerOutgoing(),
                !flags.value(Settings.PEER_SKIP_CLIENT_SAN_VERIFICATION));
    }

    private Optional<TlsFiles> peerOutgoing() {
        Optional<Path> certificate = flags.given(Settings.PEER_CLIENT_CERT_FILE);
        Optional<Path> key = flags.given(Settings.PEER_CLIENT_KEY_FILE);
        if (certificate.isPresent() != key.isPresent()) {
            throw new ConfigException(
                    "--peer-client-cert-file and --peer-client-key-file belong together; one is missing");
        }
        return certificate.map(file -> new TlsFiles(file, key.orElseThrow(), Optional.empty()));
    }

    private <T> List<T> all(Setting<List<T>> setting) {
        return flags.given(setting).orElse(List.of());
    }
}
