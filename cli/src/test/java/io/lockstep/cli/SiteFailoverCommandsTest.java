package io.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.lockstep.api.AlarmRequest;
import io.lockstep.api.AlarmType;
import io.lockstep.api.MaintenanceGrpc;
import io.lockstep.cli.ManualExampleMachines.Machine;
import io.lockstep.client.Endpoint;
import io.lockstep.proto.site.SiteRecord;
import io.lockstep.proto.site.SiteStatusRequest;
import io.lockstep.proto.site.SiteStatusResponse;
import io.lockstep.proto.site.SitesGrpc;
import io.lockstep.proto.site.YieldSiteRequest;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What operators do to sites, by the command line. Where a message advises a command, the test runs it as printed. */
@Tag("full")
@Timeout(300)
final class SiteFailoverCommandsTest {
    private static final String A = "10.0.0.1:2379";
    private static final String B = "10.1.0.1:2379";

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

    private Machine site(String network, String... settings) throws IOException {
        return machines.cluster(network, 1, settings).get(0);
    }

    /** Starts a standby of the first site, and waits until that site knows it. */
    private Machine standby(String network, Machine source, String... settings) throws IOException {
        Machine standby = site(network, settings);
        standby.done("site", "follow", A);
        awaitText(source, standby.reachable(network + ".1:2379") + " follows", "site", "status");
        standby.done("get", "any");
        return standby;
    }

    /** Repeats a command until it prints the text, and returns all that it printed. */
    private static String awaitText(Machine machine, String text, String... words) {
        return await().atMost(ManualExampleMachines.TIMEOUT)
                .pollInSameThread()
                .until(() -> printed(machine.kv(words)), printed -> printed.contains(text));
    }

    private static String printed(KvRun.Result result) {
        return result.out() + result.err();
    }

    /** Runs the command that the text advises and that starts with these words. */
    private static String obey(Machine machine, String text, String words) {
        Matcher command = Pattern.compile("\"kv (" + words + "[^\"]*)\"").matcher(text);
        assertThat(command.find()).as(text).isTrue();
        KvRun.Result result = machine.kvAsTyped(command.group(1).split(" "));
        assertThat(result.exitCode()).as(printed(result)).isZero();
        return printed(result);
    }

    private static String keys(Machine machine) {
        return machine.done("get", "", "--prefix", "--keys-only", "--consistency", "stale")
                .replaceAll("\\s+", " ")
                .strip();
    }

    private static int code(Machine machine, String path) throws IOException {
        HttpURLConnection page = (HttpURLConnection) URI.create(machine.reachable("http://127.0.0.1:2379" + path))
                .toURL()
                .openConnection();
        try {
            return page.getResponseCode();
        } finally {
            page.disconnect();
        }
    }

    private static long put(Machine machine, String key) {
        Matcher revision = Pattern.compile("\"revision\":(\\d+)").matcher(machine.done("put", key, "v", "-w", "json"));
        assertThat(revision.find()).isTrue();
        return Long.parseLong(revision.group(1));
    }

    private static void wipe(Machine machine) throws IOException {
        machine.powerOff();
        Files.move(machine.file("/var/lib/lockstep"), machine.file("/var/lib/wiped"));
    }

    private static void enableAuth(Machine machine) {
        machine.done("user", "add", "root:secret");
        machine.done("auth", "enable");
    }

    private String[] asRoot() throws IOException {
        return new String[] {
            "site-user: root", "site-password-file: " + Files.writeString(temp.resolve("password"), "secret")
        };
    }

