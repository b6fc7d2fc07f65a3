package io.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.node.embedded.EmbeddedCluster;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the advice that {@code kv} adds to a server's response. */
@Tag("full")
@Timeout(300)
final class ErrorAdviceTest {
    @TempDir
    static Path folder;

    private static EmbeddedCluster cluster;

    /** Holds a port without listening on it, so that connections to it are refused. */
    private static Socket dead;

    @BeforeAll
    static void start() throws IOException {
        dead = new Socket();
        dead.bind(new InetSocketAddress("127.0.0.1", 0));
        cluster = EmbeddedCluster.start(1);
        succeed("put a 1");
        succeed("compact 2");
    }

    @AfterAll
    static void stop() throws IOException {
        dead.close();
        cluster.close();
    }

    private static KvRun.Result run(String words) {
        return new KvRun(Map.of("LOCKSTEP_ENDPOINTS", cluster.endpoint(0), "LOCKSTEP_COMMAND_TIMEOUT", "60s"), folder)
                .run(words.split(" "));
    }

    private static KvRun.Result succeed(String words) {
        KvRun.Result result = run(words);
        assertThat(result.exitCode()).as(result.err()).isZero();
        return result;
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        compact 999                      | future revision; the store has not reached revision 999
        compact 2                        | compacted; the history before revision 2 is already discarded
        get a --consistency revision:999 | has not reached revision 999: give --consistency
        put a b --lease 600              | lease not found; the lease has ended, or never existed
        member add n --peer-urls a:2380  | write each peer URL as http://HOST:PORT
        lease revoke 600                 | "kv lease grant SECONDS"
        """)
    void refusal_isFollowedByAdviceOnWhatWasTyped(String words, String advice) {
        KvRun.Result result = run(words);

        assertThat(result.exitCode()).isEqualTo(1);
        assertThat(result.err()).contains(advice).doesNotContain("--rev").hasLineCount(1);
    }

    @Test
    void auth_withoutAUser_namesTheMissingStep() {
        assertThat(run("auth enable").err()).contains("\"kv user add root\"");
        succeed("user add root:secret");
        succeed("auth enable");
        try {
            assertThat(run("get a").err()).contains("user name is empty; ", "--user NAME");
            assertThat(run("snapshot save refused.db").err()).contains("--user NAME");
        } finally {
            succeed("auth disable --user root:secret");
        }
    }

    @Test
    void endpoints_withAPeerPort_areNamedAsTheCause() {
        String peer = succeed("member list").out().split(", ")[3];

        assertThat(run("get a --endpoints " + peer).err()).contains("this may be a peer port");
    }

    @Test
    void leaseId_withTheHexadecimalPrefix_isAccepted() {
        String id = succeed("lease grant 600").out().split(" ")[1];

        succeed("put leased 1 --lease 0x" + id);
        succeed("lease revoke 0x" + id);

        assertThat(succeed("get leased").out()).isEmpty();
    }

    @Test
    void snapshotSave_firstEndpointDown_savesFromTheNext() {
        KvRun.Result saved = succeed(
                "snapshot save next.db --endpoints 127.0.0.1:" + dead.getLocalPort() + "," + cluster.endpoint(0));

        assertThat(saved.out()).isEqualTo("Snapshot saved at next.db\n");
        assertThat(saved.err())
                .contains("skipping ")
                .containsPattern(
                        "is from the member at \\S*" + cluster.endpoint(0).replace("http://", ""));
    }

    @Test
    void import_ofABackup_namesTheRestore() {
        succeed("snapshot save backup.db");

        assertThat(run("import backup.db").err()).contains("nothing was written", "\"kv snapshot restore\"");
    }

    @Test
    void memberAdd_underTheNameEtcdctl_printsEtcdsVariables() {
        KvRun etcdctl = new KvRun(
                Map.of(
                        "KV_ENTRY_POINT",
                        "etcdctl",
                        "LOCKSTEP_ENDPOINTS",
                        cluster.endpoint(0),
                        "LOCKSTEP_COMMAND_TIMEOUT",
                        "60s"),
                folder);
        KvRun.Result added =
                etcdctl.runLine("member add n2 --learner --peer-urls http://127.0.0.1:" + dead.getLocalPort());
        succeed("member remove " + added.out().split(" +")[1]);

        assertThat(added.out()).contains("\nETCD_NAME=\"n2\"\n").doesNotContain("LOCKSTEP_");
    }

    @Test
    void memberAdd_printsACompleteCommandOnStandardError() {
        String peer = "http://127.0.0.1:" + dead.getLocalPort();
        KvRun.Result added = succeed("member add n2 --learner --peer-urls " + peer);
        succeed("member remove " + added.out().split(" +")[1]);

        assertThat(added.out()).containsOnlyOnce("LOCKSTEP_NAME=").doesNotContain("kv node", "LISTEN");
        assertThat(added.err())
                .contains("LOCKSTEP_LISTEN_PEER_URLS=\"http://", "LOCKSTEP_LISTEN_CLIENT_URLS=\"http://");
        assertThat(added.err())
                .contains("kv node --name n2 --data-dir n2.lockstep --listen-peer-urls " + peer
                        + " --listen-client-urls http://127.0.0.1:" + (dead.getLocalPort() - 1)
                        + " --initial-cluster-state existing --initial-cluster ")
                .contains("n2=" + peer);
    }
}
