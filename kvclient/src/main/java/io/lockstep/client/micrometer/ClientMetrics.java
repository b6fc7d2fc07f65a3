package io.lockstep.client.micrometer;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.grpc.Metadata;
import io.lockstep.client.CallListener;
import io.lockstep.client.CallReport;
import io.micrometer.core.instrument.DistributionSummary;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter.MeterProvider;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Records a client's calls: {@code KvClient.builder().listener(new ClientMetrics(registry))}.
 *
 * <table>
 * <caption>Meters</caption>
 * <tr><td>{@code lockstep.client.calls}</td><td>
 *     the duration of calls, including waits, by {@code method} and {@code outcome}</td></tr>
 * <tr><td>{@code lockstep.client.attempts}</td><td>how often a call was tried, by {@code method}</td></tr>
 * <tr><td>{@code lockstep.client.staleness}</td><td>the proven bound on the staleness of reads</td></tr>
 * <tr><td>{@code lockstep.client.active}</td><td>how many calls have begun and not ended</td></tr>
 * </table>
 */
public final class ClientMetrics implements CallListener {
    private final MeterProvider<Timer> calls;
    private final MeterProvider<DistributionSummary> attempts;
    private final Timer staleness;
    private final AtomicInteger active = new AtomicInteger();

    /** Creates meters without extra tags, for an application with a single client. */
    public ClientMetrics(MeterRegistry registry) {
        this(registry, Tags.empty());
    }

    /**
     * @param tags are added to all meters; clients that share a registry need different tags
     */
    public ClientMetrics(MeterRegistry registry, Iterable<Tag> tags) {
        this.calls = Timer.builder("lockstep.client.calls")
                .description("Calls that have ended, with all attempts and waits")
                .tags(tags)
                .withRegistry(registry);
        this.attempts = DistributionSummary.builder("lockstep.client.attempts")
                .description("How often a call was tried")
                .tags(tags)
                .withRegistry(registry);
        this.staleness = Timer.builder("lockstep.client.staleness")
                .description("Upper bound on the staleness of reads")
                .tags(tags)
                .register(registry);
        Gauge.builder("lockstep.client.active", active, AtomicInteger::get)
                .description("Calls in flight")
                .tags(tags)
                .strongReference(true)
                .register(registry);
    }

    @Override
    public OfOneCall onCallStarted(String method, Metadata headers) {
        active.incrementAndGet();
        return (report, failure) -> {
            active.decrementAndGet();
            onCallEnded(report);
        };
    }

    @Override
    public void onCallEnded(CallReport report) {
        String outcome = report.outcome().name().toLowerCase(Locale.ROOT);
        calls.withTags("method", report.method(), "outcome", outcome).record(report.nanos(), NANOSECONDS);
        attempts.withTag("method", report.method()).record(report.attempts());
        report.staleness().ifPresent(staleness::record);
    }
}