    @Test
    void source_wipedAndGrownAgain_isRefusedAndItsStandbyTakesOver() throws IOException {
        Machine a = site("10.0.0");
        put(a, "old");
        Machine b = standby("10.1.0", a);
        b.stop();
        wipe(a);
        a.start();
        Stream.of("new1", "new2", "new3").forEach(key -> put(a, key));
        b.start();

        String status = awaitText(b, "to keep this site's data", "site", "status");

        assertThat(status).contains("the source is another store");
        assertThat(keys(b)).isEqualTo("old");
        assertThat(b.kv("get", "old", "--command-timeout", "1s").exitCode()).isOne();
        assertThat(b.kv("site", "verify").err()).contains("no history in common");
        await().atMost(ManualExampleMachines.TIMEOUT).until(() -> code(b, "/health") == 503);
        assertThat(code(b, "/readyz")).isEqualTo(200);
        obey(b, status, "site promote");
        awaitText(a, "has taken over", "put", "late", "v");
    }

    /** The copy has the same timelines, so only its revision and its content tell. */
    @Test
    void source_rolledBackWithItsDisk_staysRefusedAfterItHasGrown() throws IOException {
        Machine a = site("10.0.0");
        Machine b = standby("10.1.0", a);
        a.stop();
        try (Stream<Path> files = Files.walk(a.file("/var/lib/lockstep"))) {
            for (Path file : files.toList()) {
                Files.copy(file, Path.of(file.toString().replace("/var/lib/lockstep", "/var/lib/image")));
            }
        }
        a.start();
        put(a, "lost");
        awaitText(b, "lost", "get", "lost");
        b.stop();
        wipe(a);
        Files.move(a.file("/var/lib/image"), a.file("/var/lib/lockstep"));
        a.start();
        Stream.of("new1", "new2").forEach(key -> put(a, key));
        b.start();

        awaitText(b, "the source lacks this site's changes after revision", "site", "status");
        a.done("compact", Long.toString(put(a, "new3")));
        b.stop();
        b.start();

        String status = awaitText(b, "if the source is right, run", "site", "status");
        assertThat(keys(b)).isEqualTo("lost");
        String saved = obey(b, status, "site follow");
        assertThat(Files.readString(savedFile(saved))).contains("\"key\":\"lost\"");
        awaitText(b, "new3", "get", "new3");
    }

    private static Path savedFile(String printed) {
        return Path.of(printed.replaceFirst("(?s).* saved in (\\S+\\.jsonl).*", "$1"));
    }

    private static void alarm(Machine machine, AlarmRequest.AlarmAction action) {
        MaintenanceGrpc.newBlockingStub(machine.node().channel())
                .alarm(AlarmRequest.newBuilder()
                        .setAction(action)
                        .setAlarm(AlarmType.NOSPACE)
                        .setMemberID(machine.node().memberId())
                        .build());
    }

    @Test
    void switch_toAStandbyThatIsStalled_isRefusedAndWritesContinue() throws IOException {
        Machine a = site("10.0.0");
        Machine b = standby("10.1.0", a);
        alarm(b, AlarmRequest.AlarmAction.ACTIVATE);
        put(a, "unsent");
        awaitText(b, "problem", "site", "status");

        KvRun.Result refused = b.kv("site", "switch");

        assertThat(refused.err()).contains("could not take over", "database space exceeded");
        assertThat(a.kv("put", "next", "v").exitCode()).isZero();
    }

    /** The second site can't read from the first one, but has not noticed yet when that one yields. */
    private static void stickSwitch(Machine a, Machine b) throws IOException {
        SiteStatusResponse standby =
                SitesGrpc.newBlockingStub(b.node().channel()).status(SiteStatusRequest.getDefaultInstance());
        b.stop();
        put(a, "unsent");
        // This server stands in for the standby as it was a moment ago.
        Server before = NettyServerBuilder.forAddress(new InetSocketAddress(
                        InetAddress.getLoopbackAddress(),
                        Endpoint.parse(b.reachable(B)).port()))
                .addService(new SitesGrpc.SitesImplBase() {
                    @Override
                    public void status(SiteStatusRequest request, StreamObserver<SiteStatusResponse> response) {
                        response.onNext(standby);
                        response.onCompleted();
                    }
                })
                .build()
                .start();
        try {
            SitesGrpc.newBlockingStub(a.node().channel())
                    .yield(YieldSiteRequest.newBuilder()
                            .setTo(record(a).getStandbys(0))
                            .build());
        } finally {
            before.shutdownNow();
            await().until(before::isTerminated);
        }
    }

