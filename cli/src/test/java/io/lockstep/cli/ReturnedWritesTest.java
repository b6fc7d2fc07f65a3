package io.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lockstep.cli.ManualExampleMachines.Machine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A site or a member returns with writes that the others lack, and the advice brings them over. */
@Tag("full")
@Timeout(300)
final class ReturnedWritesTest {
    private static final String DATA = "/var/lib/lockstep";

    @TempDir
    Path temp;

    private ManualExampleMachines machines;

    @BeforeEach
    void open() {
        machines = new ManualExampleMachines(temp);
    }

    @AfterEach
    void close() {
        machines.close();
    }

    /** Runs the command in the message that begins with these words. */
    private static void obey(Machine machine, String message, String words) {
        Matcher command = Pattern.compile("\"kv (" + words + "[^\"]*)\"").matcher(message);
        assertThat(command.find()).as(message).isTrue();
        KvRun.Result result = machine.kvAsTyped(command.group(1).split(" ", -1));
        assertThat(result.exitCode()).as(result.err()).isZero();
    }

    /** The bump stands for a recovery months after the promotion. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void site_farAboveItsSuccessor_rejoinsWithItsWrites(boolean byRecover) throws IOException {
        Machine a = machines.cluster("10.0.0", 1).get(0);
        Machine b = machines.cluster("10.1.0", 1).get(0);
        a.done("put", "early", "v");
        b.done("site", "follow", "10.0.0.1:2379");
        b.done("get", "early");
        b.stop();
        a.done("put", "paid", "v");
        String backup = temp.resolve("a.db").toString();
        a.done("snapshot", "save", backup);
        a.stop();
        b.start();
        b.done("site", "promote", "--force", "--yes");
        b.done("put", "new", "v");
        Machine c = machines.cluster("10.2.0", 1).get(0);
        c.done("site", "follow", "10.1.0.1:2379");
        c.done("get", "new");
        String lease = b.done("lease", "grant", "600").split(" ", -1)[1];
        Files.move(a.file(DATA), temp.resolve("old"));
        String bump = "--bump-revision=" + (System.currentTimeMillis() * 1_000 + 10_000_000_000_000L);
        a.done("snapshot", "restore", backup, "--config-file", a.settingsFile(), bump, "--mark-compacted");
        a.start();
        await().atMost(ManualExampleMachines.TIMEOUT)
                .pollInSameThread()
                .until(() -> a.kv("site", "status").out().contains("has taken over: \"kv recover"));

        KvRun.Result result =
                byRecover ? a.kv("recover", "--yes") : a.kv("site", "follow", "10.1.0.1:2379", "--force", "--yes");

        assertThat(result.exitCode()).as(result.err()).isZero();
        assertThat(result.out() + result.err()).contains("must skip revisions");
        if (!byRecover) {
            obey(a, result.out(), "site replay");
        }
        assertThat(a.done("get", "", "--prefix", "--keys-only")).contains("early", "paid", "new");
        assertThat(c.done("get", "paid")).contains("paid");
        assertThat(b.done("lease", "list")).contains(lease);
    }

    @Test
    void member_leftOutByARecovery_saysHowToSaveItsWrites() throws IOException {
        List<Machine> cluster = machines.cluster("10.0.0", 3);
        Machine n1 = cluster.get(0);
        Machine n2 = cluster.get(1);
        n1.done("put", "early", "v");
        cluster.forEach(Machine::powerOff);
        n1.done("recover", "--config-file", n1.settingsFile(), "--lost", "n2,n3", "--yes");
        CompletableFuture<String> stopped = new CompletableFuture<>();
        n2.start((what, cause) -> stopped.complete(what));
        cluster.get(2).start((what, cause) -> {});
        n2.done("put", "apart", "v");

        n1.start();

        String message = stopped.join();
        n2.powerOff();
        assertThat(message).contains("left out by a recovery", "may hold writes that the cluster lacks");
        obey(n2, message, "snapshot save");
        String file = message.replaceAll(".*kv snapshot save (\\S+) .*", "/$1");
        Machine spare = machines.installed("10.2.0", 1).get(0);
        spare.done("snapshot", "restore", n2.file(file).toString(), "--config-file", spare.settingsFile());
        spare.start();
        String lost = spare.done("site", "lost", "--other-endpoints", "10.0.0.1:2379");
        assertThat(n1.kv(lost, List.of("site", "replay", "-")).out()).contains("1 changes: 1 written");
        assertThat(n1.done("get", "apart")).contains("apart");
    }
}
