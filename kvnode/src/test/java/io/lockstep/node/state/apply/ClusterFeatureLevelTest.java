package io.lockstep.node.state.apply;

import static io.lockstep.node.state.apply.StateHarness.delete;
import static io.lockstep.node.state.apply.StateHarness.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lockstep.api.CompactionRequest;
import io.lockstep.node.error.KvError;
import io.lockstep.proto.log.AddMember;
import io.lockstep.proto.log.AdvanceMember;
import io.lockstep.proto.log.ClaimMember;
import io.lockstep.proto.log.Command;
import io.lockstep.proto.log.MemberRecord;
import io.lockstep.proto.log.PublishMember;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How the cluster's feature level rises, and who is let in by it. The two founders are 10 and the highest id. */
class ClusterFeatureLevelTest {
    private static final int FLOOR = FeatureLevel.FLOOR;

    /** Members can publish this level even while this software does not support it. */
    private static final int NEXT = FLOOR + 1;

    private static final int NEWEST = FeatureLevel.SUPPORTED;
    private static final String NEWEST_FORMAT = "lockstep-state " + StateFormatVersion.of(NEWEST);
    private static final long OTHER = -1;

    @TempDir
    Path temp;

    private StateHarness open() {
        return new StateHarness(temp.resolve("state"));
    }

    private String format() throws IOException {
        return Files.readString(temp.resolve("state/FORMAT")).strip();
    }

    private static Command.Builder publish(long member, String name, int level) {
        return Command.newBuilder()
                .setPublishMember(PublishMember.newBuilder()
                        .setMemberId(member)
                        .setName(name)
                        .setMaxFeatureLevel(level)
                        .setProductVersion("0." + level));
    }

    private static void publishAll(StateHarness node, int level) {
        node.run(publish(StateHarness.MEMBER, "m1", level));
        node.run(publish(OTHER, "m2", level));
    }

    @Test
    void level_notAllHavePublishedIt_isNotAllowedAndNamesThem() {
        try (StateHarness node = open()) {
            assertThat(node.state.level().allows(FLOOR)).isTrue();
            assertThat(node.state.level().missing(NEXT)).isEqualTo("a (a, runs ), b (ffffffffffffffff, runs )");
            node.run(publish(StateHarness.MEMBER, "m1", NEXT));
            assertThat(node.state.level().minimum(NEXT)).isEqualTo(NEWEST);
            node.run(publish(OTHER, "m2", FLOOR));
            assertThat(node.state.level().minimum(NEXT)).isEqualTo(FLOOR);
            assertThat(node.state.level().allows(NEXT)).isFalse();
            assertThat(node.state.level().missing(NEXT)).isEqualTo("m2 (ffffffffffffffff, runs 0." + FLOOR + ")");
            node.run(publish(OTHER, "m2", NEXT + 1));
            assertThat(node.state.level().allows(NEXT)).isTrue();
            assertThat(node.state.level().known()).isEqualTo(NEWEST);
        }
    }

    @Test
    void level_allKnowItAndNobodyUsedIt_leavesTheWayBackOpen() throws Exception {
        try (StateHarness node = open()) {
            publishAll(node, NEXT);
            assertThat(node.state.level().inUse()).isEqualTo(1);
            assertThat(format()).isEqualTo("lockstep-state 2");
            node.run(publish(OTHER, "m2", FLOOR));
            assertThat(node.state.level().allows(NEXT)).isFalse();
        }
    }

    @Test
    void level_inUse_isAllowedWhateverAMemberHasPublished() {
        List<MemberRecord> behind =
                List.of(MemberRecord.newBuilder().setMaxFeatureLevel(FLOOR).build());
        assertThat(new ClusterFeatureLevel(NEXT, behind).allows(NEXT)).isTrue();
        assertThat(new ClusterFeatureLevel(NEXT, behind).allows(NEXT + 1)).isFalse();
    }

