package io.lockstep.cli.output;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.client.Endpoint;
import io.lockstep.client.Site;
import io.lockstep.client.SiteStatus;
import io.lockstep.client.SiteStatus.Link;
import io.lockstep.client.SiteStatus.Role;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

final class SitePrinterTest {
    private static final Site A = new Site(7, List.of(Endpoint.parse("10.0.0.1:2379")));

    private static SiteView follower(long copied, Link link) {
        SiteStatus status = new SiteStatus(
                8,
                1,
                88_112,
                Role.FOLLOWS,
                3,
                Optional.of(A),
                List.of(),
                0,
                copied,
                Optional.of(link),
                Optional.empty(),
                List.of(),
                0,
                false,
                List.of());
        return new SiteView("b", "a", status, OptionalLong.of(41), List.of(), List.of(), List.of(), List.of());
    }

    private static Link link(boolean connected, long newest, String problem) {
        Optional<String> why = Optional.of(problem).filter(text -> !text.isEmpty());
        return new Link(
                true, connected, false, newest, Optional.of(Duration.ofMillis(2_100)), why, 0, 999, Optional.empty());
    }

    private static SiteView leader(List<SiteView> standbys, List<String> silent) {
        SiteStatus status = new SiteStatus(
                7,
                1,
                88_112,
                Role.LEADS,
                0,
                Optional.empty(),
                List.of(),
                0,
                0,
                Optional.empty(),
                Optional.empty(),
                List.of(),
                0,
                false,
                List.of());
        return new SiteView("a", "", status, OptionalLong.of(0), standbys, silent, List.of(), List.of());
    }

    private static String printed(Format format, SiteView site) {
        OutputBuffer out = new OutputBuffer(false);
        new SitePrinter(format).status(out, site);
        return out.toString();
    }

    @Test
    void site_isOneLine_andOneMoreForAProblem() {
        assertThat(printed(Format.simple, follower(0, link(true, 88_112, ""))))
                .isEqualTo("b follows a: revision 88,112, 0 behind, at most 41 ms stale\n");
        assertThat(printed(Format.simple, follower(0, link(false, 89_315, ""))))
                .isEqualTo("b follows a: revision 88,112, 1,203 behind when last heard, 2.1 s ago\n"
                        + "problem: a does not answer\n");
        assertThat(printed(Format.simple, follower(99_000, link(true, 99_000, "the disk is full"))))
                .isEqualTo("b follows a: revision 88,112 while revision 99,000 is copied\nproblem: the disk is full\n");
    }

    @Test
    void standby_thatCannotCompareWithItsSource_isNeverZeroBehind() {
        Link refusing = link(true, 88_000, "a has another history");

        assertThat(printed(Format.simple, follower(0, refusing))).doesNotContain("behind");
        for (Link link : List.of(refusing, link(false, 88_112, ""), link(false, 0, ""))) {
            assertThat(printed(Format.json, follower(0, link))).doesNotContain("behind");
        }
        assertThat(printed(Format.json, follower(0, link(true, 88_112, "")))).contains("\"behind\":0");
    }

    @Test
    void siteThatMayNotRegister_isAWarning() {
        Link link = new Link(
                true,
                true,
                false,
                88_112,
                Optional.of(Duration.ZERO),
                Optional.empty(),
                0,
                999,
                Optional.of("no permission"));
        String warning =
                "warning: a will not find out if b is promoted, since it refuses to register the standby (no permission)\n";

        assertThat(printed(Format.simple, follower(0, link)))
                .isEqualTo("b follows a: revision 88,112, 0 behind, at most 41 ms stale\n" + warning);
        assertThat(printed(Format.simple, leader(List.of(follower(0, link)), List.of())))
                .endsWith(warning);
    }

    @Test
    void siteThatLeads_comesWithItsStandbys() {
        assertThat(printed(Format.simple, leader(List.of(), List.of())))
                .isEqualTo("a leads: revision 88,112; no site follows it\n");
        assertThat(printed(Format.simple, leader(List.of(follower(0, link(true, 88_112, ""))), List.of("c"))))
                .isEqualTo("a leads: revision 88,112\n"
                        + "b follows a: revision 88,112, 0 behind, at most 41 ms stale\n"
                        + "problem: c does not answer\n");
    }

    @Test
    void site_asJson_hasWhatMonitorsNeed() {
        assertThat(printed(Format.json, follower(0, link(false, 89_315, ""))))
                .isEqualTo("{\"site\":\"b\",\"role\":\"FOLLOWS\",\"epoch\":3,\"cluster_id\":8,\"revision\":88112,"
                        + "\"source\":{\"site\":\"a\",\"cluster_id\":7,\"endpoints\":[\"10.0.0.1:2379\"]},"
                        + "\"behind\":1203,\"connected\":false,\"source_revision\":89315,\"received_bytes\":999,"
                        + "\"staleness_millis\":41,\"problem\":\"a does not answer\"}\n");
    }
}
