package io.lockstep.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.api.StatusResponse;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class StatusWarningsTest {
    @Test
    void slowMember_reportedByAll_hasOneEscapedLine() {
        List<Optional<StatusResponse>> statuses = List.of(
                reporting("n2: fsync takes 300 ms"),
                Optional.empty(),
                reporting("n2: fsync takes 301 ms", "n3\n: far"));

        assertThat(StatusWarnings.of(statuses, at -> "n" + at))
                .hasSize(2)
                .startsWith("n2: fsync takes 300 ms")
                .noneMatch(line -> line.contains("\n"));
    }

    private static Optional<StatusResponse> reporting(String... lines) {
        return Optional.of(
                StatusResponse.newBuilder().addAllSlowMembers(List.of(lines)).build());
    }
}