    @Test
    void level_firstCommandThatNeedsIt_marksTheStateForGood() throws Exception {
        try (StateHarness node = open()) {
            publishAll(node, NEWEST);
            // Refused: what it demanded counts all the same.
            Command.Builder refused = Command.newBuilder()
                    .setCompaction(CompactionRequest.newBuilder().setRevision(99));
            assertThat(node.run(NEWEST, refused).rejection()).isEqualTo(KvError.FUTURE_REVISION);
            assertThat(node.state.level().inUse()).isEqualTo(NEWEST);
            assertThat(format()).isEqualTo(NEWEST_FORMAT);
            node.run(put("a", "1"));
            assertThat(node.state.level().inUse()).isEqualTo(NEWEST);
        }
        try (StateHarness node = open()) {
            assertThat(node.state.level().inUse()).isEqualTo(NEWEST);
            node.run(publish(OTHER, "m2", NEWEST - 1));
            assertThat(node.state.level().allows(NEWEST)).isTrue();
            node.state.checkpoint(temp.resolve("checkpoint"));
        }
        try (StateHarness behind = new StateHarness(temp.resolve("behind"))) {
            behind.state.install(temp.resolve("checkpoint"));
            assertThat(behind.state.level().inUse()).isEqualTo(NEWEST);
            assertThat(Files.readString(temp.resolve("behind/FORMAT"))).isEqualTo(NEWEST_FORMAT + "\n");
        }
    }

    @Test
    void level_risenRightBeforeACrash_isFoundAgain() throws Exception {
        Path copy;
        try (StateHarness node = open()) {
            publishAll(node, NEWEST);
            node.state.flush();
            node.run(NEWEST, put("a", "1"));
            copy = StateHarness.copyOf(node.directory, temp.resolve("crashed"));
        }
        assertThat(Files.readString(copy.resolve("FORMAT"))).isEqualTo(NEWEST_FORMAT + "\n");
        try (StateHarness node = new StateHarness(copy)) {
            assertThat(node.state.level().inUse())
                    .as("the entry is still to be replayed")
                    .isEqualTo(1);
            node.run(NEWEST, delete("a"));
            assertThat(node.state.level().inUse()).isEqualTo(NEWEST);
        }
    }

    @Test
    void state_ofALaterLevel_isRefusedBeforeItsDatabaseIsOpened() throws Exception {
        open().close();
        int tooNew = StateFormatVersion.of(FeatureLevel.SUPPORTED + 1);
        Files.writeString(temp.resolve("state/FORMAT"), "lockstep-state " + tooNew + "\n");
        Files.writeString(temp.resolve("state/CURRENT"), "nothing that could be opened\n");
        assertThatThrownBy(this::open)
                .isInstanceOf(StateOpenException.class)
                .hasMessage("the state in " + temp.resolve("state") + " has format " + tooNew
                        + ", as its cluster uses feature level "
                        + (tooNew - 1) + "; this software reads up to format " + (tooNew - 1) + ": start the"
                        + " version that wrote it, or a newer one");
    }

    private static Command.Builder claim(int incarnation, int atMost, int executes) {
        return Command.newBuilder()
                .setAdvanceMember(AdvanceMember.newBuilder()
                        .setMemberId(incarnation)
                        .setIncarnation(incarnation)
                        .setClaimed(ClaimMember.newBuilder()
                                .setNonce(5)
                                .setMaxFeatureLevel(atMost)
                                .setExecutesLevel(executes)));
    }

    private static Command.Builder add(long id) {
        return Command.newBuilder()
                .setAddMember(AddMember.newBuilder()
                        .setMemberId(id)
                        .addPeerUrls("http://h" + id + ":1")
                        .setLearner(true)
                        .setMaxLearners(9));
    }

    @Test
    void claim_byOlderSoftware_passesUntilTheLevelIsInUse() {
        try (StateHarness node = open()) {
            publishAll(node, NEWEST);
            for (int id = 1; id <= 3; id++) {
                assertThat(node.run(add(id)).rejection()).isNull();
            }
            assertThat(node.run(claim(1, 1, 0)).rejection())
                    .as("a claim that release 0.1.0 has stored")
                    .isEqualTo(KvError.MEMBER_TOO_OLD);
            assertThat(node.run(claim(1, -1, 1)).rejection()).isNull();
            assertThat(node.state.level().missing(NEWEST)).startsWith("1 (has not started), 2 (has not started)");
            node.run(NEWEST, put("a", "1"));
            assertThat(node.run(claim(2, 0, NEWEST - 1)).rejection()).isEqualTo(KvError.MEMBER_TOO_OLD);
            assertThat(node.run(claim(3, 0, NEWEST)).rejection()).isNull();
        }
    }
}
