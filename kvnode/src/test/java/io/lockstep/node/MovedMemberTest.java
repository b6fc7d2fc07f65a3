package io.lockstep.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.common.base.Joiner;
import com.google.protobuf.ByteString;
import io.lockstep.api.Member;
import io.lockstep.api.MemberAddRequest;
import io.lockstep.api.MemberUpdateRequest;
import io.lockstep.api.RangeRequest;
import io.lockstep.fixtures.TestCa;
import io.lockstep.node.boot.ports.TestPortAllocator;
import io.lockstep.node.config.NodeConfig;
import io.lockstep.node.config.NodeFlags;
import io.lockstep.node.datadir.directory.OfflineMemberState;
import io.lockstep.node.error.KvError;
import io.lockstep.node.raft.PeerAddress;
import io.lockstep.node.raft.transport.JoinClient;
import io.lockstep.proto.log.MemberRecord;
import io.lockstep.proto.peer.JoinRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** Members that change their peer URLs, or have several. They get their settings as flags. */
@Tag("full")
final class MovedMemberTest {
    private static final List<String> NAMES = List.of("a", "b", "c");

    @TempDir
    Path folder;

    private final Map<String, String> urls = new TreeMap<>();
    private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();
    private final List<String> flagsOfAll = new ArrayList<>();
    private NamedNodes nodes;
    private String initialCluster;
    private TestCa ca;

    @BeforeEach
    void prepare() throws Exception {
        nodes = new NamedNodes(folder);
        ca = new TestCa("peers");
        ca.writeTo(folder.resolve("ca.crt"));
        ca.issue("member", "127.0.0.1").writeTo(folder.resolve("member.crt"), folder.resolve("member.key"));
    }

    @AfterEach
    void stop() {
        nodes.close();
    }

    private static String newUrl(String scheme) {
        return scheme + "://127.0.0.1:" + TestPortAllocator.take();
    }

    private NodeConfig settings(String name, String... more) {
        String url = urls.get(name);
        List<String> words = new ArrayList<>(List.of(
                "--name=" + name,
                "--data-dir=" + nodes.directory(name),
                "--listen-client-urls=http://127.0.0.1:0",
                "--listen-peer-urls=" + url,
                "--initial-advertise-peer-urls=" + url,
                "--initial-cluster=" + initialCluster,
                "--heartbeat-interval=50",
                "--election-timeout=500"));
        if (url.startsWith("https")) {
            words.addAll(List.of(
                    "--peer-cert-file=" + folder.resolve("member.crt"),
                    "--peer-key-file=" + folder.resolve("member.key"),
                    "--peer-trusted-ca-file=" + folder.resolve("ca.crt")));
        }
        words.addAll(flagsOfAll);
        words.addAll(List.of(more));
        NodeFlags flags = new NodeFlags();
        new CommandLine(flags).setOverwrittenOptionsAllowed(true).parseArgs(words.toArray(String[]::new));
        return flags.toConfig();
    }

    private void bootstrap(String scheme) {
        NAMES.forEach(name -> urls.put(name, newUrl(scheme)));
        initialCluster = Joiner.on(',').withKeyValueSeparator('=').join(urls);
        NAMES.forEach(name -> nodes.start(settings(name)));
        nodes.awaitMembers("a", "a", "b", "c");
    }

    private Member listed(String asked, String name) {
        return nodes.members(asked).stream()
                .filter(member -> member.getName().equals(name))
                .findAny()
                .orElseThrow();
    }

    /** Sends the update to the member itself, as Talos does. */
    private void update(String name, String... peerUrls) {
        MemberUpdateRequest request = MemberUpdateRequest.newBuilder()
                .setID(listed(name, name).getID())
                .addAllPeerURLs(List.of(peerUrls))
                .build();
        NamedNodes.served(() -> nodes.cluster(name).memberUpdate(request));
    }

    private void restartAt(String name, String url) {
        nodes.node(name).close();
        urls.put(name, url);
        nodes.start(settings(name));
    }

    private void write(String name) {
        String key = "key" + acknowledged.size() + name;
        nodes.put(name, key);
        acknowledged.add(key);
    }

