package io.lockstep.console.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.api.Member;
import io.lockstep.api.ResponseHeader;
import io.lockstep.api.StatusResponse;
import io.lockstep.client.Endpoint;
import io.lockstep.client.Site;
import io.lockstep.client.SiteStatus;
import io.lockstep.console.cluster.ClusterView.MemberView;
import io.lockstep.console.cluster.ClusterView.Problem;
import io.lockstep.console.cluster.ClusterView.State;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class ClusterViewBuilderTest {
    private final Map<Endpoint, PolledStatus> statuses = new LinkedHashMap<>();

    private static StatusResponse.Builder status(long member, long leader, long term) {
        return StatusResponse.newBuilder()
                .setHeader(ResponseHeader.newBuilder().setClusterId(7).setMemberId(member))
                .setLeader(leader)
                .setRaftTerm(term);
    }

    private void answers(String host, StatusResponse.Builder status) {
        List<Member> members = IntStream.rangeClosed(1, 3)
                .mapToObj(n -> Member.newBuilder()
                        .setID(n)
                        .setName("n" + n)
                        .addClientURLs("http://n" + n + ":2379")
                        .build())
                .toList();
        Endpoint endpoint = Endpoint.parse(host + ":2379");
        statuses.put(
                endpoint,
                new PolledStatus(
                        endpoint,
                        PolledStatus.Contact.ANSWERS,
                        "",
                        status.build(),
                        new PolledStatus.Topology(members, null, List.of()),
                        MemberMetrics.Load.UNKNOWN));
    }

    private ClusterView from(String seed) {
        return new ClusterViewBuilder(
                        SiteDiscovery.of(List.of(Endpoint.parse(seed + ":2379")), statuses),
                        siteMembers -> new ClusterViewBuilder.Label(Optional.empty(), ""))
                .build();
    }

    @Test
    void leader_ofAnOlderTerm_isShownAsCutOff() {
        answers("n1", status(1, 1, 4));
        answers("n2", status(2, 2, 5));
        answers("n3", status(3, 2, 5));

        assertThat(from("n1").sites().get(0).members())
                .extracting(MemberView::state)
                .containsExactly(State.NO_LEADER, State.LEADER, State.FOLLOWER);
        assertThat(from("n1").problems()).extracting(Problem::advice).containsExactly("partition");
    }

    /** Returns the lag of a standby at revision 10, whose source last reported that revision and is now at the given one. */
    private @Nullable Double lagOfStandby(boolean connected, long sourceRevision) {
        StatusResponse.Builder source = status(1, 1, 1);
        source.getHeaderBuilder().setRevision(sourceRevision);
        answers("n1", source);
        Endpoint endpoint = Endpoint.parse("standby:2379");
        SiteStatus site = new SiteStatus(
                8,
                1,
                10,
                SiteStatus.Role.FOLLOWS,
                0,
                Optional.of(new Site(7, List.of(Endpoint.parse("n1:2379")))),
                List.of(),
                0,
                0,
                Optional.of(new SiteStatus.Link(
                        true, connected, false, 10, Optional.empty(), Optional.empty(), 0, 0, Optional.empty())),
                Optional.empty(),
                List.of(),
                0,
                false,
                List.of());
        StatusResponse.Builder standby = status(1, 1, 1);
        standby.getHeaderBuilder().setClusterId(8).setRevision(10);
        statuses.put(
                endpoint,
                new PolledStatus(
                        endpoint,
                        PolledStatus.Contact.ANSWERS,
                        "",
                        standby.build(),
                        new PolledStatus.Topology(List.of(), site, List.of()),
                        MemberMetrics.Load.UNKNOWN));
        return Objects.requireNonNull(
                        from("standby").sites().get(0).members().get(0).figures())
                .lag();
    }

    @Test
    void lag_ofAStandby_isMeasuredAgainstItsSource() {
        assertThat(lagOfStandby(true, 10)).isZero();
        assertThat(lagOfStandby(false, 15)).isEqualTo(5);
        assertThat(lagOfStandby(false, 10)).isNull();
    }

    @Test
    void archive_isAProblem_onlyIfNoMemberKeepsItNew() {
        answers("n1", status(1, 1, 4).setArchiveLagMillis(1_000));
        answers("n2", status(2, 1, 4).setArchiveLagMillis(900_000));
        answers("n3", status(3, 1, 4));
        assertThat(from("n1").problems()).isEmpty();

        answers("n1", status(1, 1, 4));
        assertThat(from("n1").problems()).extracting(Problem::advice).containsExactly("archive");
    }

    @Test
    void member_behindATunnel_keepsTheAddressThatTheUserGave() {
        answers("tunnel", status(2, 2, 1));

        assertThat(from("tunnel").sites().get(0).members())
                .extracting(MemberView::address)
                .containsExactly("n1:2379", "tunnel:2379", "n3:2379");
    }

    @Test
    void address_thatLeadsToAnotherMember_doesNotCountAsAResponse() {
        answers("n1", status(1, 1, 1));
        answers("n2", status(1, 1, 1));

        assertThat(from("n1").problems())
                .singleElement()
                .extracting(Problem::text)
                .asString()
                .contains("n2", "leads to another member");
    }

    @Test
    void spaceWarning_ofAMember_isShownUnderItsName() {
        answers("n1", status(1, 1, 1).setSpaceWarning("has much history"));

        assertThat(from("n1").problems()).extracting(Problem::text).containsExactly("n1 has much history");
    }

    @Test
    void slowMember_reportedByAnother_isShownWithItsFigures() {
        String line = "n2: fsync takes 300 ms; the others take 2 ms";
        answers("n1", status(1, 1, 1).addSlowMembers(line));

        assertThat(from("n1").problems()).extracting(Problem::text).containsExactly(line);
    }

    @Test
    void clockWarning_ofAMember_isShownUnderItsName() {
        answers("n1", status(1, 1, 1).setClockWarning("has a wrong clock"));

        assertThat(from("n1").problems()).extracting(Problem::text).containsExactly("n1 has a wrong clock");
    }

    @Test
    void alarm_comesBeforeTheWarningAboutTheQuota() {
        answers("n1", status(1, 1, 1).setDbSize(90).setDbSizeQuota(100).addErrors("memberID:1 alarm:NOSPACE "));

        assertThat(from("n1").problems())
                .extracting(Problem::text)
                .containsExactly("The alarm NOSPACE blocks writes", "n1 has used 90 % of its quota");
    }

    @Test
    void leader_thatStopsAnswering_isNotRememberedAsLeading() {
        Stream.of(1, 2, 3).forEach(n -> answers("n" + n, status(n, 1, 1)));
        statuses.replaceAll((endpoint, seen) -> seen.failed(PolledStatus.Contact.SILENT, "connection refused"));

        assertThat(from("n1").sites().get(0).hasLeader()).isFalse();
        assertThat(from("n1").problems())
                .containsExactly(new Problem("7", true, "No member answers: connection refused", "site"));
    }
}
