package io.lockstep.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.api.ResponseHeader;
import io.lockstep.api.StatusResponse;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Member 2 leads. */
final class ArchiveLagWarningTest {
    private static StatusResponse.Builder member(long id) {
        return StatusResponse.newBuilder()
                .setLeader(2)
                .setHeader(ResponseHeader.newBuilder().setMemberId(id));
    }

    private static StatusResponse.Builder behind(long id, long minutes) {
        return member(id).setArchiveLagMillis(minutes * 60_000);
    }

    private static List<String> notes(StatusResponse.Builder... members) {
        return StatusWarnings.of(
                Stream.of(members).map(each -> Optional.of(each.build())).toList(), at -> "n" + (at + 1));
    }

    @Test
    void archive_currentOrAbsent_hasNoNote() {
        assertThat(notes(member(1), member(2))).isEmpty();
        assertThat(notes(behind(1, 90), behind(2, 0))).isEmpty();
        assertThat(notes(behind(1, 0), behind(2, 90))).as("just elected").isEmpty();
    }

    @Test
    void archive_failingHangingOrUnknownToTheLeader_hasOne() {
        assertThat(notes(behind(1, 0), behind(2, 0).setArchiveProblem("no space")))
                .containsExactly("the archive fails at n2: no space");
        assertThat(notes(behind(1, 90), behind(2, 7)))
                .singleElement()
                .asString()
                .contains("7 minutes behind");
        assertThat(notes(behind(1, 0), member(2))).singleElement().asString().contains("while n2 leads");
    }
}
