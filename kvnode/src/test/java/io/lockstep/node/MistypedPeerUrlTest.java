package io.lockstep.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lockstep.api.Member;
import io.lockstep.api.MemberAddRequest;
import io.lockstep.api.MemberRemoveRequest;
import io.lockstep.api.MemberUpdateRequest;
import io.lockstep.node.boot.wiring.NodeParts;
import io.lockstep.node.config.Recovery;
import io.lockstep.proto.log.AddMember;
import io.lockstep.proto.log.Command;
import io.lockstep.proto.log.UpdateMember;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A peer URL that can't be dialled is refused. One that release 0.8.0 has put into the log stops no member. */
@Tag("full")
final class MistypedPeerUrlTest {
    private static final List<String> MISTYPED = List.of(
            "http://.peers.invalid:2380",
            "http://$NEW_IP:2380",
            "http://ann@127.0.0.1:2380",
            "http://127.0.0.256:2380");
    private static final String[] NAMES = {"a", "b", "c"};

    @TempDir
    Path folder;

    private NamedNodes nodes;

    @BeforeEach
    void start() {
        nodes = new NamedNodes(folder);
        nodes.found(Recovery.NONE, NAMES);
        nodes.put("a", "before");
    }

    @AfterEach
    void stop() {
        nodes.close();
        assertThat(nodes.fatals).isEmpty();
    }

    @Test
    void addAndUpdate_withAMistypedUrl_areRefusedAndNameIt() {
        for (String url : MISTYPED) {
            MemberAddRequest add = MemberAddRequest.newBuilder()
                    .addPeerURLs(url)
                    .setIsLearner(true)
                    .build();

            assertThatThrownBy(() -> nodes.cluster("a").memberAdd(add))
                    .hasMessageContainingAll("INVALID_ARGUMENT", "member URLs are invalid", url);
            assertThatThrownBy(() -> nodes.cluster("a").memberUpdate(update("c", url)))
                    .hasMessageContainingAll("INVALID_ARGUMENT", "member URLs are invalid", url);
        }
        assertThat(nodes.members("a")).hasSize(3);
    }

    @Test
    void mistypedUrls_inTheLog_surviveARestartAndCanBeCorrected() {
        AddMember add = AddMember.newBuilder()
                .setMemberId(77)
                .addPeerUrls(MISTYPED.get(0))
                .setLearner(true)
                .setMaxLearners(1)
                .build();
        UpdateMember move = UpdateMember.newBuilder()
                .setMemberId(nodes.node("c").memberId())
                .addPeerUrls(MISTYPED.get(1))
                .setMoves(true)
                .build();
        commit(Command.newBuilder().setAddMember(add));
        commit(Command.newBuilder().setUpdateMember(move));

        nodes.crash(NAMES);
        for (String name : NAMES) {
            nodes.start(nodes.settings(name, NAMES));
        }

        assertThat(nodes.keys("a")).containsExactly("before");
        assertThat(nodes.members("a"))
                .flatExtracting(Member::getPeerURLsList)
                .contains(MISTYPED.get(0), MISTYPED.get(1));
        NamedNodes.served(() -> nodes.cluster("a").memberUpdate(update("c", nodes.url("c"))));
        NamedNodes.served(() -> nodes.cluster("a")
                .memberRemove(MemberRemoveRequest.newBuilder().setID(77).build()));
        nodes.put("c", "after");
        assertThat(nodes.members("c"))
                .flatExtracting(Member::getPeerURLsList)
                .containsExactlyInAnyOrderElementsOf(nodes.urls(NAMES).values());
    }

    private MemberUpdateRequest update(String name, String url) {
        return MemberUpdateRequest.newBuilder()
                .setID(nodes.node(name).memberId())
                .addPeerURLs(url)
                .build();
    }

    /** Bypasses the check of the request, as 0.8.0 did. */
    private void commit(Command.Builder command) {
        assertThat(NamedNodes.served(() -> NodeParts.propose(nodes.node("a"), command, NamedNodes.TIMEOUT)
                                .get())
                        .rejection())
                .isNull();
    }
}
