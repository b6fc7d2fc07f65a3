package io.lockstep.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.lockstep.api.CompactionRequest;
import io.lockstep.api.LeaseLeasesRequest;
import io.lockstep.api.LeaseRevokeRequest;
import io.lockstep.api.LeaseStatus;
import io.lockstep.api.PutRequest;
import io.lockstep.api.RequestOp;
import io.lockstep.api.TxnRequest;
import io.lockstep.cli.ManualExampleMachines.Machine;
import io.lockstep.fixtures.EtcdBinary;
import io.lockstep.fixtures.EtcdBinary.Series;
import io.lockstep.node.datadir.backup.EtcdDataReader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What {@code kv snapshot save --format etcd} writes is restored by the real etcdutl, and the real etcd is compared with Lockstep. */
@Tag("full")
@Timeout(300)
final class ExportToEtcdTest {
    private static final List<Series> BOTH = List.of(Series.V3_5, Series.V3_7);

    @TempDir
    Path temp;

    private ManualExampleMachines machines;
    private int imports;

    @BeforeEach
    void open() {
        machines = new ManualExampleMachines(temp);
    }

    @AfterEach
    void close() {
        machines.close();
    }

    private Machine member(String network, String... settings) throws IOException {
        return machines.cluster(network, 1, settings).get(0);
    }

    private static String endpoint(Machine member) {
        return member.reachable("127.0.0.1:2379");
    }

    /** Writes etcd.db, and returns the notes and warnings. */
    private String export(Machine member, String... options) {
        KvRun.Result result = save(member, "etcd.db", options);
        assertThat(result.exitCode()).as(result.err()).isZero();
        return result.err();
    }

    private KvRun.Result save(Machine member, String name, String... options) {
        List<String> words = new ArrayList<>(List.of(
                "snapshot", "save", name.equals("-") ? name : temp.resolve(name).toString()));
        words.addAll(List.of("--format", "etcd"));
        words.addAll(List.of(options));
        return member.kv("", words);
    }

    private Path exported() {
        return temp.resolve("etcd.db");
    }

    /** Starts a new Lockstep from a file. */
    private Machine restored(Path file, String network, String... options) throws IOException {
        Machine member = machines.installed(network, 1).get(0);
        List<String> words = new ArrayList<>(
                List.of("snapshot", "restore", file.toString(), "--config-file", member.settingsFile()));
        words.addAll(List.of(options));
        KvRun.Result result = member.kv("", words);
        assertThat(result.exitCode()).as(result.err()).isZero();
        member.start();
        await().atMost(ManualExampleMachines.TIMEOUT).until(() -> member.node().leaderId() != 0);
        return member;
    }

    /** Exports a member. Both etcds, and a Lockstep that imports the file again, must then answer as the member does. */
    private void assertExportAnswersAlike(Machine member, Function<StoreObserver, List<String>> questions)
            throws Exception {
        export(member);
        List<String> responses;
        try (StoreObserver store = new StoreObserver(endpoint(member))) {
            responses = questions.apply(store);
        }
        for (Series series : BOTH) {
            try (RealEtcd etcd = RealEtcd.restore(exported(), series);
                    StoreObserver store = new StoreObserver(etcd.endpoint())) {
                assertThat(questions.apply(store)).as("%s", series).isEqualTo(responses);
            }
        }
        try (StoreObserver store =
                new StoreObserver(endpoint(restored(exported(), "10.9." + imports++, "--bump-revision=0")))) {
            assertThat(questions.apply(store)).as("imported again").isEqualTo(responses);
        }
    }

    private static List<String> everything(StoreObserver store, long watchFrom) {
        long newest = store.revision();
        List<String> lines = store.reads(LongStream.rangeClosed(1, newest + 1).toArray());
        lines.addAll(store.events(watchFrom, newest));
        lines.addAll(store.leasesAndUsers());
        return lines;
    }

    private static void compact(StoreObserver store, long revision) {
        store.kv()
                .compact(CompactionRequest.newBuilder()
                        .setRevision(revision)
                        .setPhysical(true)
                        .build());
    }

