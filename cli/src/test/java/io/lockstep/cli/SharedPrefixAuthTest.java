package io.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.lockstep.cli.ManualExampleMachines.Machine;
import io.lockstep.proto.share.ChangeShareRequest;
import io.lockstep.proto.share.Join;
import io.lockstep.proto.share.Peer;
import io.lockstep.proto.share.SharesGrpc;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two sites that can log in at each other, and of which only "a" enables auth at first. */
@Tag("full")
final class SharedPrefixAuthTest {
    private static final String SHARE = "site share config/ --with 10.1.0.1:2379 --name a --their-name b";
    private static final String GAP = "auth is enabled at this site but not at";
    private static final ConditionFactory SOON =
            await().atMost(ManualExampleMachines.TIMEOUT).pollInSameThread();

    @TempDir
    Path folder;

    private ManualExampleMachines machines;
    private Machine a;
    private Machine b;

    @BeforeEach
    void start() throws IOException {
        machines = new ManualExampleMachines(folder);
        String password = "site-password-file: " + Files.writeString(folder.resolve("password"), "pw");
        a = machines.cluster("10.0.0", 1, "site-user: root", password).get(0);
        b = machines.cluster("10.1.0", 1, "site-user: root", password).get(0);
        a.done("put", "config/password", "secret");
    }

    @AfterEach
    void stop() {
        machines.close();
    }

    @Test
    void share_withAnOpenSite_isRefusedUntilThatHasAuthWhichThenStaysOn() {
        protect(a);

        assertThat(asRoot(a, SHARE).err()).contains(GAP, "kv auth enable", "--site-allow-open");
        assertThat(b.done("site", "status")).doesNotContain("config/");

        protect(b);
        assertThat(asRoot(a, SHARE).exitCode()).isZero();
        assertThat(asRoot(b, "auth disable").err()).contains("site a has auth enabled");
    }

    /** The server must refuse by itself, since a client may check nothing before it sends these requests. */
    @Test
    void link_thatIsNewAndHasAGap_movesNoKeyInEitherDirection() {
        join(a, "a", "b", "10.1.0.1:2379");
        protect(a);
        b.done("put", "config/other", "planted");
        join(b, "b", "a", "10.0.0.1:2379");

        SOON.untilAsserted(
                () -> assertThat(asRoot(a, "site status").out()).contains("the link to site b does not start"));
        SOON.untilAsserted(
                () -> assertThat(b.kv("site", "status").out()).contains("the link to site a does not start"));
        assertThat(b.done("get", "config/password")).isEmpty();
        assertThat(asRoot(a, "get config/other").out()).isEmpty();
    }

    @Test
    void link_thatExists_keepsRunningAndIsAProblem() throws IOException {
        assertThat(asRoot(a, SHARE).exitCode()).isZero();
        SOON.until(() -> b.done("get", "config/password").contains("secret"));

        protect(a);

        SOON.untilAsserted(() -> assertThat(asRoot(a, "site status").out()).contains("problem: " + GAP));
        assertThat(a.get("http://127.0.0.1:2379/metrics")).contains("lockstep_site_less_protected 1.0");
        asRoot(a, "put config/password changed");
        SOON.until(() -> b.done("get", "config/password").contains("changed"));
        assertThat(asRoot(a, "auth disable").exitCode()).isZero();
    }

    private static void join(Machine site, String name, String peer, String address) {
        ChangeShareRequest request = ChangeShareRequest.newBuilder()
                .setPrefix(ByteString.copyFromUtf8("config/"))
                .setJoin(Join.newBuilder()
                        .setSite(name)
                        .addPeers(Peer.newBuilder().setSite(peer).addEndpoints(site.reachable(address))))
                .build();
        SOON.ignoreExceptions()
                .until(() -> SharesGrpc.newBlockingStub(site.node().channel())
                        .change(request)
                        .hasHeader());
    }

    private static void protect(Machine site) {
        site.done("user", "add", "root:pw");
        site.done("auth", "enable");
    }

    private static KvRun.Result asRoot(Machine site, String command) {
        return site.kv((command + " --user root:pw").split(" ", -1));
    }
}