    @Test
    void switch_thatIsStuck_isTakenBackAsStatusAdvises() throws IOException {
        Machine a = site("10.0.0");
        Machine b = standby("10.1.0", a);
        a.done("lease", "grant", "1000");
        stickSwitch(a, b);
        a.stop();
        b.start();
        b.done("member", "list");
        alarm(b, AlarmRequest.AlarmAction.ACTIVATE);
        a.start();

        String done = obey(a, awaitText(a, "to abort the switch", "site", "status"), "site switch --abort");

        assertThat(done).contains("leads again");
        put(a, "next");
        assertThat(a.done("lease", "list")).contains("found 1 leases");
        b.done("alarm", "disarm");
        awaitText(b, "next", "get", "next");
    }

    @Test
    void yieldedSite_lostBeforeItsLastWriteArrived_keepsAndListsIt() throws IOException {
        Machine a = site("10.0.0");
        put(a, "k");
        Machine b = standby("10.1.0", a);
        stickSwitch(a, b);
        a.powerOff();
        b.start();
        b.done("site", "promote");
        put(b, "new");

        a.start();

        String status = awaitText(a, "lists the changes", "site", "status");
        assertThat(keys(a)).isEqualTo("k unsent");
        assertThat(obey(a, status, "site lost")).contains("\"key\":\"unsent\"");
        obey(a, obey(a, status, "site follow"), "site replay");
        awaitText(a, "unsent", "get", "unsent");
        assertThat(keys(a)).isEqualTo("k new unsent");
    }

    @Test
    void standby_restoredFromASiteThatHadSwitched_stopsItsSourceWhenPromoted() throws IOException {
        Machine first = site("10.0.0");
        put(first, "k");
        Machine b = standby("10.1.0", first);
        b.done("site", "switch");
        first.powerOff();
        Machine c = site("10.2.0");
        wipe(c);
        String backup = c.file("/var/backups/b.db").toString();
        b.done("snapshot", "save", backup);
        String settings = c.file("/etc/lockstep/lockstep.yaml").toString();
        c.done("snapshot", "restore", backup, "--config-file", settings, "--follow", B);
        c.start();
        put(b, "later");
        awaitText(c, "later", "get", "later");
        b.powerOff();

        c.done("site", "promote");
        b.start();

        awaitText(b, "has taken over", "put", "late", "v");
    }

    @Test
    void oldPrimary_thatCanNotAskItsStandby_isStoppedByIt() throws IOException {
        Machine a = site("10.0.0");
        put(a, "k");
        Machine b = standby("10.1.0", a, asRoot());
        enableAuth(b);
        enableAuth(a);
        a.powerOff();

        b.done("site", "promote", "--user", "root:secret");
        a.start();

        awaitText(a, "has taken over", "put", "late", "v", "--user", "root:secret");
    }

    @Test
    void twoSites_thatCanNotStopEachOther_areReported() throws IOException {
        Machine a = site("10.0.0");
        put(a, "k");
        Machine b = standby("10.1.0", a, "site-user: reader", asRoot()[1]);
        a.done("user", "add", "reader:secret");
        enableAuth(a);
        enableAuth(b);

        b.done("site", "promote", "--force", "--user", "root:secret");

        awaitText(b, "accepts writes as well", "site", "status", "--user", "root:secret");
        assertThat(b.kv("site", "status", "--user", "root:secret").exitCode()).isOne();
        assertThat(b.get("http://127.0.0.1:2379/metrics")).contains("lockstep_site_two_leaders 1");
    }

