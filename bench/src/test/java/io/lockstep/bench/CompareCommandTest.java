package io.lockstep.bench;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

@Tag("full")
class CompareCommandTest {
    @TempDir
    Path folder;

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    /** Compares two null servers for a second. */
    private void compareTwoNullServers(Path page, String... more) {
        List<String> args = new ArrayList<>(List.of("compare", "--subject=null", "--peer=null", "--mix=get"));
        args.addAll(List.of("--pairs=1", "--seconds=1", "--warmup=0", "--first-warmup=0"));
        args.addAll(List.of("--dir=" + folder.resolve("data"), "--html=" + page));
        args.addAll(List.of(more));
        assertThat(execute(args.toArray(new String[0]))).as(err.toString()).isZero();
    }

    @Test
    void compare_withAPage_drawsBothSystemsAndTheCeiling() throws Exception {
        Path page = folder.resolve("page.html");
        compareTwoNullServers(page, "--clients=1,4");
        String html = Files.readString(page);
        assertThat(html)
                .contains(
                        "Throughput and latency",
                        "Latency, 4 clients",
                        "\"label\":\"null server\",\"points\":[{",
                        "\"notes\":[\"1\",\"4\"]");
    }

    @Test
    void compare_atARate_hasBothServeAsManyCalls() throws Exception {
        Path page = folder.resolve("page.html");
        compareTwoNullServers(page, "--rate=200", "--no-ceiling");
        assertThat(out.toString()).containsPattern("get +at 200/s +(19|20)\\d +(19|20)\\d ");
        assertThat(Files.readString(page))
                .contains("Latency, 200 calls a second")
                .doesNotContain("Throughput and latency");
    }

    @Test
    @Tag("soak")
    @EnabledIfSystemProperty(named = "lockstep.soak", matches = "true")
    void compare_light_tellsTheRolesApartAndGivesIntervals() {
        String[] args = {"compare", "--light", "--subject=etcd", "--pairs=3", "--first-warmup=1", "--dir=" + folder};

        assertThat(execute(args)).as(err.toString()).isZero();
        assertThat(out.toString())
                .containsPattern("lone puts/s, leader( +[0-9.]+){4} to [0-9.]+\nlone puts/s, follower ")
                .containsPattern("(?s)^cold\n.*first 10 s: median.*first 10 s: p99.*\nwarm\n")
                .contains("the warm-up reached its limit")
                .containsPattern("the host stole \\d+ %");
        assertThat(err.toString()).contains("of 8000 puts: raise --first-warmup");
    }

    @Test
    @Tag("soak")
    @EnabledIfSystemProperty(named = "lockstep.soak", matches = "true")
    void compare_withTlsAndACpuLimit_loadsTheFollowers_andLeavesNoFile() {
        String command =
                "compare --tls --millicores=500 --subject=etcd --followers --mix=put,connect --clients=2 --keys=100"
                        + " --pairs=1 --seconds=1 --warmup=0 --first-warmup=0 --no-ceiling --dir=" + folder;

        assertThat(execute(command.split(" ", -1))).as(err.toString()).isZero();
        assertThat(out.toString()).containsPattern("connect +2 +[1-9]");
        assertThat(folder).isEmptyDirectory();
    }

    @Test
    @Tag("soak")
    @EnabledIfSystemProperty(named = "lockstep.soak", matches = "true")
    void compare_ofAllCrowds_countsEachClient() {
        int exit = execute(
                "compare",
                "--crowds=all",
                "--peer=none",
                "--clients=9",
                "--warmup=0",
                "--seconds=1",
                "--dir=" + folder);

        assertThat(exit).as(out.toString()).isZero();
        assertThat(out.toString()).containsPattern("watchers +9 +lockstep +180 +0 ");
        for (String herd : List.of("fleet", "lock-queue", "list-herd", "log-ins")) {
            assertThat(out.toString()).containsPattern(herd + " +9 +lockstep +9 +0 ");
        }
        for (String greed : List.of("stalled", "lists", "puts")) {
            assertThat(out.toString()).containsPattern("greedy-" + greed + " +2 +lockstep +100 +0 ");
        }
    }