    @ParameterizedTest
    @CsvSource({"1, 0", "2, 1", "3, 2"})
    void randomHistory_restoredByEtcd_readsAndContinuesAlike(long seed, int compactions) throws Exception {
        Machine member = member("10.0.0");
        long compact = 1;
        try (StoreObserver store = new StoreObserver(endpoint(member))) {
            RandomHistory history = new RandomHistory(store, seed);
            history.grant(-seed);
            for (int i = 0; i < compactions; i++) {
                history.write(40);
                history.transaction();
                compact = store.revision();
                history.write(10);
                compact(store, compact);
            }
            history.write(60);
            for (int i = 0; i < 2; i++) {
                store.kv()
                        .put(PutRequest.newBuilder()
                                .setKey(RandomHistory.key(1))
                                .setValue(history.bytes(1_400_000))
                                .build());
            }
            history.write(3);
        }
        long watchFrom = compact;
        assertExportAnswersAlike(member, store -> {
            List<String> lines = everything(store, watchFrom);
            long next = store.revision() + 1;
            store.leases()
                    .leaseRevoke(LeaseRevokeRequest.newBuilder()
                            .setID(grantedLease(store))
                            .build());
            new RandomHistory(store, -seed).write(20);
            lines.addAll(store.events(next, store.revision()));
            return lines;
        });
    }

    private static long grantedLease(StoreObserver store) {
        return store.leases().leaseLeases(LeaseLeasesRequest.getDefaultInstance()).getLeasesList().stream()
                .mapToLong(LeaseStatus::getID)
                .min()
                .orElseThrow();
    }

    @Test
    void users_restoredByEtcd_keepTheirPasswordsAndPermissions() throws Exception {
        Machine member = member("10.0.0");
        List<String> users;
        try (StoreObserver store = new StoreObserver(endpoint(member))) {
            new RandomHistory(store, 1).addUsers();
            users = store.logIn("root", "root").leasesAndUsers();
        }
        assertThat(save(member, "etcd.db", "--user", "ada:ada").err()).contains("permission denied");
        export(member, "--user", "root:root");
        for (Series series : BOTH) {
            try (RealEtcd etcd = RealEtcd.restore(exported(), series);
                    StoreObserver store = new StoreObserver(etcd.endpoint())) {
                assertThatThrownBy(store::revision).hasMessageContaining("user name is empty");
                assertThatThrownBy(() -> store.logIn("ada", "wrong")).hasMessageContaining("authentication failed");
                assertThat(store.logIn("root", "root").leasesAndUsers()).isEqualTo(users);
                store.logIn("ada", "ada")
                        .kv()
                        .put(PutRequest.newBuilder()
                                .setKey(RandomHistory.key(1))
                                .build());
                assertThatThrownBy(() -> store.kv()
                                .put(PutRequest.newBuilder()
                                        .setKey(RandomHistory.key(4))
                                        .build()))
                        .hasMessageContaining("permission denied");
            }
        }
    }

    @Test
    void emptyStore_restoredByEtcd_startsAtTheFirstRevision() throws Exception {
        assertExportAnswersAlike(member("10.0.0"), store -> {
            new RandomHistory(store, 1).write(0);
            return everything(store, 1);
        });
    }

