package io.lockstep.node.state.apply;

import static io.lockstep.fixtures.Requests.bytes;
import static io.lockstep.fixtures.Requests.putRequest;
import static io.lockstep.node.state.apply.SharingState.change;
import static io.lockstep.node.state.apply.SharingState.merging;
import static io.lockstep.node.state.apply.SharingState.settle;
import static io.lockstep.proto.share.Join.Keys.COPY;
import static io.lockstep.proto.share.Join.Keys.MERGE;
import static io.lockstep.proto.share.Join.Keys.OWN;
import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.api.LeaseGrantRequest;
import io.lockstep.proto.log.Command;
import io.lockstep.proto.log.FollowSource;
import io.lockstep.proto.log.SetSite;
import io.lockstep.proto.share.ChangeShareRequest;
import io.lockstep.proto.share.Join;
import io.lockstep.proto.share.Leave;
import io.lockstep.proto.share.PullRequest;
import io.lockstep.proto.share.Row;
import io.lockstep.proto.share.Share;
import io.lockstep.proto.site.Site;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** How sites begin to share a prefix, and how they stop. */
class SharedJoinsTest extends SharingSites {
    private static Command.Builder leave(boolean force) {
        return change(
                ChangeShareRequest.newBuilder().setLeave(Leave.newBuilder().setForce(force)));
    }

    private static Command.Builder follow(long epoch, boolean copyFirst) {
        return Command.newBuilder()
                .setSetSite(SetSite.newBuilder()
                        .setFollow(FollowSource.newBuilder()
                                .setEpoch(epoch)
                                .setCopyFirst(copyFirst)
                                .setSource(Site.newBuilder().setClusterId(9).addEndpoints("s:2379"))));
    }

    private Command.Builder joining(String prefix, Consumer<Join.Builder> change) {
        Command.Builder command = a.joining(OWN, b);
        change.accept(command.getChangeShareBuilder().setPrefix(bytes(prefix)).getJoinBuilder());
        return command;
    }

    @Test
    void existingKeys_areAdoptedInPieces_whileWritesContinue() {
        putMany(a, "c/", 2_500);
        a.join(OWN, b);
        b.join(OWN, a);
        assertThat(a.share().getStage()).isEqualTo(Share.Stage.ADOPTING);
        assertThat(b.fetch(a).getComplete()).isFalse();

        a.put("c/12000", "rewritten");
        a.delete("c/12001");
        b.nowMillis = a.nowMillis;
        b.put("c/12002", "concurrent");
        a.pull(b);
        a.restart();
        settle(a, b);

        assertThat(b.keys()).hasSize(2_499).contains("c/12000=rewritten");
        assertThat(b.conflicts()).containsExactly("c/12002: b=concurrent a=a");
        assertThat(a.share().getStage()).isEqualTo(Share.Stage.READY);
    }

    @Test
    void merge_bothHaveKeys_makesEachDifferenceAConflict() {
        writeAtBoth("c/differs", "1", "2");
        writeAtBoth("c/same", "1", "1");
        a.put("c/only", "1");
        a.join(MERGE, b);
        b.nowMillis = a.nowMillis;
        b.join(MERGE, a);
        settle(a, b);

        assertThat(a.keys()).containsExactly("c/differs=2", "c/only=1", "c/same=1");
        assertThat(a.conflicts()).containsExactly("c/differs: b=2 a=1");
    }

    @Test
    void copy_replacesTheOldKeys_andKeepsWritesMadeMeanwhile() {
        putMany(a, "c/", 1_200);
        putMany(b, "c/", 2_500);
        a.join(OWN, b);
        b.join(COPY, a);
        b.put("c/new", "v");
        b.pull(a);
        b.join(COPY, a);
        assertThat(b.tend()).as("a has not sent all its keys").isFalse();
        settle(a, b);

        assertThat(b.keys()).hasSize(1_201).contains("c/11199=a", "c/new=v");
        assertThat(b.conflicts()).isEmpty();
        assertThat(b.share().getStage()).isEqualTo(Share.Stage.READY);
    }

    @Test
    void copy_atBothSites_deletesNothing() {
        a.put("c/k", "v");
        a.join(COPY, b);
        b.join(COPY, a);
        assertThat(a.refusal(merging(a.fetch(b)))).contains("each wait to become a copy");

        a.join(MERGE, b);
        settle(a, b);
        assertThat(b.keys()).containsExactly("c/k=v");
    }

