package io.lockstep.bench;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Runs the commands that start a cluster with small sizes, on the null server where it suffices. */
@Tag("full")
@Timeout(180)
class ClusterBenchCommandTest {
    @TempDir
    Path folder;

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    @Test
    @Tag("soak")
    @EnabledIfSystemProperty(named = "lockstep.soak", matches = "true")
    void large_ofFewKeys_measuresLoadsAndTasks() {
        int exit = execute("large --keys 600 --seconds 1");

        // Members that have just started may refuse a call.
        boolean callsFailed = out.toString().matches("(?s).*ms, [1-9][0-9,]* failed.*");
        assertThat(exit).as(out + err.toString()).isEqualTo(callsFailed ? 1 : 0);
        assertThat(out.toString()).contains("list-500: ", "backup: ", "compaction: ", "new member: ");
    }

    @Test
    void failover_ofOneRound_losesNothing() {
        int exit = execute("failover --rounds 1 --wanted 60000");

        assertThat(exit).as(out + err.toString()).isZero();
        assertThat(out.toString()).containsPattern(" 1: killed the leader n[123]; writes resumed after [1-9]");
    }

    @Test
    @Tag("soak")
    @EnabledIfSystemProperty(named = "lockstep.soak", matches = "true")
    void standby_underBothLoads_catchesUpAndIsMeasured() {
        int exit = execute("standby --rate 50 --clients 4 --pairs 1 --seconds 1 --first-warmup 1");

        assertThat(exit).as(out + err.toString()).isZero();
        assertThat(out.toString())
                .contains("4 clients", "50 calls a second", "failed puts: 0")
                .containsPattern("standby's CPU, µs a put +[1-9]")
                .containsPattern("p99 of lag, ms +[1-9]");
    }

    @Test
    void clusterCommand_withAWrongOption_isAUsageErrorAndStartsNothing() {
        assertThat(execute("failover --rounds 0")).isEqualTo(CommandLine.ExitCode.USAGE);
        assertThat(execute("standby --rate 0")).isEqualTo(CommandLine.ExitCode.USAGE);
        assertThat(folder).isEmptyDirectory();
    }

    private int execute(String words) {
        List<String> arguments = new ArrayList<>(List.of(words.split(" ", -1)));
        arguments.addAll(List.of("--dir", folder.toString()));
        return new CommandLine(new BenchCommand())
                .setOut(new PrintWriter(out, true))
                .setErr(new PrintWriter(err, true))
                .execute(arguments.toArray(String[]::new));
    }
}