    /** A branch has some 120 children, and each of these rows fills most of a leaf. */
    @Test
    void treeOfThreeLevels_compactedAndDefragmentedByEtcd_staysIntact() throws Exception {
        Machine member = member("10.0.0");
        List<String> keys;
        try (StoreObserver store = new StoreObserver(endpoint(member))) {
            RandomHistory history = new RandomHistory(store, 1);
            for (int round = 0; round < 6; round++) {
                TxnRequest.Builder txn = TxnRequest.newBuilder();
                for (int key = 0; key < 100; key++) {
                    txn.addSuccess(RequestOp.newBuilder()
                            .setRequestPut(PutRequest.newBuilder()
                                    .setKey(ByteString.copyFromUtf8("k" + key))
                                    .setValue(history.bytes(3700))));
                }
                store.kv().txn(txn.build());
            }
            keys = store.reads(0);
        }
        export(member);
        for (Series series : BOTH) {
            try (RealEtcd etcd = RealEtcd.restore(exported(), series);
                    StoreObserver store = new StoreObserver(etcd.endpoint())) {
                compact(store, store.revision());
                String copy = temp.resolve(series + ".db").toString();
                assertThat(etcd.etcdctl("", "snapshot", "save", copy).exitCode())
                        .isZero();
                RealEtcd.succeed(series, "etcdutl", "snapshot", "status", copy);
                assertThat(etcd.etcdctl("", "defrag").exitCode()).isZero();
                assertThat(store.reads(0)).isEqualTo(keys);
            }
        }
    }

    @Test
    void revisions_skippedByARestore_staySkipped() throws Exception {
        Machine first = member("10.0.0");
        first.done("put", "key/a", "old");
        first.done("snapshot", "save", "backup.db");
        Machine second = restored(first.file("/backup.db"), "10.1.0");
        second.done("del", "absent"); // an entry, so the jump is made
        long start;
        try (StoreObserver store = new StoreObserver(endpoint(second))) {
            start = store.revision();
        }
        export(second);

        // etcdutl counts from the last row, and not from the compact revision.
        for (Series series : BOTH) {
            try (RealEtcd etcd = RealEtcd.restore(exported(), series, "--bump-revision=1000", "--mark-compacted");
                    StoreObserver store = new StoreObserver(etcd.endpoint())) {
                assertThat(store.revision()).isEqualTo(start + 1_000);
            }
        }
        // etcd knows no gaps, so it must refuse the skipped revisions together with the older ones.
        try (RealEtcd etcd = RealEtcd.restore(exported(), BOTH.get(0));
                StoreObserver store = new StoreObserver(etcd.endpoint())) {
            assertThat(store.reads(start - 1).toString()).contains("compacted");
            assertThat(store.reads(start).toString()).doesNotContain("compacted");
        }
    }

    @Test
    void revisions_skippedByAPromotion_staySkipped_andAStandbyWarns() throws Exception {
        Machine a = member("10.0.0");
        Machine b = member("10.1.0");
        a.done("put", "key/a", "at a");
        follow(b, a);
        assertThat(export(b)).contains("this site does not lead");
        b.done("site", "switch");
        b.done("put", "key/b", "after the switch");
        a.done("get", "key/b");
        b.powerOff();
        a.done("site", "promote", "--force");

        assertExportAnswersAlike(a, ExportToEtcdTest::aroundAJump);
    }

    private static List<String> aroundAJump(StoreObserver store) {
        long now = store.revision();
        assertThat(now).isBetween(1_000_000_000L, 99_999_999_999_999L);
        new RandomHistory(store, 1).write(0);
        List<String> lines = store.reads(2, now - 1, now, now + 1);
        lines.addAll(store.events(2, now + 1));
        lines.addAll(store.events(now, now + 1));
        compact(store, now + 1);
        lines.addAll(store.reads(now, now + 1));
        return lines;
    }

    private static void follow(Machine standby, Machine source) {
        standby.done("site", "follow", endpoint(source));
        await().atMost(ManualExampleMachines.TIMEOUT)
                .until(() -> standby.kv("get", "key/a").out().contains("key/a"));
    }

    @Test
    void sharedPrefix_exported_warnsAndHasOrdinaryKeys() throws Exception {
        Machine paris = member("10.0.0");
        Machine tokyo = member("10.1.0");
        paris.done("site share key/ --with 10.1.0.1:2379 --name paris --their-name tokyo --conflicts keep".split(" "));
        tokyo.done("put", "key/b", "from tokyo");
        await().atMost(ManualExampleMachines.TIMEOUT)
                .until(() -> paris.kv("get", "key/b").out().contains("from tokyo"));
        paris.done("put", "key/c", "from paris");
        assertThat(export(paris)).contains("etcd has no shared prefixes");
        assertExportAnswersAlike(paris, store -> everything(store, 1));
    }

