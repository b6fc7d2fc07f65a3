package io.lockstep.node.compat;

import static io.lockstep.node.datadir.backup.EtcdLogWriter.message;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import io.lockstep.api.LeaseRevokeRequest;
import io.lockstep.api.PutRequest;
import io.lockstep.api.RangeResponse;
import io.lockstep.api.RequestOp;
import io.lockstep.api.TxnRequest;
import io.lockstep.node.KvNode;
import io.lockstep.node.config.ConfigException;
import io.lockstep.node.config.NodeConfig;
import io.lockstep.node.datadir.backup.BackupException;
import io.lockstep.node.datadir.backup.EtcdLogWriter;
import io.lockstep.node.datadir.backup.EtcdSamples;
import io.lockstep.node.datadir.directory.OfflineMemberState;
import io.lockstep.node.datadir.restore.BackupCommands;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Stored snapshot files and data directories of etcd are restored, and then answer as that etcd did. */
@Tag("full")
@Timeout(300)
class StoredByEtcdTest {
    @TempDir
    Path temp;

    private Path sample;
    private Path snapshot;
    private Path killed;
    private Path target;

    @BeforeEach
    void unpack() throws IOException {
        sample = EtcdSamples.unpack("3.5.30", temp.resolve("sample"));
        snapshot = sample.resolve("snapshot.db");
        killed = sample.resolve("killed");
        target = temp.resolve("target");
    }

    private void assertRefused(Path data, boolean skipDigest, String... words) {
        assertThatThrownBy(() -> RestoredMember.into(target, skipDigest).from(data))
                .isInstanceOf(BackupException.class)
                .hasMessageContainingAll(words)
                .hasMessageNotContaining("\n");
        assertThat(target.toFile().list()).isNullOrEmpty();
    }

    /** Both streams, and the exit code. */
    private static String kvSnapshot(String... arguments) {
        PrintStream out = System.out;
        PrintStream err = System.err;
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        PrintStream both = new PrintStream(printed, true, StandardCharsets.UTF_8);
        System.setOut(both);
        System.setErr(both);
        try {
            int code = BackupCommands.run(arguments);
            return printed.toString(StandardCharsets.UTF_8) + "exit " + code;
        } finally {
            System.setOut(out);
            System.setErr(err);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "3.4.23, snapshot.db, snapshot.txt",
        "3.4.23, killed, killed.txt",
        "3.5.30, snapshot.db, snapshot.txt",
        "3.5.30, killed, killed.txt"
    })
    void restored_answersAsEtcdDid_andKeepsWorking(String version, String data, String responses) throws IOException {
        Path stored = EtcdSamples.unpack(version, temp.resolve(version));
        try (KvNode node = RestoredMember.from(stored.resolve(data), target)) {
            EtcdSample client = new EtcdSample(node.channel());
            assertThatThrownBy(() -> client.all(0)).hasMessageContaining("user name is empty");
            assertThat(client.describe()).containsExactlyElementsOf(Files.readAllLines(stored.resolve(responses)));

            RangeResponse before = client.all(0);
            client.leases().leaseRevoke(LeaseRevokeRequest.newBuilder().setID(1).build());
            assertThat(client.all(0).getCount()).isEqualTo(before.getCount() - 1);
            assertThat(client.put("new", "key", -3))
                    .isEqualTo(before.getHeader().getRevision() + 2);

            assertThatThrownBy(() -> client.logIn("reader", "wrong")).hasMessageContaining("authentication failed");
            assertThatThrownBy(() -> client.logIn("reader").all(0)).hasMessageContaining("permission denied");
            if (data.equals("killed")) {
                client.logIn("latecomer", "changed");
            }
        }
    }

    @Test
    void founders_ofTheSameData_agreeOnTheirOrigin_andOthersDoNot() throws IOException {
        // The log of etcd 3.4 has passwords that each founder must hash.
        Path stored = EtcdSamples.unpack("3.4.23", temp.resolve("old"));
        RestoredMember.into(temp.resolve("a"), false).from(stored.resolve("killed"));
        RestoredMember.into(temp.resolve("b"), false).from(stored.resolve("killed/member"));
        RestoredMember.into(temp.resolve("c"), false).from(stored.resolve("snapshot.db"));
        assertThat(Files.readString(temp.resolve("a/RESTORED")))
                .isEqualTo(Files.readString(temp.resolve("b/RESTORED")))
                .isNotEqualTo(Files.readString(temp.resolve("c/RESTORED")));
        assertThat(temp.resolve("a").toFile().list()).containsExactlyInAnyOrder("RESTORED", "member", "state");
    }

    @Test
    void node_startedOnEtcdsDirectory_advisesARecoveryOrTheRestoredSubfolder() throws IOException {
        Path own = killed.resolve("lockstep");
        assertThatThrownBy(() -> NodeConfig.embedded(killed).build())
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("\"kv recover --data-dir " + killed + "\"");

        assertThat(kvSnapshot("restore", killed.toString(), "--data-dir", own.toString(), "--bump-revision=0"))
                .endsWith("exit 0");

        assertThatThrownBy(() -> NodeConfig.embedded(killed).build()).hasMessageContaining("is restored in " + own);
        try (KvNode node = RestoredMember.start(own)) {
            assertThat(new EtcdSample(node.channel()).describe())
                    .isEqualTo(Files.readAllLines(sample.resolve("killed.txt")));
        }
    }

