package io.lockstep.node.state.apply;

import static io.lockstep.fixtures.Requests.bytes;
import static io.lockstep.node.state.apply.StateHarness.put;
import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.proto.log.Command;
import io.lockstep.proto.log.FollowSource;
import io.lockstep.proto.log.Place;
import io.lockstep.proto.log.PlacedKeys;
import io.lockstep.proto.log.SetSite;
import io.lockstep.proto.site.Site;
import io.lockstep.proto.site.SiteRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a backup's site means for the cluster that is restored from it. */
class SiteRestoreRulesTest {
    private static final String SOURCE = "http://a:2379";

    @TempDir
    Path temp;

    @Test
    void backup_restoredToFollow_followsTheClusterThatItIsOf() throws IOException {
        try (StateHarness leading = new StateHarness(temp.resolve("leading"))) {
            leading.run(put("a", "1"));
            leading.state.checkpoint(temp.resolve("backup"));
        }
        try (StateHarness restored = restored(List.of(SOURCE))) {
            assertThat(site(restored)).isEqualTo(following(StateHarness.CLUSTER));
            assertThat(Files.readString(restored.directory.resolve("FORMAT"))).isEqualTo("lockstep-state 3\n");
        }
    }

    /** Its readers saw nothing of the copy, and neither do those of the restored cluster. */
    @Test
    void backupOfAStandbyInTheMiddleOfACopy_restored_isWhatItsReadersSaw() throws IOException {
        try (StateHarness standby = new StateHarness(temp.resolve("standby"))) {
            standby.run(put("a", "1"));
            standby.run(put("b", "1"));
            standby.run(
                    2,
                    Command.newBuilder()
                            .setSetSite(SetSite.newBuilder()
                                    .setFollow(FollowSource.newBuilder()
                                            .setSource(Site.newBuilder()
                                                    .setClusterId(7)
                                                    .addEndpoints(SOURCE)))));
            KeyValue.Builder changed = KeyValue.newBuilder()
                    .setKey(bytes("a"))
                    .setValue(bytes("2"))
                    .setCreateRevision(2)
                    .setModRevision(9)
                    .setVersion(2)
                    .setLease(5);
            CommandResult placed = standby.run(
                    2,
                    Command.newBuilder()
                            .setPlace(Place.newBuilder()
                                    .setCopiedRevision(10)
                                    .setKeys(PlacedKeys.newBuilder()
                                            .addPresent(changed)
                                            .addAbsent(bytes("b")))));
            assertThat(placed.rejection()).isNull();
            standby.state.checkpoint(temp.resolve("backup"));
        }
        try (StateHarness restored = restored(List.of())) {
            assertThat(site(restored)).isEqualTo(SiteRecord.getDefaultInstance());
            assertThat(new Transcript(restored).run("get \\0 \\0")).isEqualTo("""
                rev 3, count 2
                  a=1 (2 2 1)
                  b=1 (3 3 1)\
                """);
            assertThat(new Transcript(restored).run("leases")).isEqualTo("none");
            assertThat(restored.run(put("a", "3")).revision()).isEqualTo(4);
        }
    }

    @Test
    void backupOfAStandby_restoredToFollow_learnsTheIdOfItsSourceLater() throws IOException {
        try (StateHarness standby = new StateHarness(temp.resolve("standby"))) {
            standby.run(
                    2,
                    Command.newBuilder()
                            .setSetSite(SetSite.newBuilder()
                                    .setFollow(FollowSource.newBuilder()
                                            .setSource(Site.newBuilder()
                                                    .setClusterId(7)
                                                    .addEndpoints("http://old:2379")))));
            standby.state.checkpoint(temp.resolve("backup"));
        }
        try (StateHarness restored = restored(List.of(SOURCE))) {
            assertThat(site(restored)).isEqualTo(following(0));
        }
    }

    private StateHarness restored(List<String> source) throws IOException {
        Path directory = temp.resolve("restored");
        StateRestorer.make(
                directory,
                database -> copy(temp.resolve("backup"), database),
                new StateRestorer.Changes(
                        StateHarness.CLUSTER, StateHarness.founders(), 0, StateRestorer.Jump.COMPACTS, source));
        return new StateHarness(directory);
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.list(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(file.getFileName()));
            }
        }
    }

    private static SiteRecord site(StateHarness of) {
        try (var view = of.state.acquireView()) {
            return view.site();
        }
    }

    private static SiteRecord following(long clusterId) {
        return SiteRecord.newBuilder()
                .setRole(SiteRecord.Role.FOLLOWS)
                .setSource(Site.newBuilder()
                        .setClusterId(clusterId)
                        .addEndpoints(SOURCE)
                        .setGuarded(true))
                .build();
    }
}
