package io.lockstep.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.api.StatusResponse;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class UnfinishedUpgradeWarningTest {
    private static final String BEHIND = "n1 (a, runs 0.3.0)";

    @Test
    void note_beforeTheFinish_saysHowToFinish() {
        assertThat(UnfinishedUpgradeWarning.of(all(member("0.9.0", 6, 7))))
                .contains("feature level 6, all members know 7", "can still go back", "\"kv upgrade finish\"");
        assertThat(UnfinishedUpgradeWarning.of(all(member("0.9.0", 7, 7)))).isEmpty();
    }

    @Test
    void note_whenAnOlderMemberHasAppliedMost_namesItAsBehind() {
        var statuses = all(
                member("0.3.0", 3, 3).setRaftAppliedIndex(9),
                member("0.4.0", 3, 3).setRaftAppliedIndex(8).setMembersBehind(BEHIND));

        assertThat(UnfinishedUpgradeWarning.of(statuses)).endsWith(BEHIND);
        assertThat(UnfinishedUpgradeWarning.olderMembers(statuses)).contains(BEHIND);
    }

    @Test
    void note_whenALaggingMemberHasMissedTheLastUpgrade_isEmpty() {
        var statuses = all(
                member("0.4.0", 4, 4).setRaftAppliedIndex(9),
                member("0.4.0", 3, 3).setRaftAppliedIndex(8).setMembersBehind(BEHIND));

        assertThat(UnfinishedUpgradeWarning.of(statuses)).isEmpty();
        assertThat(UnfinishedUpgradeWarning.olderMembers(statuses)).isEmpty();
    }

    @Test
    void finish_whileAllMembersAreOlderThanTheCommandLine_isRefused() {
        assertThat(UnfinishedUpgradeWarning.olderThan("0.10.0", 6, all(member("0.3.0-SNAPSHOT", 3, 3)))
                        .orElseThrow())
                .contains("upgrade to 0.10.0 can't be finished", "still run 0.3.0-SNAPSHOT");
        assertThat(UnfinishedUpgradeWarning.olderThan("0.8.1", 6, all(member("0.8.0", 5, 6))))
                .as("an older release with the same level")
                .isEmpty();
        for (String own : List.of("0.5.0", "0.4.0", "unknown")) {
            assertThat(UnfinishedUpgradeWarning.olderThan(own, 6, all(member("0.5.0", 4, 4))))
                    .isEmpty();
        }
    }

    private static StatusResponse.Builder member(String version, int level, int known) {
        return StatusResponse.newBuilder()
                .setLockstepVersion(version)
                .setFeatureLevel(level)
                .setKnownFeatureLevel(known);
    }

    private static List<Optional<StatusResponse>> all(StatusResponse.Builder... members) {
        return Stream.of(members).map(member -> Optional.of(member.build())).toList();
    }
}