    @Test
    void join_repeated_changesOnlyTheEndpoints() {
        connect(a, b);
        a.put("c/k", "v");
        settle(a, b);
        Share.Builder expected = a.share().toBuilder();
        expected.getPeersBuilder(0).setEndpoints(0, "moved:2379");

        a.accept(joining("c/", join -> join.getPeersBuilder(0).setEndpoints(0, "moved:2379")));
        assertThat(a.share()).isEqualTo(expected.build());
    }

    @Test
    void join_impossible_isRefusedWithTheReason() {
        a.accept(Command.newBuilder()
                .setLeaseGrant(LeaseGrantRequest.newBuilder().setID(7).setTTL(60)));
        a.accept(Command.newBuilder().setPut(putRequest("l/it's", "", 7)));
        a.join(OWN, b);
        Map<String, Command.Builder> refused = Map.of(
                "c/x overlaps the shared prefix c/", joining("c/x", join -> {}),
                "c overlaps the shared prefix c/", joining("c", join -> {}),
                "this one has 0", joining("", join -> {}),
                "the key 'l/it'\\''s' has a lease", joining("l/", join -> {}),
                "use --name a", joining("c/", join -> join.setSite("z")),
                "with --conflicts keep --retention 10s: use the same",
                        joining("c/", join -> join.setRetentionMillis(0)),
                "two sites are named b", joining("d/", join -> join.setSite("b")),
                "but is 'a b'", joining("d/", join -> join.setSite("a b")),
                "site b needs 1 to 16 endpoints",
                        joining("d/", join -> join.getPeersBuilder(0).clearEndpoints()),
                "at most 7 other sites",
                        joining(
                                "c/",
                                join -> IntStream.range(0, 7)
                                        .forEach(i -> join.addPeersBuilder()
                                                .setSite("p" + i)
                                                .addEndpoints("p:1"))));

        refused.forEach((reason, command) -> assertThat(a.refusal(command)).contains(reason));
        IntStream.range(1, 16).forEach(i -> a.accept(joining(i + "/", join -> {})));
        assertThat(a.refusal(joining("d/", join -> {}))).contains("shares 16 prefixes already");
    }

    @Test
    void leave_wouldLoseWritesOrConflicts_needsForce() {
        connect(a, b);
        a.put("c/k", "1");
        assertThat(a.refusal(leave(false))).contains("site b has not confirmed", "--force");

        b.put("c/k", "2");
        settle(a, b);
        assertThat(a.refusal(leave(false))).contains("kv conflicts list c/", "--force");
        List<String> keys = a.keys();
        a.accept(leave(true));
        a.restart();
        assertThat(a.shares()).isEmpty();
        assertThat(a.keys()).isEqualTo(keys);
    }

    @Test
    void leave_whileOnlyThePeerWrites_succeeds() {
        connect(a, b);
        b.put("c/k", "v");
        a.pull(b);

        a.accept(leave(false));
        assertThat(a.shares()).isEmpty();
    }

    @Test
    void leave_rightAfterAWrite_removesAllRowsOfThatPrefixOnly() {
        connect(a, b);
        a.accept(joining("d/", join -> {}));
        a.put("d/k", "v");
        a.runTogether(StateHarness.put("c/k", "v"), leave(true), StateHarness.delete("c/k"), a.joining(OWN, b));

        assertThat(b.fetch(a).getRowsList()).isEmpty();
        a.put("c/l", "v");
        assertThat(b.fetch(a).getRowsList()).extracting(Row::getKey).containsExactly(bytes("c/l"));
        PullRequest other = b.request(a).toBuilder().setPrefix(bytes("d/")).build();
        assertThat(a.read(reader -> reader.page(other)).getRowsCount()).isEqualTo(1);
    }

    @Test
    void plannedSwitch_waitsForThePeers_andThenDropsTheRows() {
        connect(a, b);
        writeAtBoth("c/k", "1", "2");
        assertThat(a.refusal(follow(1, false))).contains("site b has not confirmed", "kv site unshare c/ --force");

        settle(a, b);
        assertThat(a.refusal(follow(0, true))).as("following another site").contains("would drop the open conflicts");
        a.accept(follow(1, false));
        assertThat(a.shares()).isEmpty();
        assertThat(a.refusal(a.joining(OWN, b))).contains("use the site that leads, s:2379");

        SharingState successor = site("a");
        successor.put("c/k", "2");
        successor.join(COPY, b);
        settle(successor, b);
        assertThat(successor.conflicts()).containsExactly("c/k: b=2 a=1");
    }
}