    @Test
    void twoStandbys_promotedOneAfterTheOther_shareNoRevisionAndOnlyOneKeepsLeading() throws IOException {
        Machine a = site("10.0.0");
        put(a, "k");
        Machine b = standby("10.1.0", a);
        Machine c = standby("10.2.0", a);
        await().atMost(ManualExampleMachines.TIMEOUT).until(() -> record(c).getOthersCount() == 1);
        c.stop();
        a.powerOff();
        b.done("site", "promote");
        long first = put(b, "only-b");
        b.powerOff();
        c.start();

        c.done("site", "promote");

        assertThat(put(c, "only-c")).isGreaterThan(first).isLessThan(100_000_000_000_000L);
        b.start();
        String status = awaitText(b, "lists the changes", "site", "status");
        assertThat(obey(b, status, "site lost")).contains("\"key\":\"only-b\"");
    }

    @Test
    void furtherStandby_whoseSourceIsLost_followsThePromotedSite() throws IOException {
        Machine a = site("10.0.0", "site-lease: 3s");
        put(a, "k");
        Machine b = standby("10.1.0", a);
        Machine c = standby("10.2.0", a);
        await().atMost(ManualExampleMachines.TIMEOUT)
                .until(() -> record(c).getOthersCount() + record(b).getOthersCount() == 2);
        c.stop();
        a.powerOff();

        assertThat(b.kv("site", "promote").err()).contains("may have been promoted");
        c.start();
        b.done("site", "promote");

        put(b, "new");
        awaitText(c, "new", "get", "new");
    }

    private static SiteRecord record(Machine machine) {
        return SitesGrpc.newBlockingStub(machine.node().channel())
                .status(SiteStatusRequest.getDefaultInstance())
                .getRecord();
    }

    @Test
    void supersededSite_isNotHealthyAndSaysWhatToDo() throws IOException {
        Machine a = site("10.0.0");
        put(a, "k");
        Machine b = standby("10.1.0", a);
        assertThat(List.of(code(a, "/site/leader"), code(a, "/site/standby"))).containsExactly(200, 503);
        assertThat(List.of(code(b, "/site/leader"), code(b, "/site/standby"))).containsExactly(503, 200);
        a.powerOff();
        b.done("site", "promote");

        a.start();

        assertThat(a.kv("get", "k").err()).as("the first read").contains("has taken over");
        for (String page : List.of("/readyz", "/health", "/site/leader", "/site/standby")) {
            assertThat(code(a, page)).as(page).isEqualTo(503);
        }
        assertThat(List.of(code(a, "/livez"), code(b, "/site/leader"))).containsOnly(200);
        assertThat(a.get("http://127.0.0.1:2379/metrics"))
                .contains("lockstep_site_leads 0", "lockstep_site_superseded 1");
        assertThat(a.kv("site", "switch").err()).contains("is not a standby").doesNotContain("read the key");
    }

    @Test
    void standby_thatHasReceivedNothing_isNotReadyAndNeedsForce() throws IOException {
        Machine a = site("10.0.0");
        put(a, "k");
        Machine b = site("10.1.0");
        assertThat(b.kv("site", "promote").err()).contains("is not a standby");
        alarm(b, AlarmRequest.AlarmAction.ACTIVATE);
        b.done("site", "follow", A);
        awaitText(b, "1 behind", "site", "status");

        assertThat(code(b, "/readyz")).isEqualTo(503);
        a.powerOff();
        assertThat(b.kv("site", "promote").err()).contains("has received nothing");
        obey(b, awaitText(b, "if it is lost", "site", "status"), "site promote --force");
    }

    @Test
    void detach_forADrill_leavesProductionAloneAndCanBeUndone() throws IOException {
        Machine a = site("10.0.0");
        put(a, "k");
        Machine b = standby("10.1.0", a);

        assertThat(b.done("site", "detach")).contains("is independent");

        put(b, "drill");
        awaitText(a, "no site follows it", "site", "status");
        put(a, "production1");
        put(a, "production2");
        assertThat(b.kv("site", "follow", A).err()).contains("keys of its own");
        String saved = b.done("site", "follow", A, "--force");
        assertThat(Files.readAllLines(savedFile(saved)))
                .singleElement()
                .asString()
                .contains("\"key\":\"drill\"");
        awaitText(b, "production2", "get", "production2");
        assertThat(keys(b)).isEqualTo("k production1 production2");
    }

