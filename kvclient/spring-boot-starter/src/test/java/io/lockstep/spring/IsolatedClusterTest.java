package io.lockstep.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.client.Keyspace;
import io.lockstep.client.KvClient;
import io.lockstep.isolated.Lockstep;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Configuration;

@Tag("full")
@SpringBootTest(properties = {"lockstep.endpoints=127.0.0.1:1", "lockstep.timeout=60s"})
@Lockstep(nodes = 1, tls = true, flags = "--client-cert-auth")
class IsolatedClusterTest {
    @Configuration
    @ImportAutoConfiguration(LockstepAutoConfiguration.class)
    static class Application {}

    @Test
    void application_connectsToTheTestsCluster_withItsCertificates(@Autowired Keyspace keys, KvClient other) {
        keys.put("price", "10");

        assertThat(other.keys().get("price")).contains("10");
    }
}