    @Test
    void sources_allThreeAndStandardOutput_giveTheSameKeys() throws Exception {
        String archive = temp.resolve("archive").toString();
        Machine member = member("10.0.0", "archive: " + archive, "archive-interval: 100ms");
        List<String> keys;
        try (StoreObserver store = new StoreObserver(endpoint(member))) {
            new RandomHistory(store, 1).write(30);
            keys = store.reads(0);
            String newest = "(revision " + store.revision() + ")";
            await().atMost(ManualExampleMachines.TIMEOUT)
                    .until(() -> member.kv("archive", "status", archive).out().contains(newest));
        }
        assertThat(export(member)).contains("etcd keeps no stamps").hasLineCount(1);
        byte[] fromMember = Files.readAllBytes(exported());
        assertThat(save(member, "-").out().getBytes(StandardCharsets.ISO_8859_1))
                .isEqualTo(fromMember);
        member.stop();

        export(member, "--data-dir", member.file("/var/lib/lockstep").toString());
        assertThat(exported()).hasBinaryContent(fromMember);

        // Clients may have seen more than an archive has, so its revision jumps, as in a restore for Lockstep.
        export(member, "--archive", archive, "--at", "latest");
        try (RealEtcd etcd = RealEtcd.restore(Files.move(exported(), member.file("/etcd.db")), Series.V3_7);
                StoreObserver store = new StoreObserver(etcd.endpoint())) {
            assertThat(store.revision()).isBetween(1_000_000_000L, 99_999_999_999_999L);
            assertThat(store.reads(0)).containsAll(keys.subList(1, keys.size())).hasSameSizeAs(keys);
            assertThat(store.events(2, 3)).containsExactly("compacted at " + store.revision());
        }
        assertThat(temp.toFile().list()).containsExactlyInAnyOrder("10.0.0.1", "archive");
    }

    @Test
    void export_interruptedOrRefused_leavesNothingThatLooksComplete() throws Exception {
        Machine member = member("10.0.0", "snapshot-format: etcd");
        member.done("put", "large", "x".repeat(1 << 20));
        ByteArrayOutputStream pipe = new ByteArrayOutputStream() {
            @Override
            public void flush() throws IOException {
                throw new IOException("Broken pipe");
            }
        };
        KvRun.Result cut = KvRun.in(temp)
                .run("", pipe, "snapshot", "save", "-", "--format", "etcd", "--endpoints", endpoint(member));
        assertThat(cut.exitCode()).isOne();
        Path part = Files.write(member.file("/part.db"), pipe.toByteArray());
        for (Series series : BOTH) {
            assertThatThrownBy(() -> RealEtcd.succeed(
                            series, "etcdutl", "snapshot", "restore", part.toString(), "--data-dir=" + part + series))
                    .hasMessageContaining("snapshot missing hash");
        }

        Files.writeString(exported(), "yesterday's");
        member.done("role", "add", "r".repeat(40_000));
        assertThat(save(member, "etcd.db").err())
                .contains("no backup was saved", "has 40000 bytes", "delete that user or role");
        assertThat(exported()).hasContent("yesterday's");
        assertThat(temp.toFile().list()).containsExactlyInAnyOrder("10.0.0.1", "etcd.db");
        assertThatThrownBy(() -> etcdctlSave(endpoint(member))).hasMessageContaining("has 40000 bytes");
        assertThat(member.file("/var/lib/lockstep/backup")).isEmptyDirectory();
    }

    private Path etcdctlSave(String endpoint) throws Exception {
        Path file = temp.resolve("etcdctl.db");
        RealEtcd.succeed(Series.V3_7, "etcdctl", "snapshot", "save", file.toString(), "--endpoints", endpoint);
        return file;
    }