    @Test
    void users_ofASourceWithAuth_replaceThoseOfTheStandbyOnlyAsAdvised() throws IOException {
        Machine a = site("10.0.0", asRoot());
        Machine b = standby("10.1.0", a, asRoot());
        b.done("user", "add", "own:his");
        enableAuth(a);
        String status = awaitText(b, "auth is enabled at the source but not at this site", "site", "status");
        assertThat(b.kv("site", "switch", "--other-user", "root:secret", "--wait", "2s")
                        .err())
                .contains("auth is enabled at");

        obey(b, status, "site follow");

        awaitText(b, "user name is empty", "get", "k");
        String[] wrong = {"site", "status", "--user", "root:secret", "--other-user", "root:wrong"};
        assertThat(awaitText(a, "rejects your credentials (etcdserver: authentication failed", wrong))
                .doesNotContain("does not answer", "no site follows it");
        a.done("user", "add", "ann:hers", "--user", "root:secret");
        assertThat(b.kv("user", "add", "bob:his", "--user", "root:secret").err())
                .contains("change them there");
        b.done("site", "switch", "--user", "root:secret");
        assertThat(b.done("user", "list", "--user", "root:secret")).isEqualTo("ann\nroot\n");
        b.done("user", "add", "bob:his", "--user", "root:secret");
        awaitText(a, "bob", "user", "list", "--user", "root:secret");
    }

    @Test
    void siteLease_standbyIsGone_stopsTheLeadingSiteUntilItIsForgotten() throws IOException {
        Machine a = site("10.0.0", "site-lease: 3s");
        put(a, "k");
        Machine b = standby("10.1.0", a);

        b.powerOff();

        awaitText(a, "may have been replaced", "put", "late", "v", "--command-timeout", "1s");
        assertThat(a.kv("get", "k", "--command-timeout", "1s").err()).contains("may have been replaced");
        assertThat(List.of(code(a, "/site/leader"), code(a, "/readyz"), code(a, "/health")))
                .containsOnly(503);
        obey(a, awaitText(a, "accepts no writes", "site", "status"), "site forget");
        put(a, "again");
    }

    @Test
    void siteLease_whileNobodyCanRenew_stopsTheTimersOfLeases() throws IOException {
        Machine a = site("10.0.0", "site-lease: 3s");
        put(a, "k");
        Machine b = standby("10.1.0", a);
        String lease = a.kv("lease", "grant", "900").out().split(" ", -1)[1];
        b.powerOff();
        awaitText(a, "may have been replaced", "put", "late", "v", "--command-timeout", "1s");

        await().atMost(ManualExampleMachines.TIMEOUT).until(() -> {
            String before = a.done("lease", "timetolive", lease);
            Thread.sleep(1_500);
            return before.contains("remaining(8") && before.equals(a.done("lease", "timetolive", lease));
        });
    }

    /** The first site can't be told to stop here, so only the lease keeps it from accepting writes. */
    @Test
    void siteLease_standbyIsPromoted_neverLetsBothAcceptWrites() throws IOException {
        Machine a = site("10.0.0", "site-lease: 3s");
        put(a, "k");
        Machine b = standby("10.1.0", a, "site-user: reader", asRoot()[1]);
        a.done("user", "add", "reader:secret");
        enableAuth(a);
        a.done("put", "confirmed", "v", "--user", "root:secret");
        enableAuth(b);

        b.done("site", "promote", "--force", "--user", "root:secret");

        KvRun.Result late = a.kv("put", "late", "v", "--user", "root:secret", "--command-timeout", "1s");
        assertThat(late.err()).contains("may have been replaced");
        b.done("put", "new", "v", "--user", "root:secret");
    }
}
