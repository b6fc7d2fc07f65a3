package io.lockstep.node.boot.metrics;

import io.lockstep.node.base.tls.CertificateExpiry;
import io.lockstep.node.base.tls.PemFiles;
import io.lockstep.node.boot.ports.NodeTls;
import io.lockstep.node.config.NodeConfig;
import io.lockstep.node.rpc.port.ClientTls;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Reports when the certificates of the ports expire. The files are read at each scrape, because they are replaced while
 * the node runs.
 */
public final class CertificateMetrics {
    private CertificateMetrics() {}

    public static void register(PrometheusRegistry registry, NodeConfig config) {
        NodeTls tls = new NodeTls(config);
        Optional<Path> client = tls.client().map(ClientTls::certificate);
        Optional<Path> peer = tls.peer().map(each -> each.member().files().certificate());
        if (client.isEmpty() && peer.isEmpty()) {
            return;
        }
        GaugeWithCallback.builder()
                .name("lockstep_certificate_end_time_seconds")
                .help("When the certificate of the port ends, in seconds since 1970.")
                .labelNames("port")
                .callback(point -> {
                    report(point, "client", client);
                    report(point, "peer", peer);
                    report(
                            point,
                            "peer-client",
                            tls.peer().flatMap(each -> each.member().outgoing()).map(PemFiles::certificate));
                })
                .register(registry);
    }

    private static void report(GaugeWithCallback.Callback point, String port, Optional<Path> file) {
        if (file.isEmpty()) {
            return;
        }
        try {
            point.call(CertificateExpiry.end(file.get()).getEpochSecond(), port);
        } catch (IOException e) {
            // Report an unreadable certificate as expired, because the node could not restart with it.
            point.call(0, port);
        }
    }
}
