package io.lockstep.client.internal.share;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.lockstep.client.ShareOptions.ExistingKeys;
import io.lockstep.proto.share.ConflictRule;
import io.lockstep.proto.share.Head;
import io.lockstep.proto.share.Join;
import io.lockstep.proto.share.Peer;
import io.lockstep.proto.share.Protection;
import io.lockstep.proto.share.Share;
import io.lockstep.proto.share.ShareStatus;
import io.lockstep.proto.share.ShareStatusResponse;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class ShareSetupPlannerTest {
    private static final ByteString PREFIX = ByteString.copyFromUtf8("carts/");

    private static SiteSharingStatus alone(String name, boolean hasKeys) {
        ShareStatusResponse.Builder response = ShareStatusResponse.newBuilder().setHasProbedKeys(hasKeys);
        response.getHeaderBuilder().setClusterId(name.charAt(0));
        return new SiteSharingStatus(name, PREFIX, List.of("http://" + name), response.build());
    }

    /** Returns a site that has written to the prefix, and whose links to these peers are up or down. */
    private static SiteSharingStatus sharing(String name, boolean connected, String... peers) {
        ShareStatus.Builder status = ShareStatus.newBuilder();
        status.getShareBuilder()
                .setPrefix(PREFIX)
                .setSite(name)
                .setRule(ConflictRule.KEEP)
                .setSequence(1);
        for (String peer : peers) {
            status.getShareBuilder().addPeersBuilder().setSite(peer).addEndpoints("http://" + peer);
            status.addLinksBuilder().setSite(peer).setConnected(connected);
        }
        SiteSharingStatus site = alone(name, false);
        return new SiteSharingStatus(
                name,
                PREFIX,
                site.urls(),
                site.response().toBuilder().addShares(status).build());
    }

    private static SiteSharingStatus with(SiteSharingStatus site, boolean users, boolean certificates) {
        Protection.Builder protection = Protection.newBuilder().setUsers(users).setCertificates(certificates);
        return new SiteSharingStatus(
                site.label(),
                PREFIX,
                site.urls(),
                site.response().toBuilder().setProtection(protection).build());
    }

    @Test
    void steps_sitesThatDifferInProtection_areRefusedUnlessTheyAreLinkedAlready() {
        SiteSharingStatus a = with(alone("a", true), true, true);
        SiteSharingStatus b = alone("b", false);

        assertThatThrownBy(() -> plan(ExistingKeys.REFUSE, a, with(b, false, true)))
                .hasMessageStartingWith("auth is enabled at a but not at b");
        assertThatThrownBy(() -> plan(ExistingKeys.REFUSE, with(b, true, false), a))
                .hasMessageStartingWith("client certificates are required at a but not at b");
        assertThatThrownBy(() -> plan(ExistingKeys.REFUSE, a, b)).hasMessageContaining("upgrade it");
        assertThat(plan(ExistingKeys.REFUSE, a, with(b, true, true))).hasSize(2);
        assertThat(plan(
                        ExistingKeys.REFUSE,
                        with(sharing("a", true, "b"), true, true),
                        with(sharing("b", true, "a"), false, false)))
                .hasSize(2);
    }

    private static Stream<Join> joins(
            ExistingKeys keys, SiteSharingStatus here, SiteSharingStatus there, SiteSharingStatus... others) {
        ShareSetupRequest setupRequest = new ShareSetupRequest(
                PREFIX,
                null,
                0,
                keys,
                new ShareSetupRequest.Side(here.label(), List.of()),
                new ShareSetupRequest.Side(there.label(), List.of()),
                Duration.ZERO);
        return new ShareSetupPlanner(setupRequest, here, there, List.of(others))
                .steps().stream().map(ShareSetupPlanner.Step::join);
    }

    private static List<String> plan(
            ExistingKeys keys, SiteSharingStatus here, SiteSharingStatus there, SiteSharingStatus... others) {
        return joins(keys, here, there, others)
                .map(join -> join.getSite() + " " + join.getRule() + " " + join.getKeys() + " with "
                        + join.getPeersList().stream()
                                .map(peer -> peer.getSite())
                                .sorted()
                                .collect(Collectors.joining()))
                .toList();
    }

    @Test
    void newSite_takesTheRuleOfTheMesh_andJoinsLast() {
        assertThat(plan(ExistingKeys.REFUSE, sharing("a", true, "b"), alone("c", false), sharing("b", true, "a")))
                .containsExactly("b KEEP OWN with ac", "a KEEP OWN with bc", "c KEEP OWN with ab");
    }

    @Test
    void interruptedSetup_repeated_completes() {
        assertThat(plan(ExistingKeys.REFUSE, alone("b", false), sharing("a", false, "b")))
                .containsExactly("a KEEP OWN with b", "b KEEP OWN with a");
        assertThat(plan(ExistingKeys.REFUSE, sharing("b", false, "a"), sharing("a", false, "b")))
                .hasSize(2);
    }

    @Test
    void siteWithKeys_joiningPeersThatHaveDeletedAll_mustChoose() {
        assertThatThrownBy(() -> plan(ExistingKeys.REFUSE, alone("b", true), sharing("a", true)))
                .hasMessageContaining("--merge");
    }

    @Test
    void expelledSite_returning_mustChoose() {
        assertThatThrownBy(() -> plan(ExistingKeys.REFUSE, sharing("b", false, "a"), sharing("a", true)))
                .hasMessageContaining("--copy");
    }

    @Test
    void expelledSite_returning_learnsWhatItsPeerHasReadOfIt() {
        Peer read = Peer.newBuilder()
                .setOrigin(7)
                .setHead(Head.newBuilder().setMark(1).setSequence(9))
                .build();
        SiteSharingStatus b = with(sharing("b", false, "a"), Share.newBuilder().setOrigin(7));
        SiteSharingStatus a = with(
                sharing("a", true),
                Share.newBuilder()
                        .addPastPeers(read)
                        .addPastPeers(read.toBuilder().setOrigin(8)));

        assertThat(joins(ExistingKeys.MERGE, b, a).map(Join::getKnownList)).containsExactly(List.of(), List.of(read));
    }

    private static SiteSharingStatus with(SiteSharingStatus site, Share.Builder more) {
        ShareStatusResponse.Builder response = site.response().toBuilder();
        response.getSharesBuilder(0).mergeShare(more.build());
        return new SiteSharingStatus(site.label(), PREFIX, site.urls(), response.build());
    }

    @Test
    void copy_repeatedWhileTheLinksWork_dropsNothing() {
        assertThat(plan(ExistingKeys.COPY, sharing("b", true, "a"), sharing("a", true, "b")))
                .containsExactly("a KEEP OWN with b", "b KEEP OWN with a");
        assertThat(plan(ExistingKeys.COPY, sharing("b", false, "a"), sharing("a", false, "b")))
                .containsExactly("a KEEP OWN with b", "b KEEP COPY with a");
    }

    @Test
    void copy_ofANewSiteIntoAMesh_isRefused() {
        assertThatThrownBy(() ->
                        plan(ExistingKeys.COPY, sharing("a", true, "b"), alone("c", true), sharing("b", true, "a")))
                .hasMessageContaining("run the command there");
    }

    @Test
    void copy_ofAnExpelledSiteIntoAMesh_isRefused() {
        assertThatThrownBy(() -> plan(
                        ExistingKeys.COPY,
                        sharing("a", true, "b"),
                        sharing("c", false, "a", "b"),
                        sharing("b", true, "a")))
                .hasMessageContaining("run the command there");
    }

    @Test
    void copy_ofAnEmptySite_isRefused() {
        assertThatThrownBy(() -> plan(ExistingKeys.COPY, alone("a", true), alone("b", false)))
                .hasMessageContaining("would only delete");
    }

    @Test
    void copy_betweenARestoredSiteAndItsPeer_replacesOnlyTheRestoredOne() {
        SiteSharingStatus b = sharing("b", false, "a");
        ShareStatusResponse.Builder status = b.response().toBuilder();
        status.getSharesBuilder(0).getShareBuilder().getPeersBuilder(0).setRestored(true);
        SiteSharingStatus restored = new SiteSharingStatus("b", PREFIX, b.urls(), status.build());

        assertThatThrownBy(() -> plan(ExistingKeys.COPY, sharing("a", false, "b"), restored))
                .hasMessageContaining("older state");
        assertThat(plan(ExistingKeys.COPY, restored, sharing("a", false, "b"))).contains("b KEEP COPY with a");
    }

    @Test
    void merge_ofANewSiteIntoAMesh_leavesTheHistoriesOfTheMesh() {
        assertThat(plan(ExistingKeys.MERGE, sharing("a", true, "b"), alone("c", true), sharing("b", true, "a")))
                .containsExactly("b KEEP OWN with ac", "a KEEP OWN with bc", "c KEEP MERGE with ab");
    }
}