    @Test
    void compare_ofACrowdOnAServerThatDoesNotStart_fails() {
        assertThat(execute(
                        "compare",
                        "--crowds=fleet",
                        "--peer=none",
                        "--java-options=-XX:+NoSuchOption",
                        "--dir=" + folder))
                .isOne();
        assertThat(out.toString()).containsPattern("fleet +1,000 +lockstep +- +FAILED");
    }

    @ParameterizedTest
    @CsvSource({
        "--crowds=mob, unknown crowd mob",
        "--clients=0, --clients is 0",
        "--pairs=2, --crowds has its own loads and its own table: leave out --pairs",
        "--peer=null, --crowds can't measure null"
    })
    void compare_ofCrowdsWithAWrongOption_isAUsageError(String option, String message) {
        assertThat(execute("compare", "--crowds=all", option)).isEqualTo(CommandLine.ExitCode.USAGE);
        assertThat(err.toString()).startsWith(message);
    }

    @Test
    @Tag("soak")
    @EnabledIfSystemProperty(named = "lockstep.soak", matches = "true")
    void compare_kubernetesWithTls_getsAnEventForEachWriteOfBothSystems() {
        assertThat(execute("compare", "--kubernetes", "--tls", "--seconds=4", "--dir=" + folder))
                .as(err.toString())
                .isZero();
        // Of the 220 writes, up to 16 change nothing if a deletion meets another write of the same pod.
        assertThat(out.toString())
                .containsPattern("1. etcd \\S+: no call failed, and the watchers got all 2[0-2]\\d events")
                .containsPattern("2. lockstep: no call failed, and the watchers got all 2[0-2]\\d events")
                .containsPattern("\n4.0 .* \\d+/\\d+/\\d+\n")
                .containsPattern("\n2. lockstep( +[0-9.]+){5}\n");
        assertThat(folder).isEmptyDirectory();
    }

    @ParameterizedTest
    @CsvSource({
        "--also=lockstep, --also needs --kubernetes",
        "--kubernetes --rate=5, --kubernetes has its own loads and its own table: leave out --rate",
        "--kubernetes --seconds=3601, --seconds is 3601",
        "--kubernetes --peer=none --also=null, --kubernetes can't measure null"
    })
    void compare_kubernetesWithAWrongOption_isAUsageError(String options, String message) {
        assertThat(execute(("compare " + options).split(" ", -1))).isEqualTo(CommandLine.ExitCode.USAGE);
        assertThat(err.toString()).startsWith(message);
    }

    @Test
    void compare_lightWithAnotherLoad_isAUsageError() {
        assertThat(execute("compare", "--light", "--peer=lockstep", "--clients=8"))
                .isEqualTo(CommandLine.ExitCode.USAGE);
        assertThat(err.toString()).startsWith("--light has its own loads and its own table: leave out --clients");
    }

    @Test
    void compare_ofFollowersThatAreNone_isAUsageError() {
        assertThat(execute("compare", "--subject", "null", "--peer", "null", "--followers"))
                .isEqualTo(CommandLine.ExitCode.USAGE);
        assertThat(err.toString()).startsWith("--followers: null does not report which members are followers");
    }

    @Test
    void micro_ofOnePiece_tellsItsTimeAndMemory() {
        assertThat(execute("micro", "CommandCodecBenchmark.encode", "--seconds", "1"))
                .as(err.toString())
                .isZero();
        assertThat(out.toString()).containsPattern("CommandCodec.encode +[1-9][\\d,]* +\\S+ +[1-9]\\d*");
    }

    @Test
    void micro_ofNothing_isAUsageError() {
        assertThat(execute("micro", "Nonesuch")).isEqualTo(CommandLine.ExitCode.USAGE);
        assertThat(err.toString()).startsWith("no benchmark's name matches Nonesuch");
    }

    private int execute(String... args) {
        return new CommandLine(new BenchCommand())
                .setOut(new PrintWriter(out, true))
                .setErr(new PrintWriter(err, true))
                .execute(args);
    }
}
