package io.lockstep.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.lockstep.api.AuthEnableRequest;
import io.lockstep.api.AuthGrpc;
import io.lockstep.api.AuthUserAddRequest;
import io.lockstep.api.AuthUserGrantRoleRequest;
import io.lockstep.api.Member;
import io.lockstep.node.config.EmbeddedConfig;
import io.lockstep.node.config.Recovery;
import io.lockstep.proto.log.MemberRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** With {@code --replace-lost-members}, a member that has lost its disk comes back by itself. */
@Tag("full")
class LostDiskTest {
    private static final Recovery REPLACE = new Recovery(false, true);
    private static final String[] ALL = {"a", "b", "c"};

    @TempDir
    Path temp;

    private NamedNodes nodes;

    @BeforeEach
    void open() {
        nodes = new NamedNodes(temp);
    }

    @AfterEach
    void close() {
        nodes.close();
    }

    private EmbeddedConfig settings(String name) {
        return nodes.settings(name, ALL).recovery(REPLACE);
    }

    private void awaitNoChange(String name) {
        await().atMost(NamedNodes.TIMEOUT)
                .until(() -> nodes.node(name).inner().members().stream()
                        .allMatch(member -> member.getStage() == MemberRecord.Stage.SETTLED));
    }

    @Test
    void wipedFounder_andThenItsSuccessor_areReplacedAndCountForTheMajority() throws IOException {
        nodes.found(REPLACE, ALL);
        nodes.put("a", "k");
        Set<Long> ids = new HashSet<>(Set.of(nodes.node("c").memberId()));

        for (EmbeddedConfig settings : List.of(settings("c"), settings("c").joining())) {
            nodes.wipe("c");
            assertThat(ids.add(nodes.start(settings).memberId())).isTrue();
            assertThat(nodes.keys("c")).containsExactly("k");
            nodes.awaitMembers("c", ALL);
            awaitNoChange("c");
        }

        nodes.crash("a");
        nodes.put("c", "l");
        assertThat(nodes.fatals).isEmpty();
    }

    @Test
    void wipedFounder_startedBeforeTheOthersWithAuthOn_isReplacedOnceTheyRun() throws IOException {
        nodes.found(REPLACE, ALL);
        AuthGrpc.AuthBlockingStub auth =
                AuthGrpc.newBlockingStub(nodes.node("a").channel());
        NamedNodes.served(() -> auth.userAdd(AuthUserAddRequest.newBuilder()
                .setName("root")
                .setPassword("secret")
                .build()));
        NamedNodes.served(() -> auth.userGrantRole(AuthUserGrantRoleRequest.newBuilder()
                .setUser("root")
                .setRole("root")
                .build()));
        NamedNodes.served(() -> auth.authEnable(AuthEnableRequest.getDefaultInstance()));
        long lost = nodes.node("c").memberId();
        nodes.crash("a", "b");
        nodes.wipe("c");

        // With another token it computes another cluster id, so the others refuse its bootstrap calls.
        KvNode node = nodes.start(settings("c").memberOf("c", nodes.urls(ALL), "changed"));
        nodes.start(settings("a"));
        nodes.start(settings("b"));

        await().atMost(NamedNodes.TIMEOUT)
                .untilAsserted(() -> assertThat(nodes.node("a").inner().members())
                        .filteredOn(member ->
                                member.getName().equals("c") && member.getStage() == MemberRecord.Stage.SETTLED)
                        .extracting(MemberRecord::getMemberId)
                        .containsExactly(node.memberId())
                        .doesNotContain(lost));
        assertThat(nodes.fatals).isEmpty();
    }

    @Test
    void twoOfThreeDisksLost_nodesWaitUntilTheOperatorHasForcedTheThird() throws Exception {
        nodes.found(REPLACE, ALL);
        NamedNodes.served(() -> nodes.kv("a").put(NamedNodes.put("k")));
        nodes.wipe("b");
        nodes.wipe("c");

        Future<KvNode> b = nodes.startInBackground(settings("b"));
        Future<KvNode> c = nodes.startInBackground(settings("c"));

        await().atMost(NamedNodes.TIMEOUT)
                .until(() -> Files.exists(nodes.directory("b").resolve("JOIN"))
                        && Files.exists(nodes.directory("c").resolve("JOIN")));
        assertThat(List.of(b, c)).noneMatch(Future::isDone);
        assertThat(nodes.node("a").inner().members()).hasSize(3);
        nodes.node("a").close();
        nodes.start(settings("a").recovery(new Recovery(true, true)));
        assertThatThrownBy(() -> b.get(90, TimeUnit.SECONDS)).hasMessageContaining("kv member add");
        nodes.add("a", "b", false);
        nodes.start(settings("b"));
        assertThat(nodes.keys("b")).containsExactly("k");
    }

    @Test
    void twoOfFiveDisksLost_bothAreReplaced() throws Exception {
        String[] five = {"a", "b", "c", "d", "e"};
        nodes.found(REPLACE, five);
        nodes.put("a", "k");
        nodes.wipe("d");
        nodes.wipe("e");

        Future<KvNode> d = nodes.startInBackground(nodes.settings("d", five).recovery(REPLACE));
        Future<KvNode> e = nodes.startInBackground(nodes.settings("e", five).recovery(REPLACE));

        List<Long> ids = List.of(
                d.get(90, TimeUnit.SECONDS).memberId(),
                e.get(90, TimeUnit.SECONDS).memberId());
        nodes.awaitMembers("a", five);
        awaitNoChange("a");
        assertThat(nodes.members("a")).extracting(Member::getID).containsAll(ids);
        nodes.crash("a", "b");
        assertThat(nodes.keys("e")).containsExactly("k");
    }

    @Test
    void wipedMember_whoseClusterDoesNotAllowIt_isRefused() throws IOException {
        nodes.found(Recovery.NONE, ALL);
        nodes.wipe("c");

        assertThatThrownBy(() -> nodes.start(settings("c")))
                .hasMessageContaining("give all members --replace-lost-members");

        nodes.awaitMembers("a", ALL);
    }
}
