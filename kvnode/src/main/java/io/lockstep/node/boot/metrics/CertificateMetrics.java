package io.lockstep.node.boot.metrics;

import io.lockstep.node.base.tls.CertificateExpiry;
import io.lockstep.node.base.tls.MemberTls;
import io.lockstep.node.base.tls.PemFiles;
import io.lockstep.node.boot.ports.NodeTls;
import io.lockstep.node.config.NodeConfig;
import io.lockstep.node.rpc.port.ClientTls;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.IOException;
import java.util.Optional;

/**
 * Reports when the certificates of the ports expire. The files are read at each scrape, because they are replaced while
 * the node runs.
 */
public final class CertificateMetrics {
    private CertificateMetrics() {}

    public static void register(PrometheusRegistry registry, NodeConfig config) {
        NodeTls tls = new NodeTls(config);
        Optional<PemFiles> client = tls.client().map(ClientTls::files);
        Optional<MemberTls> peer = tls.peer().map(each -> each.member());
        if (client.isEmpty() && peer.isEmpty()) {
            return;
        }
        GaugeWithCallback.builder()
                .name("lockstep_certificate_end_time_seconds")
                .help("When the certificate of the port or its CA ends, in seconds since 1970.")
                .labelNames("port")
                .callback(point -> {
                    report(point, "client", client);
                    report(point, "peer", peer.map(MemberTls::files));
                    report(point, "peer-client", peer.flatMap(CertificateMetrics::outgoing));
                })
                .register(registry);
    }

    private static Optional<PemFiles> outgoing(MemberTls tls) {
        return tls.outgoing()
                .map(own ->
                        new PemFiles(own.certificate(), own.key(), tls.files().authorities()));
    }

    private static void report(GaugeWithCallback.Callback point, String port, Optional<PemFiles> files) {
        if (files.isEmpty()) {
            return;
        }
        try {
            point.call(CertificateExpiry.end(files.get()).getEpochSecond(), port);
        } catch (IOException e) {
            // Report an unreadable certificate as expired, because the node could not restart with it.
            point.call(0, port);
        }
    }
}
