package sample;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.client.Keyspace;
import io.lockstep.isolated.IsolatedCluster;
import io.lockstep.isolated.Lockstep;
import io.lockstep.isolated.LockstepExtension;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;

@SpringBootTest
@DirtiesContext
@Lockstep
class ShopTest {
    @DynamicPropertySource
    static void connect(DynamicPropertyRegistry properties) {
        IsolatedCluster cluster = LockstepExtension.sharedBy(ShopTest.class).orElseThrow();
        properties.add("lockstep.endpoints", () -> String.join(",", cluster.endpoints()));
    }

    @Test
    void leaderKilled_applicationContinues(IsolatedCluster cluster, @Autowired Keyspace keys) {
        keys.put("price", "10");
        cluster.kill(cluster.awaitLeader());
        cluster.awaitLeader();
        assertThat(keys.get("price")).contains("10");
    }
}
