package io.lockstep.node;

import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.lockstep.api.MemberAddRequest;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("full")
final class AddWhileVoterIsDownTest {
    @Test
    void member_isAdded_onlyIfTheReachableVotersAreAMajorityOfTheLargerCluster(@TempDir Path folder) {
        String[] five = {"a", "b", "c", "d", "e"};
        try (NamedNodes nodes = new NamedNodes(folder)) {
            List.of(five).forEach(name -> nodes.start(nodes.settings(name, five)));
            nodes.awaitMembers("a", five);
            nodes.crash("d", "e");
            // The address is taken, so this request adds nobody while the crashes are still unnoticed.
            MemberAddRequest learner = MemberAddRequest.newBuilder()
                    .addPeerURLs(nodes.url("b"))
                    .setIsLearner(true)
                    .build();
            await().atMost(NamedNodes.TIMEOUT)
                    .untilAsserted(
                            () -> assertThatThrownBy(() -> nodes.cluster("a").memberAdd(learner))
                                    .hasMessageContaining("unhealthy cluster"));

            nodes.start(nodes.settings("d", five));
            nodes.add("a", "f", false);
            nodes.start(nodes.settings("f", "a", "f").joining());

            nodes.put("f", "k");
            nodes.awaitMembers("f", "a", "b", "c", "d", "e", "f");
        }
    }
}
