package io.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.cli.command.ConnectionOptions;
import io.lockstep.cli.command.Console;
import io.lockstep.cli.command.LocalClusterFile;
import io.lockstep.cli.command.LocalSite;
import io.lockstep.cli.command.SuggestedCommandRewriter;
import io.lockstep.cli.usage.DurationConverter;
import io.lockstep.cli.usage.RawArgumentBytes;
import io.lockstep.cli.usage.TtlSecondsConverter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/** Tests the help and the errors that a new user sees first. No server is contacted. */
final class HelpAndFirstErrorsTest {
    @TempDir
    Path folder;

    private KvRun.Result run(String words) {
        return run(Map.of(), words);
    }

    private KvRun.Result run(Map<String, String> environment, String words) {
        KvRun.Result result = new KvRun(environment, folder)
                .run(RawArgumentBytes.ofText(words).split(" "));
        return new KvRun.Result(
                result.exitCode(), RawArgumentBytes.text(result.out()), RawArgumentBytes.text(result.err()));
    }

    private Console console(Map<String, String> environment) {
        return new KvRun(environment, folder).console();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        set a b                   | did you mean "put"?
        delete a                  | did you mean "del"?
        backup x                  | did you mean "snapshot save"?
        restore x                 | did you mean "snapshot restore"?
        GET a                     | did you mean "get"?
        lease ttl 1               | did you mean "timetolive"?
        member delete 1           | did you mean "remove"?
        get a --prefx             | there is no option --prefx, did you mean "--prefix"?
        get a --pasword=secret    | there is no option --pasword, did you mean "--password"?
        put a b --ttl 10 --lease 1 | --ttl gives the key a lease
        get --prefix              | or "" for all keys
        del --from-key            | or "" for all keys
        get a --recursive         | use --prefix
        put a -xyz                | write -- before a key or value
        put a b c                 | "c" is one word too many: this command takes KEY [VALUE]
        lease list a              | this command takes only options
        lease grant 1.5s          | SECONDS "1.5s" is not a whole number of seconds
        get a --rev 1e3           | --rev "1e3" is not a whole number
        get a --rev 99999999999999999999 | is too large
        get a --order up          | --order "up" is none of NONE, ASCEND, DESCEND;
        get a --command-timeout 5 | --command-timeout "5" is not a duration
        get a -d example.org      | name them with --endpoints
        put name Anna Müller      | "Müller"
        Müller                    | "Müller"
        --Müller                  | "--Müller"
        lease Müller              | "kv lease Müller"
        get a --Müller            | --Müller
        get a --limit Müller      | "Müller"
        put a b --lease Müller    | "Müller"
        member remove Müller      | "Müller"
        check perf --load Müller  | "Müller"
        """)
    void mistake_isNamedInTheUsersWords(String words, String message) {
        KvRun.Result result = run(words);

        assertThat(result.exitCode()).as(result.err()).isEqualTo(2);
        assertThat(result.err()).contains(message).doesNotContain("secret").hasLineCount(1);
    }

    @Test
    void seconds_withOrWithoutUnit_areTheSame() {
        assertThat(List.of("90", "90s", "1m30s", "1.5m"))
                .map(new TtlSecondsConverter()::convert)
                .containsOnly(90L);
        assertThat(new DurationConverter().convert(RawArgumentBytes.ofText("5µs")))
                .isEqualTo(Duration.ofNanos(5000));
    }

    @Test
    void help_listsEveryCommandUnderAHeading() {
        String help = run("help").out();

        assertThat(help).containsSubsequence("\nMore on keys:\n  add ", "\nOperating a cluster:\n  node ", "Examples:");
        assertThat(CommandTable.all())
                .allSatisfy(command -> assertThat(help).containsOnlyOnce("\n  " + command.name() + "  "));
    }

    @Test
    void helpOption_ofKv_beginsWithTheCommandsOfTheFirstHour() {
        List<String> firstTopic = run("--help")
                .out()
                .lines()
                .dropWhile(line -> !line.endsWith(":"))
                .takeWhile(line -> !line.isEmpty())
                .toList();

        assertThat(firstTopic).startsWith("Getting started:");
        assertThat(firstTopic.stream().skip(1).map(line -> line.strip().replaceFirst(" .*", "")))
                .containsExactly("up", "put", "get", "watch", "status", "console", "tour", "down");
    }

    @Test
    void help_ofACommand_startsWithItsOwnOptions() {
        assertThat(run("help get").out())
                .containsSubsequence("--prefix", "--consistency", "--write-out", "Examples:", "Connection:", "--cacert")
                .containsOnlyOnce("--cacert")
                .doesNotContain("--dial-timeout");
    }

    @Test
    void helpOption_ofAGroup_listsItsCommands() {
        for (CommandTable.Row group :
                CommandTable.all().stream().filter(CommandTable.Row::isGroup).toList()) {
            KvRun.Result result = run(group.name() + " --help");

            assertThat(result.exitCode()).as(result.err()).isZero();
            assertThat(CommandTable.members(group))
                    .allSatisfy(command -> assertThat(result.out()).contains("\n  " + command.name() + "  "));
            assertThat(run(group.name() + " -h")).isEqualTo(result);
        }
    }

    @Test
    void help_ofAGroup_separatesTheCommandsAndHasTheConnectionOptionsOnce() {
        assertThat(run("help lease").out())
                .containsSubsequence("---\n\nUsage: kv lease grant", "---\n\nUsage: kv lease revoke", "Connection:")
                .containsOnlyOnce("--cacert");
    }

    @Test
    void restore_withEndpoints_saysThatTheyHaveNoEffect() {
        assertThat(run("snapshot restore absent.db --endpoints a:1").err()).contains("have no effect");
        assertThat(run("snapshot restore absent.db").err()).doesNotContain("have no effect");
    }

    @Test
    void completion_offersTheKindsOfConsistency() {
        assertThat(run("completion bash").out()).contains("\"linearizable\" \"stale\" \"bounded:500ms\"");
    }

    @Test
    void etcdctlsOptions_ofACommandWithoutServer_arePassedOver() {
        assertThat(run("--endpoints a:1 --dial-timeout=3s --debug version").out())
                .startsWith("kv version");
    }

    @Test
    void etcdctlsOptions_timeoutsAndTransport_takeEffect() {
        ConnectionOptions connection = new ConnectionOptions();
        new CommandLine(connection).parseArgs("--dial-timeout=3s", "--insecure-transport=false", "--endpoints=a:1");
        Console console = console(Map.of("ETCDCTL_COMMAND_TIMEOUT", "20s"));

        assertThat(connection.timeout(console)).isEqualTo(Duration.ofSeconds(23));
        assertThat(connection.endpoints(console).values()).singleElement().matches(endpoint -> endpoint.tls());
    }

    @Test
    void variable_withAWrongValue_isNamed() {
        assertThat(run(Map.of("ETCDCTL_WRITE_OUT", "xml"), "get a").err())
                .isEqualTo("kv: ETCDCTL_WRITE_OUT \"xml\" is none of simple, json, fields, table, protobuf\n");
    }

    @Test
    void hints_ofAFailedCall_reachTheSameCluster() {
        ConnectionOptions connection = new ConnectionOptions();
        new CommandLine(connection).parseArgs("--endpoints=a:1", "--cacert=my ca", "--user=ann:secret");

        assertThat(SuggestedCommandRewriter.with(connection.typed(), "see \"kv alarm list\", or \"kv up\""))
                .isEqualTo("see \"kv alarm list --endpoints a:1 --cacert my\\ ca --user ann\", or \"kv up\"");
    }

    @Test
    void hints_ofAClusterInAnotherFolder_nameIt() throws IOException {
        Path root = Files.createDirectories(folder.resolve("mü"));
        new LocalClusterFile("token", List.of(1000)).write(root);

        assertThat(run("down --dir mü").out()).contains("\"kv down --wipe --dir mü\"");
        assertThat(run("kill 1 --dir mü").err()).contains("\"kv start 1 --dir mü\"");
        assertThat(run("kill Müller --dir mü").err()).contains("no node \"Müller\"");
        assertThat(new LocalSite(root, "a", "mü").typedCall("get k", console(Map.of())))
                .isEqualTo("kv get k --endpoints 127.0.0.1:1000");
        assertThat(new LocalSite(root, "a").typedCall("get k", console(Map.of("ETCDCTL_ENDPOINTS", "other:1"))))
                .isEqualTo("kv get k --site a");

        new LocalClusterFile("token", List.of(1010)).write(Files.createDirectories(root.resolve("sites/b")));
        assertThat(run("down --dir mü").out()).contains("\"kv up --dir mü --site b\"", "\"kv down --wipe --dir mü\"");
        assertThat(run("down --dir mü --site a").out()).contains("\"kv down --wipe --site a --dir mü\"");
    }
}
