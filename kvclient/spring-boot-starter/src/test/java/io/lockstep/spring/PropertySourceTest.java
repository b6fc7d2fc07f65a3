package io.lockstep.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.lockstep.client.Keyspace;
import io.lockstep.client.KvClient;
import io.lockstep.client.Op;
import io.lockstep.client.PutOptions;
import io.lockstep.client.Replica;
import io.lockstep.client.Txn;
import io.lockstep.node.embedded.EmbeddedCluster;
import io.lockstep.node.junit.Lockstep;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.Banner;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.event.EventListener;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;

/** Keys as properties, in applications that start as real ones do. */
@Lockstep(nodes = 1)
@Tag("full")
final class PropertySourceTest {
    private EmbeddedCluster cluster;
    private String prefix;
    private KvClient client;
    private Keyspace config;

    @Configuration(proxyBeanMethods = false)
    static class Application {
        private final BlockingQueue<Set<String>> events = new LinkedBlockingQueue<>();

        @Bean
        @ConditionalOnProperty("greeting.enabled")
        String greeting(@Value("${greeting.text}") String text) {
            return text;
        }

        @EventListener
        void changed(PropertiesChangedEvent event) {
            events.add(event.names());
        }
    }

    @BeforeEach
    void connect(EmbeddedCluster running, TestInfo test) {
        cluster = running;
        prefix = test.getTestMethod().orElseThrow().getName() + "/";
        client = KvClient.builder()
                .endpoints(cluster.endpoint(0))
                .timeout(Duration.ofSeconds(60))
                .build();
        config = client.keys().withPrefix(prefix + "config/");
    }

    @AfterEach
    void close() {
        client.close();
    }

    @Test
    void keys_atTheStart_reachConditionsAndValues_belowArgumentsAndAboveDefaults() {
        config.commit(Txn.of(Op.put("greeting.enabled", "true"), Op.put("greeting.text", "hi"), Op.put("size", "1")));

        try (var context = application().properties("greeting.text=default").run("--size=2")) {
            assertThat(context.getBean("greeting")).isEqualTo("hi");
            assertThat(context.getEnvironment().getProperty("size")).isEqualTo("2");
        }
    }

    @Test
    void transaction_later_isOneEventAndInTheEnvironment() throws InterruptedException {
        config.commit(Txn.of(Op.put("flags.gone", "1"), Op.put("flags.same", "1"), Op.put("flags.changed", "1")));
        try (var context = application().properties("flags.gone=default").run()) {
            Environment environment = context.getEnvironment();
            assertThat(environment.getProperty("flags.new")).isNull();

            config.commit(Txn.of(
                    Op.delete("flags.gone"),
                    Op.put("flags.same", "1"),
                    Op.put("flags.changed", "2"),
                    Op.put("flags.new", "3")));

            assertThat(nextEvent(context)).containsExactlyInAnyOrder("flags.gone", "flags.changed", "flags.new");
            assertThat(environment.getProperty("flags.new")).isEqualTo("3");
            assertThat(Binder.get(environment)
                            .bind("flags", Bindable.mapOf(String.class, String.class))
                            .get())
                    .isEqualTo(Map.of("gone", "default", "same", "1", "changed", "2", "new", "3"));

            config.put("flags.next", "4");
            assertThat(nextEvent(context)).containsExactly("flags.next");
        }
    }

    @Test
    void keysWithSlashes_arePropertiesWithDots_exceptInBrackets() throws InterruptedException {
        config.commit(Txn.of(Op.put("db/url", "new"), Op.put("db/pool.size", "5"), Op.put("web/routes[/api/v1]", "a")));
        try (var context = application().properties("db.url=old").run()) {
            Environment environment = context.getEnvironment();
            assertThat(environment.getProperty("db.url")).isEqualTo("new");
            assertThat(environment.getProperty("db.pool.size")).isEqualTo("5");
            assertThat(Binder.get(environment)
                            .bind("web.routes", Bindable.mapOf(String.class, String.class))
                            .get())
                    .isEqualTo(Map.of("/api/v1", "a"));

            config.put("db/pool.size", "6");
            assertThat(nextEvent(context)).containsExactly("db.pool.size");

            config.put("db.url", "with a dot");
            assertThat(nextEvent(context)).containsExactly("db.url");
            assertThat(environment.getProperty("db.url")).isEqualTo("with a dot");
        }
    }

    @Test
    void placeholder_thatSpellsAKeyWithItsSlashes_getsItsValue_alsoNextToABinaryKey() {
        config.put("db/url", "new");
        config.put("db/keystore", ByteString.copyFrom(new byte[] {(byte) 0xfe}), PutOptions.DEFAULT);
        try (var context = application().run()) {
            Environment environment = context.getEnvironment();

            assertThat(environment.resolvePlaceholders("${db/url:old}")).isEqualTo("new");
            assertThat(environment.containsProperty("db/url")).isTrue();
        }
    }

    @Test
    void change_whileBeansAreCreated_isAnEventToo() throws InterruptedException {
        SpringApplicationBuilder application = application()
                .initializers((GenericApplicationContext starting) -> starting.registerBean(Boolean.class, () -> {
                    long revision = config.put("early", "1").revision().orElseThrow();
                    return replica(starting.getEnvironment()).awaitRevision(revision, Duration.ofSeconds(60));
                }));

        try (var context = application.run()) {
            assertThat(nextEvent(context)).containsExactly("early");
        }
    }

    @Test
    void optionalSource_clusterIsDown_startsAndGetsTheKeysLater() throws InterruptedException {
        config.put("late", "1");
        cluster.link("application").cut();

        try (var context = application().run("--lockstep.config.optional=true", "--lockstep.timeout=2s")) {
            assertThat(context.getEnvironment().getProperty("late")).isNull();

            cluster.heal();

            assertThat(nextEvent(context)).containsExactly("late");
            assertThat(context.getEnvironment().getProperty("late")).isEqualTo("1");
        }
    }

    @Test
    void requiredSource_clusterIsDown_failsTheStartWithAdvice() {
        cluster.link("application").cut();

        assertThatThrownBy(() -> application().run("--lockstep.timeout=200ms"))
                .hasMessageContaining("\"" + prefix + "config/\" can't be loaded")
                .hasMessageContaining("lockstep.config.optional=true");
    }

    @Test
    void prefix_emptyOrWithoutEndpoints_isRefused() {
        assertThatThrownBy(() -> application().run("--lockstep.config.prefix="))
                .hasMessageContaining("lockstep.config.prefix")
                .hasMessageContaining("all keys would be properties");
        assertThatThrownBy(() -> application().run("--lockstep.endpoints="))
                .hasMessageContaining("set lockstep.endpoints");
    }

    private SpringApplicationBuilder application() {
        return new SpringApplicationBuilder(Application.class)
                .bannerMode(Banner.Mode.OFF)
                .registerShutdownHook(false)
                .properties(
                        "lockstep.endpoints="
                                + cluster.link("application").endpoints().get(0),
                        "lockstep.timeout=60s",
                        "lockstep.prefix=" + prefix,
                        "lockstep.config.prefix=config/");
    }

    private static Replica replica(ConfigurableEnvironment environment) {
        return (Replica) environment.getPropertySources().get("lockstep").getSource();
    }

    private static Set<String> nextEvent(ConfigurableApplicationContext context) throws InterruptedException {
        return context.getBean(Application.class).events.poll(60, TimeUnit.SECONDS);
    }
}
