package io.lockstep.node.rpc.metrics;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.prometheus.metrics.core.datapoints.CounterDataPoint;
import io.prometheus.metrics.core.datapoints.DistributionDataPoint;
import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.core.metrics.Histogram;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.Unit;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/** Counts calls under the metric names that etcd's dashboards use. */
public final class RpcMetrics {
    /**
     * The methods that are not timed. They wait for other clients, so their duration would falsely trigger etcd's
     * latency alert.
     */
    private static final Set<String> UNTIMED = Set.of("v3lockpb.Lock/Lock", "v3electionpb.Election/Campaign");

    /**
     * The codes that etcd's alert for failed calls selects. Their series exist from the start, because Prometheus'
     * {@code rate()} misses all that a series has counted before its first scrape. The other codes are the callers'
     * own mistakes, and would more than double these series.
     */
    private static final List<String> ALERTED_CODES = List.of(
            "Unknown",
            "FailedPrecondition",
            "ResourceExhausted",
            "Internal",
            "Unavailable",
            "DataLoss",
            "DeadlineExceeded");

    private final Counter started;
    private final Counter handled;
    private final Histogram handling;
    private final LongAdder receivedBytes = new LongAdder();
    private final LongAdder sentBytes = new LongAdder();

    public RpcMetrics(PrometheusRegistry registry) {
        started = Counter.builder()
                .name("grpc_server_started_total")
                .help("Calls that began, by method.")
                .labelNames("grpc_type", "grpc_service", "grpc_method")
                .withoutExemplars()
                .register(registry);
        handled = Counter.builder()
                .name("grpc_server_handled_total")
                .help("Calls that ended, by method and code.")
                .labelNames("grpc_type", "grpc_service", "grpc_method", "grpc_code")
                .withoutExemplars()
                .register(registry);
        handling = Histogram.builder()
                .name("grpc_server_handling_seconds")
                .help("Duration of unary calls, by method.")
                .labelNames("grpc_type", "grpc_service", "grpc_method")
                .classicOnly()
                .classicUpperBounds(0.001, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10)
                .withoutExemplars()
                .register(registry);
        CallbackMetrics callbacks = new CallbackMetrics(registry);
        callbacks.counter(
                "etcd_network_client_grpc_received_bytes_total",
                "Bytes of the requests of clients.",
                receivedBytes::sum);
        callbacks.counter(
                "etcd_network_client_grpc_sent_bytes_total", "Bytes of the responses to clients.", sentBytes::sum);
    }

    public ForMethod of(MethodDescriptor<?, ?> method) {
        return new ForMethod(method);
    }

    /** The counters of one method, looked up once. */
    public final class ForMethod {
        private final String[] labels;
        private final CounterDataPoint begun;
        private final CounterDataPoint succeeded;
        private final boolean timed;

        /**
         * The latency histogram, created on first use because most methods are never called. Any thread may set it; all
         * set the same object.
         */
        private volatile @Nullable DistributionDataPoint times;

        private ForMethod(MethodDescriptor<?, ?> method) {
            labels = new String[] {
                type(method.getType()),
                String.valueOf(method.getServiceName()),
                String.valueOf(method.getBareMethodName())
            };
            begun = started.labelValues(labels);
            succeeded = endedWith("OK");
            ALERTED_CODES.forEach(this::endedWith);
            timed = !UNTIMED.contains(method.getFullMethodName());
        }

        public void received(Message request) {
            receivedBytes.add(request.getSerializedSize());
        }

        public void sent(long bytes) {
            sentBytes.add(bytes);
        }

        /** Records the duration of a unary call . */
        public void took(long nanos) {
            if (!timed) {
                return;
            }
            DistributionDataPoint known = times;
            if (known == null) {
                known = handling.labelValues(labels);
                times = known;
            }
            known.observe(Unit.nanosToSeconds(nanos));
        }

        public void begun() {
            begun.inc();
        }

        public void ended(Status status) {
            if (status.isOk()) {
                succeeded.inc();
            } else {
                endedWith(codeName(status.getCode())).inc();
            }
        }

        /** Creates the series if it does not exist yet. */
        private CounterDataPoint endedWith(String code) {
            return handled.labelValues(labels[0], labels[1], labels[2], code);
        }
    }

    private static String type(MethodDescriptor.MethodType type) {
        return switch (type) {
            case UNARY -> "unary";
            case CLIENT_STREAMING -> "client_stream";
            case SERVER_STREAMING -> "server_stream";
            case BIDI_STREAMING -> "bidi_stream";
            case UNKNOWN -> "unknown";
        };
    }

    /** Returns the code's name as grpc-go spells it, such as NotFound for NOT_FOUND. */
    public static String codeName(Status.Code code) {
        if (code == Status.Code.CANCELLED) {
            return "Canceled";
        }
        StringBuilder name = new StringBuilder();
        for (String word : code.name().split("_", -1)) {
            name.append(word.charAt(0)).append(word.substring(1).toLowerCase(Locale.ROOT));
        }
        return name.toString();
    }
}