    /** Runs the steps while a client writes to all members in turn. */
    private void underLoad(Runnable steps) throws InterruptedException {
        Thread writer = new Thread(() -> {
            for (int number = 0; !Thread.currentThread().isInterrupted(); number++) {
                try {
                    nodes.kv(NAMES.get(number % 3))
                            .withDeadlineAfter(1, TimeUnit.SECONDS)
                            .put(NamedNodes.put("load" + number));
                    acknowledged.add("load" + number);
                } catch (RuntimeException memberIsAway) {
                    LockSupport.parkNanos(5_000_000);
                }
            }
        });
        writer.start();
        try {
            steps.run();
        } finally {
            writer.interrupt();
            writer.join();
        }
    }

    private void requireAllServe() {
        NAMES.forEach(this::write);
        for (String name : NAMES) {
            assertThat(nodes.keys(name)).containsAll(acknowledged);
            assertThat(listed("a", name).getPeerURLsList()).containsExactly(urls.get(name));
        }
        assertThat(nodes.fatals).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"http, true", "http, false", "https, true", "https, false"})
    void allMembers_moveOneAfterTheOtherUnderLoad_loseNoWrite(String scheme, boolean updatesFirst)
            throws InterruptedException {
        bootstrap(scheme);

        underLoad(() -> NAMES.forEach(name -> {
            String url = newUrl(scheme);
            if (updatesFirst) {
                update(name, url);
                write(name);
            }
            restartAt(name, url);
            if (!updatesFirst) {
                update(name, url);
            }
            write(name);
        }));

        requireAllServe();
        nodes.crash("a", "b", "c");
        NAMES.forEach(name -> nodes.start(settings(name)));
        requireAllServe();
    }

    @ParameterizedTest
    @ValueSource(strings = {"http", "https"})
    void allMembers_areUpdatedToWrongPortsAndRestart_serveAndCanBeCorrected(String scheme) {
        bootstrap(scheme);
        NAMES.forEach(name -> update(name, newUrl(scheme)));
        NAMES.forEach(this::write);

        NAMES.forEach(name -> nodes.node(name).close());
        NAMES.forEach(name -> nodes.start(settings(name)));

        NAMES.forEach(this::write);
        NAMES.forEach(name -> update(name, urls.get(name)));
        requireAllServe();
    }

    @Test
    void newMember_atTheOldAddressOfAMovedOne_joinsAndBothServe() {
        bootstrap("http");
        String old = urls.get("c");
        restartAt("c", newUrl("http"));
        update("c", urls.get("c"));
        write("c");

        NamedNodes.served(() -> nodes.cluster("a")
                .memberAdd(MemberAddRequest.newBuilder().addPeerURLs(old).build()));
        urls.put("d", old);
        nodes.start(settings(
                "d", "--initial-cluster=a=" + urls.get("a") + ",d=" + old, "--initial-cluster-state=existing"));

        write("d");
        requireAllServe();
        restartAt("d", old);
        write("d");
    }

    @Test
    void stranger_withTheOldSettingsOfAMovedMember_isNotLetIn() {
        bootstrap("http");
        String old = urls.get("c");
        String moved = newUrl("http");
        update("c", moved);
        nodes.node("c").close();

        urls.put("c", old);
        nodes.start(settings("c", "--data-dir=" + folder.resolve("stranger")));

        assertThat(nodes.awaitFatal()).contains("empty data directory");
        restartAt("c", moved);
        requireAllServe();
    }

    @Test
    void copyOfAStoppedMember_atAnotherAddress_servesNoKeys_andTheOriginalReturns() throws IOException {
        bootstrap("http");
        write("c");
        nodes.node("c").close();
        nodes.copy("c", "copy");
        String own = urls.put("c", newUrl("http"));
        nodes.start(settings("c", "--data-dir=" + nodes.directory("copy")));

        assertThat(listed("c", "c").getPeerURLsList()).containsExactly(own);
        write("a");
        String advice =
                "kv member update " + Long.toHexString(nodes.node("c").memberId()) + " --peer-urls " + urls.get("c");
        MemberUpdateRequest ofAnother = MemberUpdateRequest.newBuilder()
                .setID(nodes.node("a").memberId())
                .addPeerURLs(newUrl("http"))
                .build();
        await().during(Duration.ofSeconds(1)).atMost(NamedNodes.TIMEOUT).untilAsserted(() -> {
            assertThatThrownBy(() -> nodes.kv("c").put(NamedNodes.put("copy"))).hasMessageContaining(advice);
            assertThatThrownBy(() -> nodes.kv("c").range(stale("key0c"))).hasMessageContaining(advice);
            assertThatThrownBy(() -> nodes.cluster("c").memberUpdate(ofAnother)).hasMessageContaining(advice);
        });

        restartAt("c", own);
        requireAllServe();
        assertThat(nodes.keys("a")).doesNotContain("copy");
    }

    @Test
    void members_reachedAtAddressesThatTheyDoNotAdvertise_serve_andOneMovesWhileItIsDown() {
        bootstrap("http");
        nodes.crash("a", "b", "c");

        nodes.start(settings("a", "--initial-advertise-peer-urls=" + newUrl("http")));
        nodes.start(settings("b", "--initial-advertise-peer-urls=http://0.0.0.0:2380"));
        urls.put("c", newUrl("http"));
        MemberUpdateRequest move = MemberUpdateRequest.newBuilder()
                .setID(listed("a", "c").getID())
                .addPeerURLs(urls.get("c"))
                .build();
        NamedNodes.served(() -> nodes.cluster("a").memberUpdate(move));
        write("b");
        nodes.crash("b");
        nodes.start(settings("c"));

        write("c");
    }

    private static RangeRequest stale(String key) {
        return RangeRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(key))
                .setSerializable(true)
                .build();
    }

    @Test
    void copyOfAMember_atItsAddressWithoutItsCertificate_getsNothing() throws Exception {
        bootstrap("https");
        nodes.node("c").close();
        nodes.copy("c", "thief");
        new TestCa("other")
                .issue("member", "127.0.0.1")
                .writeTo(folder.resolve("thief.crt"), folder.resolve("thief.key"));
        nodes.start(settings(
                "c",
                "--data-dir=" + nodes.directory("thief"),
                "--peer-cert-file=" + folder.resolve("thief.crt"),
                "--peer-key-file=" + folder.resolve("thief.key")));

        nodes.put("a", "secret");

        await().during(Duration.ofSeconds(2))
                .until(() -> NamedNodes.served(() -> nodes.kv("c").range(stale("secret")))
                                .getCount()
                        == 0);
        restartAt("c", urls.get("c"));
        requireAllServe();
    }

    @Test
    void peerUrls_changeToHttpsInOneRound_everyMemberServesAfterEachStep() throws Exception {
        bootstrap("http");

        underLoad(() -> NAMES.forEach(name -> {
            String url = urls.get(name).replace("http:", "https:");
            update(name, url);
            restartAt(name, url);
            NAMES.forEach(this::write);
            assertThat(probeWithoutTls(name))
                    .as("a request to join without TLS")
                    .isFalse();
        }));

        requireAllServe();
        requireNobodyAwaitsTls("a");
    }

    @Test
    void changeToHttps_takenBack_leavesNoExceptionFromTls() throws IOException {
        bootstrap("http");

        update("c", urls.get("c").replace("http:", "https:"));
        update("c", urls.get("c"));

        requireNobodyAwaitsTls("c");
    }

    @Test
    void member_restartsWithTlsOnAnotherPortBeforeItsUpdate_servesOnlyAfterTheUpdate() {
        bootstrap("http");
        String first = urls.get("a").replace("http:", "https:");
        update("a", first);
        restartAt("a", first);
        write("a");

        restartAt("b", newUrl("https"));

        assertThatThrownBy(() -> nodes.kv("b").put(NamedNodes.put("refused")))
                .hasMessageContaining(KvError.ADDRESS_UNLISTED.text());
        update("b", urls.get("b"));
        write("b");
    }

    @Test
    void movedMember_losesItsDisk_isReplacedWithItsOldInitialCluster() throws IOException {
        flagsOfAll.add("--replace-lost-members");
        bootstrap("http");
        String moved = newUrl("http");
        update("c", moved);
        restartAt("c", moved);
        write("c");
        nodes.wipe("c");

        nodes.start(settings("c"));

        nodes.awaitMembers("a", "a", "b", "c");
        requireAllServe();
    }

    @Test
    void member_atTheFirstAddressOfAnother_losesItsDisk_isReplaced() throws IOException {
        flagsOfAll.add("--replace-lost-members");
        bootstrap("http");
        String left = urls.get("b");
        move("b", newUrl("http"));
        move("c", left);
        nodes.wipe("c");

        nodes.start(settings("c"));

        nodes.awaitMembers("a", "a", "b", "c");
        requireAllServe();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void member_killedJustAfterJoining_startsAtAnAddressThatAnotherHasLeft(boolean joinsThere) {
        bootstrap("http");
        String left = urls.get("c");
        if (joinsThere) {
            move("c", newUrl("http"));
        }
        urls.put("d", joinsThere ? left : newUrl("http"));
        long id = NamedNodes.served(() -> nodes.cluster("a")
                        .memberAdd(MemberAddRequest.newBuilder()
                                .addPeerURLs(urls.get("d"))
                                .setIsLearner(true)
                                .build()))
                .getMember()
                .getID();
        nodes.start(settings(
                "d",
                "--initial-cluster=a=" + urls.get("a") + ",d=" + urls.get("d"),
                "--initial-cluster-state=existing"));
        nodes.awaitMembers("a", "a", "b", "c", "d");
        nodes.crash("d");
        if (!joinsThere) {
            move("c", newUrl("http"));
            NamedNodes.served(() -> nodes.cluster("a")
                    .memberUpdate(MemberUpdateRequest.newBuilder()
                            .setID(id)
                            .addPeerURLs(left)
                            .build()));
        }

        urls.put("d", left);
        nodes.start(settings("d"));

        nodes.put("a", "later");
        nodes.awaitStale("d", "later");
        requireAllServe();
    }

    @Test
    void member_killedJustAfterTheBootstrap_refusesTheSettingsOfAnother() {
        bootstrap("http");
        nodes.crash("b", "c");

        assertThatThrownBy(() -> nodes.start(settings("b", "--data-dir=" + nodes.directory("c"))))
                .hasMessageContaining("is another member's address");
    }

    private void move(String name, String url) {
        update(name, url);
        restartAt(name, url);
        write(name);
    }

    private void requireNobodyAwaitsTls(String name) throws IOException {
        nodes.node(name).close();
        try (OfflineMemberState state = OfflineMemberState.read(nodes.directory(name), folder)) {
            assertThat(state.members()).noneMatch(MemberRecord::getAwaitsTls);
        }
    }

    private boolean probeWithoutTls(String name) {
        PeerAddress address = PeerAddress.parse(urls.get(name).replace("https://", ""), 0);
        return JoinClient.ask(
                        address, null, JoinRequest.newBuilder().setProbe(true).build(), Duration.ofSeconds(2))
                .hasStanding();
    }

    @Test
    void members_withSeveralUrlsOfWhichTheMainOneIsDead_bootstrapAndListThemAll() {
        Map<String, List<String>> all = new TreeMap<>();
        for (String name : NAMES) {
            all.put(name, Stream.of(newUrl("http"), newUrl("http")).sorted().toList());
            urls.put(name, all.get(name).get(1));
        }
        initialCluster = NAMES.stream()
                .flatMap(name -> all.get(name).stream().map(url -> name + "=" + url))
                .collect(Collectors.joining(","));

        NAMES.forEach(name -> nodes.start(settings(
                name,
                "--initial-advertise-peer-urls=" + urls.get(name) + ","
                        + all.get(name).get(0))));

        NAMES.forEach(this::write);
        await().atMost(NamedNodes.TIMEOUT)
                .untilAsserted(() -> assertThat(nodes.members("a"))
                        .allSatisfy(
                                member -> assertThat(member.getPeerURLsList()).isEqualTo(all.get(member.getName()))));
    }

    @Test
    void clusterOfOne_restartsWithItsSettingsFromBeforeAnUpdate_keepsTheUpdate() {
        urls.put("a", newUrl("http"));
        initialCluster = "a=" + urls.get("a");
        nodes.start(settings("a"));
        nodes.awaitMembers("a", "a");
        String updated = newUrl("http");
        update("a", updated);

        restartAt("a", urls.get("a"));
        write("a");
        assertThat(listed("a", "a").getPeerURLsList()).containsExactly(updated);

        restartAt("a", newUrl("http"));
        write("a");
        assertThat(listed("a", "a").getPeerURLsList()).containsExactly(urls.get("a"));
    }
}
