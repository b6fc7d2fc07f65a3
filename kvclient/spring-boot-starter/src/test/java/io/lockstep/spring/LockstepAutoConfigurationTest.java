package io.lockstep.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.client.CallLimits;
import io.lockstep.client.CallListener;
import io.lockstep.client.CallReport;
import io.lockstep.client.ClientException;
import io.lockstep.client.ClientTls;
import io.lockstep.client.Endpoint;
import io.lockstep.client.Keyspace;
import io.lockstep.client.KvClient;
import io.lockstep.node.embedded.EmbeddedCluster;
import io.lockstep.node.junit.Lockstep;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.actuate.health.HealthIndicator;
import org.springframework.boot.actuate.health.Status;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** The beans as applications get them, with a real cluster. */
@Lockstep(nodes = 3)
@Tag("full")
final class LockstepAutoConfigurationTest {
    private final ApplicationContextRunner application = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    LockstepAutoConfiguration.class,
                    HealthInBoot3AutoConfiguration.class,
                    MetricsAutoConfiguration.class));

    private ApplicationContextRunner with(EmbeddedCluster cluster) {
        return application.withPropertyValues("lockstep.endpoints=" + String.join(",", cluster.endpoints()));
    }

    @Configuration(proxyBeanMethods = false)
    static class Limits {
        @Bean
        KvClientCustomizer limits() {
            return builder -> builder.limits(CallLimits.DEFAULT.refuseWhenFull());
        }
    }

    @Test
    void tls_appliesToAllEndpointsThatDoNotSayHttp() {
        application
                .withPropertyValues("lockstep.endpoints=https://localhost:1, http://localhost:2, [::1]:3")
                .withBean(KvClientCustomizer.class, () -> builder -> builder.tls(ClientTls.systemTrust()))
                .run(context -> assertThat(context.getBean(KvClient.class).endpoints())
                        .extracting(Endpoint::url)
                        .containsExactly("https://localhost:1", "http://localhost:2", "https://[::1]:3"));
    }

    @Test
    void endpoints_set_clientWorksAndIsClosedWithTheApplication(EmbeddedCluster cluster) {
        KvClient[] closed = new KvClient[1];
        with(cluster).withUserConfiguration(Limits.class).run(context -> {
            closed[0] = context.getBean(KvClient.class);
            Keyspace kv = context.getBean(Keyspace.class);
            kv.put("greeting", "hello");
            assertThat(kv.get("greeting")).contains("hello");
        });
        assertThat(closed[0].keys().async().get("greeting"))
                .failsWithin(10, TimeUnit.SECONDS)
                .withThrowableThat()
                .withCauseInstanceOf(ClientException.class);
    }

    @Test
    void endpoints_missing_leaveOutTheClient() {
        application.run(context -> assertThat(context)
                .hasNotFailed()
                .doesNotHaveBean(KvClient.class)
                .doesNotHaveBean(Keyspace.class)
                .doesNotHaveBean(HealthIndicator.class));
    }

    private record NeedsClient(KvClient client) {}

    @Test
    void endpoints_missingWhereAClientIsNeeded_areNamed() {
        application
                .withBean(NeedsClient.class)
                .run(context -> assertThat(new MissingClientAnalyzer().analyze(context.getStartupFailure()))
                        .extracting(FailureAnalysis::getDescription, InstanceOfAssertFactories.STRING)
                        .contains("no KvClient", "lockstep.endpoints"));
    }

    @Test
    void client_ofTheApplication_isUsed(EmbeddedCluster cluster) {
        KvClient own = KvClient.builder().channels(List.of(cluster.channel(0))).build();
        with(cluster).withBean("own", KvClient.class, () -> own).run(context -> {
            assertThat(context).getBean(KvClient.class).isSameAs(own);
            assertThat(context).hasSingleBean(Keyspace.class).hasSingleBean(HealthIndicator.class);
        });
    }

    @Test
    void calls_withARegistry_areRecorded(EmbeddedCluster cluster) {
        MeterRegistry registry = new SimpleMeterRegistry();
        with(cluster)
                .withBean(MeterRegistry.class, () -> registry)
                .run(context -> context.getBean(Keyspace.class).get("greeting"));
        assertThat(registry.get("lockstep.client.calls").timer().count()).isEqualTo(1);
    }

    @Test
    void listenersAndCustomizers_areApplied(EmbeddedCluster cluster) throws InterruptedException {
        BlockingQueue<CallReport> first = new LinkedBlockingQueue<>();
        BlockingQueue<CallReport> second = new LinkedBlockingQueue<>();
        with(cluster)
                .withBean("first", CallListener.class, () -> first::add)
                .withBean("second", CallListener.class, () -> second::add)
                .withBean(
                        KvClientCustomizer.class,
                        () -> builder -> builder.endpoints(cluster.endpoints().get(1)))
                .run(context -> {
                    KvClient client = context.getBean(KvClient.class);
                    assertThat(client.endpoints())
                            .containsExactly(Endpoint.parse(cluster.endpoints().get(1)));
                    client.keys().get("greeting");
                });
        assertThat(first.poll(10, TimeUnit.SECONDS)).isNotNull();
        assertThat(second.poll(10, TimeUnit.SECONDS)).isNotNull();
    }

    @ParameterizedTest
    @CsvSource({
        "lockstep.endpoints, 127.0.0.1:http, the port \"http\" is not a number",
        "lockstep.timeout, -1s, it must be above 0",
        "lockstep.keep-alive, 1s, it must be at least PT5S",
        "lockstep.lease-ttl, 0s, it must be at least 1 s",
        "lockstep.timeout, soon, '''soon'' is not a valid duration'",
        "lockstep.user, '', the user's name is empty",
        "lockstep.tls.ca, /no/such/file.pem, name a PEM file that exists",
    })
    void value_thatIsWrong_isNamedWithItsProperty(
            String property, String value, String reason, EmbeddedCluster cluster) {
        with(cluster)
                .withPropertyValues(property + "=" + value)
                .run(context -> assertThat(context)
                        .getFailure()
                        .satisfies(failure ->
                                assertThat(messages(failure)).contains(property).contains(reason)));
    }

    @Test
    void key_withoutItsCertificate_isRefused(EmbeddedCluster cluster, @TempDir Path directory) throws IOException {
        Path key = Files.createFile(directory.resolve("key.pem"));
        with(cluster)
                .withPropertyValues("lockstep.tls.key=" + key)
                .run(context -> assertThat(messages(context.getStartupFailure()))
                        .contains("lockstep.tls.key")
                        .contains("set both"));
    }

    @Test
    void health_withoutALeader_isUpAndWithoutAMemberDown(EmbeddedCluster cluster) {
        with(cluster).run(context -> {
            HealthIndicator health = context.getBean("lockstepHealthIndicator", HealthIndicator.class);
            cluster.kill(0);
            cluster.kill(1);
            assertThat(health.health().getStatus()).isEqualTo(Status.UP);
            cluster.kill(2);
            assertThat(health.health().getStatus()).isEqualTo(Status.DOWN);
        });
    }

    private static String messages(Throwable failure) {
        StringBuilder all = new StringBuilder();
        for (Throwable each = failure; each != null; each = each.getCause()) {
            all.append(each.getMessage()).append('\n');
        }
        return all.toString();
    }
}