    @Test
    void status_ofAFile_isEtcdutls_andOfADirectory_includesTheLog() {
        assertThat(kvSnapshot("status", snapshot.toString())).contains("5e61edce, 54, 65, 57 kB");
        assertThat(kvSnapshot("status", killed.toString(), "-w", "json")).contains("\"revision\":60,\"totalKey\":10,");
    }

    @Test
    void save_fromEtcdsDirectory_namesTheRestore() {
        assertThatThrownBy(() -> OfflineMemberState.read(killed, temp))
                .hasMessageContaining("kv snapshot restore " + killed);
    }

    @Test
    void file_damagedOrCutOff_isRefused() throws IOException {
        byte[] whole = Files.readAllBytes(snapshot);
        byte[] changed = whole.clone();
        changed[changed.length - 1] ^= 1;
        assertRefused(Files.write(snapshot, changed), false, "etcd", "its SHA-256 does not match");
        assertRefused(Files.write(snapshot, Arrays.copyOf(whole, whole.length / 2)), true, "etcd", "cut off");
        assertRefused(Files.write(snapshot, Arrays.copyOf(Arrays.copyOf(whole, 28), 20_480)), false, "etcd", "damaged");
        assertRefused(
                Files.write(snapshot, Arrays.copyOf(new byte[] {0x1F, (byte) 0x8B}, 100)), false, "unpack it first");
    }

    @Test
    void database_withARowThatContradictsItsHistory_isRefused() throws IOException {
        String file = Files.readString(sample.resolve(EtcdSamples.DATABASE), StandardCharsets.ISO_8859_1);
        // The 20th version of the counter becomes the 21st.
        String changed = file.replace(" \u0014*\u0007late 14", " \u0015*\u0007late 14");
        assertThat(changed).isNotEqualTo(file);
        Files.writeString(sample.resolve(EtcdSamples.DATABASE), changed, StandardCharsets.ISO_8859_1);
        assertRefused(killed, false, "damaged", "changes before revision 25 are missing");
    }

    @Test
    void database_withoutItsLog_isRestoredOnlyOnDemand() throws IOException {
        Path database = sample.resolve(EtcdSamples.DATABASE);
        Files.delete(sample.resolve(EtcdSamples.LOG));
        assertRefused(killed, true, "log is missing", "restore " + database + " with --skip-hash-check");
        assertRefused(database, false, "name the data directory instead", "--skip-hash-check");

        assertThat(kvSnapshot("restore", database.toString(), "--skip-hash-check", "--data-dir", target.toString()))
                .contains("lacks the writes that are only in etcd's log")
                .endsWith("exit 0");
    }

    @Test
    void database_receivedFromTheLeaderButNotYetInPlace_isUsed() throws IOException {
        Path database = sample.resolve(EtcdSamples.DATABASE);
        Files.copy(database, database.resolveSibling("0000000000001000.snap.db"));
        String file = Files.readString(database, StandardCharsets.ISO_8859_1);
        Files.writeString(database, file.replace("*\u0007late 14", "*wlate 14"), StandardCharsets.ISO_8859_1);
        assertThat(RestoredMember.into(target, false).from(killed).getRevision())
                .isEqualTo(60);
    }

    @Test
    void directory_withoutADatabase_isRefused() throws IOException {
        Files.delete(sample.resolve(EtcdSamples.DATABASE));
        assertRefused(killed, false, "snap/db is missing");
        assertRefused(Files.createDirectory(temp.resolve("other")), false, "without data of etcd", "kv snapshot save");
    }

    @Test
    void log_withARequestOfAnUnknownKind_isRefused() throws IOException {
        logOf(UnknownFieldSet.newBuilder()
                .mergeLengthDelimitedField(77, message(1))
                .build()
                .toByteString());
        assertRefused(killed, false, "can only be applied by etcd", "unknown field 77", "etcdctl snapshot save");
    }

    @Test
    void log_withATransactionThatOnlySomeEtcdsPermit_isRefused() throws IOException {
        TxnRequest nested = TxnRequest.newBuilder()
                .addSuccess(RequestOp.newBuilder()
                        .setRequestTxn(TxnRequest.newBuilder()
                                .addSuccess(RequestOp.newBuilder()
                                        .setRequestPut(PutRequest.newBuilder().setKey(EtcdSample.text("k"))))))
                .build();
        logOf(UnknownFieldSet.newBuilder()
                .mergeLengthDelimitedField(6, nested.toByteString())
                .mergeLengthDelimitedField(100, message(1, EtcdSample.text("reader"), 1000))
                .build()
                .toByteString());
        assertRefused(killed, false, "can only be applied by etcd", "permission denied");
    }

    /** Replaces the log by one with this request after the database. */
    private void logOf(ByteString request) throws IOException {
        EtcdLogWriter log = new EtcdLogWriter(sample.resolve(EtcdSamples.LOG).getParent());
        for (int index = 1; index < 1000; index++) {
            log.entry(1, index, ByteString.EMPTY);
        }
        log.entry(1, 1000, request).end();
    }
}
