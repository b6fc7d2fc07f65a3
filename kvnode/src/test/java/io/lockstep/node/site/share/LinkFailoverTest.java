package io.lockstep.node.site.share;

import static io.lockstep.node.site.share.TestSite.connect;
import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.node.embedded.EmbeddedCluster;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
class LinkFailoverTest {
    @Test
    void links_afterAFrozenMemberAndALostLeader_continueInBothDirections() {
        try (EmbeddedCluster three = EmbeddedCluster.start(3);
                EmbeddedCluster one = EmbeddedCluster.start(1)) {
            TestSite a = TestSite.of("a", three, "p/");
            TestSite b = TestSite.of("b", one, "p/");
            TestSite.soon().untilAsserted(() -> connect(a, b));
            b.awaitCaughtUp();

            three.pause(0); // the member that b asks first
            TestSite second = a.through(three.channel(1));
            exchange(second, b, "1");
            three.resume(0);
            three.awaitReady(Duration.ofSeconds(60));

            int leader = three.awaitLeader();
            three.kill(leader);
            exchange(a.through(three.channel((leader + 1) % 3)), b, "2");

            // One of the two is a follower, which has to ask its leader.
            a.through(three.channel((leader + 1) % 3)).awaitCaughtUp();
            a.through(three.channel((leader + 2) % 3)).awaitCaughtUp();
            assertThat(b.conflicts()).isEmpty();
        }
    }

    private static void exchange(TestSite a, TestSite b, String value) {
        TestSite.soon().untilAsserted(() -> a.put("of-a", value));
        b.put("of-b", value);
        a.awaitKeys(Map.of("of-a", value, "of-b", value));
        b.awaitKeys(Map.of("of-a", value, "of-b", value));
    }
}
