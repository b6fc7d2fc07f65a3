package io.lockstep.node;

import io.lockstep.node.config.NodeConfig;
import io.lockstep.node.config.TlsFiles;
import io.lockstep.node.tls.CertificateFile;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.IOException;
import java.util.Optional;

/**
 * Reports when the certificates of the ports expire. The files are read at each scrape, because they are replaced while
 * the node runs.
 */
final class CertificateMetrics {
    private CertificateMetrics() {}

    static void register(PrometheusRegistry registry, NodeConfig config) {
        if (config.clientTls().isEmpty() && config.peerTls().isEmpty()) {
            return;
        }
        GaugeWithCallback.builder()
                .name("lockstep_certificate_end_time_seconds")
                .help("When the certificate of the port ends, in seconds since 1970.")
                .labelNames("port")
                .callback(point -> {
                    report(point, "client", config.clientTls());
                    report(point, "peer", config.peerTls());
                })
                .register(registry);
    }

    private static void report(GaugeWithCallback.Callback point, String port, Optional<TlsFiles> files) {
        if (files.isEmpty()) {
            return;
        }
        try {
            point.call(CertificateFile.end(files.get().certificate()).getEpochSecond(), port);
        } catch (IOException e) {
            // Report an unreadable certificate as expired, because the node could not restart with it.
            point.call(0, port);
        }
    }
}
