package io.lockstep.node.raft.transport;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** An extended timeout reaches every method of JRaft that reads it. docs/internals/adr/0001-jraft.md says what it does there. */
class RaftNodeOptionsTest {
    private static final String OPTIONS = "com.alipay.sofa.jraft.option.NodeOptions";
    private static final JavaClasses JRAFT = new ClassFileImporter()
            .importPackages(
                    "com.alipay.sofa.jraft.core", "com.alipay.sofa.jraft.rpc.impl", "com.alipay.sofa.jraft.storage");

    @Test
    void electionTimeout_isReadByTheKnownMethods() {
        assertThat(callersOf("getElectionTimeoutMs"))
                .containsOnly(
                        "isCurrentLeaderValid",
                        "transferLeadershipTo",
                        "addNewPeers",
                        "onCaughtUp",
                        "stepDown",
                        "preVote",
                        "requestVote",
                        "init",
                        "resetElectionTimeoutMs");
    }

    @Test
    void leaseTimeout_isReadByTheKnownMethods() {
        assertThat(callersOf("getLeaderLeaseTimeoutMs"))
                .containsOnly("checkDeadNodes0", "getAliveNodes", "checkLeaderLease");
    }

    private static Stream<String> callersOf(String getter) {
        return JRAFT.stream()
                .flatMap(type -> type.getMethodCallsFromSelf().stream())
                .filter(call -> call.getTargetOwner().getName().equals(OPTIONS)
                        && call.getName().equals(getter))
                .map(call -> call.getOrigin().getName());
    }
}
