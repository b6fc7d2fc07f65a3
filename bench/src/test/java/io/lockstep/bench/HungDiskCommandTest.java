package io.lockstep.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.lockstep.harness.process.UserNamespace;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

@Tag("full")
class HungDiskCommandTest {
    @Test
    void hungDisk_ofOneRound_servesAgainAndLosesNothing(@TempDir Path folder) {
        assumeTrue(UserNamespace.isRoot() && Files.exists(Path.of("/dev/loop-control")), "needs root and loop devices");
        StringWriter said = new StringWriter();

        int exit = new CommandLine(new BenchCommand())
                .setOut(new PrintWriter(said, true))
                .setErr(new PrintWriter(said, true))
                .execute("hung-disk", "--rounds", "1", "--dir", folder.toString());

        assertThat(exit).as(said.toString()).isZero();
        assertThat(said.toString())
                .containsPattern(
                        " 1: the disk of n[123] hung; writes resumed after [1-9].* the lease expired after [1-9]")
                .contains(" 0 lost");
    }
}