    @Test
    void snapshotFormatEtcd_atAMember_appliesToEtcdsClientsOnly() throws Exception {
        // With a newer version, the member would also write that into the file.
        Machine member = member("10.0.0", "snapshot-format: etcd", "reported-etcd-version: 3.5.30");
        try (StoreObserver store = new StoreObserver(endpoint(member))) {
            new RandomHistory(store, 1).write(30);
        }
        export(member);
        assertThat(etcdctlSave(endpoint(member))).hasSameBinaryContentAs(exported());
        await().untilAsserted(() ->
                assertThat(member.file("/var/lib/lockstep/backup")).isEmptyDirectory());
        assertThat(member.kv("snapshot", "save", "full.db").err()).isEmpty();
        assertThat(EtcdDataReader.isAt(member.file("/full.db"))).isFalse();

        String proxied = member.reachable("10.5.0.1:2379");
        Process proxy = new ProcessBuilder(
                        EtcdBinary.orSkip(Series.V3_7).toString(),
                        "grpc-proxy",
                        "start",
                        "--endpoints=" + endpoint(member),
                        "--listen-addr=" + proxied,
                        "--data-dir=" + temp.resolve("proxy"))
                .redirectErrorStream(true)
                .redirectOutput(temp.resolve("proxy.log").toFile())
                .start();
        try {
            member.done("get", "k", "--endpoints", "10.5.0.1:2379");
            assertThat(member.kv("snapshot", "save", "less.db", "--endpoints", "10.5.0.1:2379")
                            .err())
                    .contains("has sent etcd's format");
            assertThat(save(member, "proxied.db", "--endpoints", "10.5.0.1:2379")
                            .exitCode())
                    .isZero();
            assertThat(temp.resolve("proxied.db")).hasSameBinaryContentAs(exported());
        } finally {
            proxy.destroyForcibly().waitFor();
        }
    }

    @Test
    void snapshotFormat_byDefault_givesEtcdctlAFullBackup() throws Exception {
        assertThat(EtcdDataReader.isAt(etcdctlSave(endpoint(member("10.0.0"))))).isFalse();
    }

    @Test
    void wayBack_asThePageHasIt_resumesAWatchAtThreeMembersOfEtcd() throws Exception {
        List<Machine> cluster = machines.cluster("10.0.0", 3);
        Machine n1 = cluster.get(0);
        List<String> responses;
        try (StoreObserver store = new StoreObserver(endpoint(n1))) {
            new RandomHistory(store, 1).write(20);
            responses = everything(store, 5);
        }
        page(n1, 1).run("save for etcd", n1);
        List<RealEtcd> etcds = new ArrayList<>();
        try {
            for (Machine machine : cluster) {
                page(machine, 1).run("stop Lockstep", machine);
            }
            for (int number = 1; number <= 3; number++) {
                Machine machine = cluster.get(number - 1);
                Files.copy(n1.file("/var/backups/etcd.db"), machine.file("/var/backups/etcd.db")); // does nothing at n1
                page(machine, number).run("restore for etcd", machine);
                etcds.add(RealEtcd.startOn(
                        machine.file("/var/lib/etcd"),
                        Series.V3_7,
                        "n" + number,
                        machine.reachable("http://127.0.0.1:2380")));
            }
            for (RealEtcd etcd : etcds) {
                try (StoreObserver store = new StoreObserver(etcd.endpoint())) {
                    assertThat(everything(store, 5)).isEqualTo(responses);
                }
            }
        } finally {
            etcds.forEach(RealEtcd::close);
        }
    }

    /** Returns the page's commands as they are typed at this member. */
    private PageCommands page(Machine machine, int number) throws IOException {
        PageCommands page = new PageCommands(Path.of("../docs/operate/from-etcd.md"), temp);
        page.fill("etcdutl ", EtcdBinary.orSkip(Series.V3_7).resolveSibling("etcdutl") + " ");
        page.fill("--name n1", "--name n" + number);
        page.fill("-urls http://10.0.0.1:", "-urls http://10.0.0." + number + ":");
        for (String peer : List.of("10.0.0.1:2380", "10.0.0.2:2380", "10.0.0.3:2380")) {
            page.fill(peer, machine.reachable(peer));
        }
        return page;
    }
}
