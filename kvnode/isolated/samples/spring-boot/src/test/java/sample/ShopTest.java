package sample;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.client.Keyspace;
import io.lockstep.isolated.IsolatedCluster;
import io.lockstep.isolated.Lockstep;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;

@SpringBootTest
@Lockstep
class ShopTest {
    @Test
    void leaderKilled_applicationContinues(IsolatedCluster cluster, @Autowired Keyspace keys) {
        keys.put("price", "10");
        cluster.kill(cluster.awaitLeader());
        cluster.awaitLeader();
        assertThat(keys.get("price")).contains("10");
    }
}
