package io.lockstep.node.boot.metrics;

import com.google.protobuf.ByteString;
import io.lockstep.node.site.share.PrefixFormatter;
import io.lockstep.node.site.share.ShareLinkSupervisor;
import io.lockstep.proto.share.Peer;
import io.lockstep.proto.share.PeerLink;
import io.lockstep.proto.share.Share;
import io.prometheus.metrics.core.metrics.CounterWithCallback;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;

/** Metrics of shared prefixes. Every member reports the counts of each prefix, and the leader also its links. */
public record ShareMetrics(PrometheusRegistry registry, Supplier<List<Share>> shares, ShareLinkSupervisor links) {
    private interface Samples {
        void add(double value, String... labels);
    }

    /** The labels of a metric, and how to collect its samples. */
    private record Series(List<String> labels, Consumer<Samples> collect) {}

    public void register() {
        gauge("lockstep_share_conflicts", "Keys with an open conflict.", ofPrefixes(Share::getConflicts));
        gauge(
                "lockstep_share_remembered_deletions",
                "Deleted keys that are remembered, so that no peer brings them back.",
                ofPrefixes(Share::getDeletions));
        counter(
                "lockstep_share_dropped_versions_total",
                "Losing versions that were dropped because their key had too many.",
                ofPrefixes(Share::getDroppedVersions));
        gauge(
                "lockstep_share_lag_seconds",
                "This site has every write that the peer acknowledged this long ago; +Inf if no bound is proven.",
                ofLinks(link -> link.hasBehindMillis() ? link.getBehindMillis() / 1e3 : Double.POSITIVE_INFINITY));
        gauge(
                "lockstep_share_connected",
                "1 if the peer has sent a page in the last 5 s.",
                ofLinks(link -> link.getConnected() ? 1 : 0));
        gauge(
                "lockstep_share_stopped",
                "1 if the link to the peer stays down until an operator acts.",
                ofLinks(link -> link.getStopped() ? 1 : 0));
        counter(
                "lockstep_share_received_bytes_total",
                "Bytes of pages received from the peer since this member began to lead.",
                ofLinks(PeerLink::getReceivedBytes));
    }

    private Series ofPrefixes(ToDoubleFunction<Share> value) {
        return new Series(List.of("prefix", "rule"), samples -> {
            for (Share share : shares.get()) {
                String rule = share.getRule().name().toLowerCase(Locale.ROOT);
                samples.add(value.applyAsDouble(share), PrefixFormatter.of(share.getPrefix()), rule);
            }
        });
    }

    private Series ofLinks(ToDoubleFunction<PeerLink> value) {
        return new Series(List.of("prefix", "peer"), samples -> {
            for (Share share : shares.get()) {
                ByteString prefix = share.getPrefix();
                for (Peer peer : share.getPeersList()) {
                    links.status(prefix, peer.getSite())
                            .ifPresent(link ->
                                    samples.add(value.applyAsDouble(link), PrefixFormatter.of(prefix), peer.getSite()));
                }
            }
        });
    }

    private void gauge(String name, String help, Series series) {
        GaugeWithCallback.builder()
                .name(name)
                .help(help)
                .labelNames(series.labels().toArray(String[]::new))
                .callback(point -> series.collect().accept(point::call))
                .register(registry);
    }

    private void counter(String name, String help, Series series) {
        CounterWithCallback.builder()
                .name(name)
                .help(help)
                .labelNames(series.labels().toArray(String[]::new))
                .callback(point -> series.collect().accept(point::call))
                .register(registry);
    }
}
