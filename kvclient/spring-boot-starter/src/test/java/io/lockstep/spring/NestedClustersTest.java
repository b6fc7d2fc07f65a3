package io.lockstep.spring;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import io.lockstep.client.KvClient;
import io.lockstep.node.junit.Lockstep;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.test.context.TestPropertySource;

/** The application of a nested test class uses the nearest cluster, and does not outlive it. */
@Tag("full")
class NestedClustersTest {
    private static final Set<ConfigurableApplicationContext> APPLICATIONS = new HashSet<>();

    @AfterAll
    static void applications_afterTheirClusters_areClosed() {
        assertThat(APPLICATIONS).isNotEmpty().noneMatch(ConfigurableApplicationContext::isActive);
    }

    abstract static class SameCluster {
        @Test
        void beanAndParameter_useTheSameCluster(
                @Autowired KvClient bean, KvClient own, ConfigurableApplicationContext application) {
            APPLICATIONS.add(application);
            String key = UUID.randomUUID().toString();

            bean.keys().put(key, "v");

            assertThat(bean).isSameAs(application.getBean(KvClient.class)).isNotSameAs(own);
            assertThat(own.keys().withTimeout(Duration.ofSeconds(60)).get(key)).contains("v");
        }
    }

    @SpringBootTest(classes = LockstepAutoConfiguration.class, properties = "lockstep.timeout=60s")
    @Lockstep(nodes = 1)
    abstract static class Base extends SameCluster {
        @Nested
        class Inherited extends SameCluster {}
    }

    @Nested
    class Outer extends Base {
        @Test
        void logging_thatSpringBootHasSetUp_isQuietAboutTheCluster() {
            Logger jraft = (Logger) LoggerFactory.getLogger("com.alipay.sofa.jraft.core.NodeImpl");
            Logger node = (Logger) LoggerFactory.getLogger("io.lockstep.node.KvNode");

            assertThat(jraft.isWarnEnabled()).isFalse();
            assertThat(node.isInfoEnabled()).isFalse();
            assertThat(node.isWarnEnabled()).isTrue();
        }

        @Nested
        @Lockstep(nodes = 1)
        class OwnCluster extends SameCluster {}

        @Nested
        @TestPropertySource(properties = "lockstep.prefix=other/")
        class OwnSettings extends SameCluster {}
    }
}
