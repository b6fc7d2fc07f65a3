package io.lockstep.node.state.apply;

import static io.lockstep.fixtures.Requests.bytes;
import static io.lockstep.fixtures.Requests.putRequest;
import static io.lockstep.node.state.apply.StateHarness.compact;
import static io.lockstep.node.state.apply.StateHarness.delete;
import static io.lockstep.node.state.apply.StateHarness.put;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.TextFormat;
import io.lockstep.api.AlarmRequest;
import io.lockstep.api.AlarmType;
import io.lockstep.api.AuthRoleAddRequest;
import io.lockstep.api.AuthRoleGrantPermissionRequest;
import io.lockstep.api.AuthUserAddRequest;
import io.lockstep.api.AuthUserGrantRoleRequest;
import io.lockstep.api.DeleteRangeRequest;
import io.lockstep.api.LeaseGrantRequest;
import io.lockstep.api.auth.Permission;
import io.lockstep.api.mvcc.Event;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.node.state.apply.StateRestorer.Cause;
import io.lockstep.node.state.apply.StateRestorer.Changes;
import io.lockstep.node.state.apply.StateRestorer.Jump;
import io.lockstep.node.state.storage.ApplyBatch;
import io.lockstep.node.state.storage.ColumnFamily;
import io.lockstep.node.state.storage.Cursor;
import io.lockstep.node.state.storage.Database;
import io.lockstep.node.state.storage.StorageMemory;
import io.lockstep.node.state.writer.DeduplicationLimits;
import io.lockstep.proto.log.AddMember;
import io.lockstep.proto.log.Command;
import io.lockstep.proto.log.DeletionBounds;
import io.lockstep.proto.log.Follow;
import io.lockstep.proto.log.FollowSource;
import io.lockstep.proto.log.Lead;
import io.lockstep.proto.log.PublishMember;
import io.lockstep.proto.log.RemoveMember;
import io.lockstep.proto.log.RenewLeases;
import io.lockstep.proto.log.SetSite;
import io.lockstep.proto.log.SourceLease;
import io.lockstep.proto.site.Site;
import io.lockstep.proto.site.SiteRecord;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Every row that a few commands leave, byte by byte as the releases leave them: members of two versions run side by side, send each other
 * their states, and go back. So {@code state-format-2.txt} (release 0.1.0), {@code state-format-3.txt} (0.2.0),
 * {@code state-format-4.txt} (0.3.0), {@code state-format-5.txt} (0.4.0 to 0.6.0), {@code state-format-6.txt} (0.7.0),
 * {@code state-format-7.txt} (0.8.0) and {@code state-format-8.txt} (0.9.0) do not change. A new layout comes with a new feature level, and with a file of its own here.
 */
class StateLayoutTest {
    private static final byte[] FIRST = new byte[0];

    /** A standby is promoted, executes numbered writes, and shares a prefix that gets a conflict and a deletion. */
    private static final List<String> THIRD_LEVEL = List.of("""
            set_site { follow { source { cluster_id: 9 endpoints: "a:2379" } terms { lease_millis: 5000 } } }""", """
            set_site { learn { source { cluster_id: 9 endpoints: "a:2379" }
              timelines { id: 5 parent_revision: 1 first_revision: 2 } } }""", """
            follow { previous_revision: 1 timeline: 5
              events { kv { key: "followed" value: "v" create_revision: 2 mod_revision: 2 version: 1 } } }""", """
            set_site { promoting: true }""", """
            set_site { lead { epoch: 1 skipped_revisions: 1000 timeline { id: 6 cause: PROMOTION started_millis: 7 } } }""", """
            batch { timeline: 6 writer: "a-writer" sequence: 1 checksum: 8
              writes { command { add { key: "sum" delta: 5 } } }
              writes { command { put { key: "brief" value: "v" } ttl_lease { ID: 7 TTL: 60 } } }
              writes { rejected { code: 3 text: "no" } } }""", """
            change_share { prefix: "c/" join { site: "a" rule: KEEP peers { site: "b" endpoints: "b:2379" } } }""", """
            put { key: "c/both" value: "of-a" }""", """
            put { key: "c/gone" value: "v" }""", """
            delete_range { key: "c/gone" }""", """
            merge_page { prefix: "c/" site: "b" cluster_id: 11 origin: 12 up_to: 1 complete: true sequences: 1
              rows { key: "c/both" seen { origin: 12 number: 1 }
                versions { origin: 12 number: 1 clock_micros: 999000000 site: "b" value: "of-b" } } }""");

    /** A standby inherits a shared prefix and is promoted. Its changes get marks and stamps, and one value is large. */
    private static final List<String> FOURTH_LEVEL = List.of(
            THIRD_LEVEL.get(0),
            """
            set_site { learn { source { cluster_id: 9 endpoints: "a:2379" }
              timelines { id: 5 parent_revision: 1 first_revision: 2 } marks { id: 3 after: 1 } } }""",
            """
            follow { previous_revision: 1 timeline: 5 mark: 3
              events { kv { key: "c/k" value: "v" create_revision: 2 mod_revision: 2 version: 1 }
                time_millis: 999000 author: "user ann" } }""",
            """
            inherit { rows { header { revision: 2 } timeline: 5 mark: 3
              pages { share { prefix: "c/" site: "a" rule: KEEP origin: 12 sequence: 1 slot: 1 } up_to: 1 sequences: 1
                rows { key: "c/k" seen { origin: 12 number: 1 }
                  versions { origin: 12 number: 1 clock_micros: 999000000 site: "a" value: "v" } } } } }""",
            THIRD_LEVEL.get(3),
            THIRD_LEVEL.get(4),
            """
            change_share { prefix: "c/" terms { rule: NEWEST retention_millis: 86400000 } }""",
            """
            caller: "client 127.0.0.1" add { key: "visits" delta: 5 ttl: 60 } ttl_lease { ID: 7 TTL: 60 }""",
            "put { key: 'large' value: '" + "x".repeat(32 << 10) + "' }",
            """
            put { key: "large" value: "small" }""");

    /** The third batch fills a table of two rows, so the user who holds most loses a row. */
    private static final List<String> FIFTH_LEVEL = List.of("""
            user: "ann" batch { writer: "of-ann" sequence: 1 writes { command { put { key: "a" value: "v" } } } }""", """
            user: "bob" batch { writer: "of-bob" sequence: 1 writes { command { put { key: "b" value: "v" } } } }""", """
            user: "bob" batch { writer: "next-of-bob" sequence: 1 writes { command { put { key: "c" value: "v" } } } }""");

    /** A learner with two addresses starts, moves, and begins the change to TLS. Another one gets its first address. */
    private static final List<String> SIXTH_LEVEL = List.of("""
            add_member { member_id: 5 peer_urls: "http://old:1" peer_urls: "http://old:2" learner: true max_learners: 2 }""", """
            advance_member { member_id: 5 incarnation: 1 claimed { nonce: 9 executes_level: 6 } }""", """
            update_member { member_id: 5 peer_urls: "https://new:1" peer_urls: "https://new:2" moves: true begins_tls: true }""", """
            add_member { member_id: 6 peer_urls: "http://old:1" learner: true max_learners: 2 }""");

    @TempDir
    Path temp;

    @Test
    void state_ofCommandsThatTheFirstReleaseKnows_isLaidOutAsItHasIt() throws IOException {
        Path directory = temp.resolve("state");
        try (StateHarness node = new StateHarness(directory)) {
            execute(node);
        }
        assertThat(rows(directory.resolve("db-1"))).isEqualTo(read("/state-format-2.txt"));
    }

    @Test
    void state_ofCommandsOfTheSecondLevel_isLaidOutAsItsReleaseHasIt() throws IOException {
        Path directory = temp.resolve("state");
        try (StateHarness node = new StateHarness(directory)) {
            for (Command.Builder command : followLeadAndDelete()) {
                assertThat(node.run(2, command).rejection()).isNull();
            }
        }
        assertThat(rows(directory.resolve("db-1"))).isEqualTo(read("/state-format-3.txt"));
    }

    @Test
    void state_ofCommandsOfTheThirdLevel_isLaidOutAsItsReleaseHasIt() throws IOException {
        assertThat(rowsAfter(3, THIRD_LEVEL)).isEqualTo(read("/state-format-4.txt"));
    }

    @Test
    void state_ofCommandsOfTheFourthLevel_isLaidOutAsItsReleaseHasIt() throws IOException {
        assertThat(rowsAfter(4, FOURTH_LEVEL)).isEqualTo(read("/state-format-5.txt"));
    }

    @Test
    void state_ofCommandsOfTheFifthLevel_isLaidOutAsItsReleaseHasIt() throws IOException {
        assertThat(rowsAfter(5, FIFTH_LEVEL)).isEqualTo(read("/state-format-6.txt"));
    }

    @Test
    void state_ofCommandsOfTheSixthLevel_isLaidOutAsItsReleaseHasIt() throws IOException {
        assertThat(rowsAfter(6, SIXTH_LEVEL)).isEqualTo(read("/state-format-7.txt"));
    }

    @Test
    void state_withAGapOfTheSeventhLevel_isLaidOutAsItsReleaseHasIt() throws IOException {
        assertThat(rowsAfterRestore()).isEqualTo(read("/state-format-8.txt"));
    }

    /** A state is restored as 0.9.0 does it, and its first entry jumps to the leader's time. */
    private String rowsAfterRestore() throws IOException {
        Path backup = temp.resolve("backup");
        SiteRecord awaitingJump;
        try (StateHarness original = new StateHarness(temp.resolve("original"))) {
            original.timeMillis = 1_000_000;
            original.run(7, put("before", "v")).requireAccepted();
            original.state.checkpoint(backup);
            awaitingJump = new SiteRestoreRules(original.state.site(), StateHarness.CLUSTER, 2).branched(0, -1);
        }
        Path directory = temp.resolve("state");
        StateRestorer.make(
                directory,
                database -> {
                    try (Stream<Path> files = Files.list(backup)) {
                        for (Path file : files.toList()) {
                            Files.copy(file, database.resolve(file.getFileName()));
                        }
                    }
                },
                new Changes(
                        StateHarness.CLUSTER, StateHarness.founders(), 0, Jump.COMPACTS, List.of(), Cause.RESTORED));
        try (StorageMemory memory = new StorageMemory(1 << 20, 1 << 20)) {
            Database database =
                    Database.open(StateDirectory.open(directory).current().orElseThrow(), memory);
            ApplyBatch batch = new ApplyBatch(database);
            StateMetadataRows.putSite(batch, awaitingJump);
            batch.write();
            database.flush();
            database.close();
        }
        try (StateHarness restored = new StateHarness(directory)) {
            restored.timeMillis = 2_000_000;
            restored.run(7, put("after", "v")).requireAccepted();
        }
        return rows(StateDirectory.open(directory).current().orElseThrow());
    }

    private String rowsAfter(int level, List<String> commands) throws IOException {
        Path directory = temp.resolve("state");
        StateLimits limits = StateHarness.smallLimits(new DeduplicationLimits(2, 500, 1 << 20));
        try (StateHarness node = new StateHarness(directory, limits)) {
            node.timeMillis = 1_000_000;
            for (String text : commands) {
                Command.Builder command = Command.newBuilder().setProposerWallMillis(++node.timeMillis);
                TextFormat.merge(text, command);
                node.run(level, command).requireAccepted();
            }
        }
        return rows(directory.resolve("db-1")).replace("x".repeat(32 << 10), "(32 KiB of x)");
    }

    private static List<Command.Builder> followLeadAndDelete() {
        Site.Builder source = Site.newBuilder().setClusterId(9).addEndpoints("a:2379");
        KeyValue.Builder followed = KeyValue.newBuilder()
                .setKey(bytes("followed"))
                .setValue(bytes("v"))
                .setCreateRevision(2)
                .setModRevision(2)
                .setVersion(1)
                .setLease(7);
        return List.of(
                Command.newBuilder()
                        .setSetSite(SetSite.newBuilder()
                                .setFollow(FollowSource.newBuilder().setSource(source))),
                Command.newBuilder()
                        .setFollow(Follow.newBuilder()
                                .setPreviousRevision(1)
                                .addEvents(Event.newBuilder().setKv(followed))
                                .addLeases(SourceLease.newBuilder().setId(7).setTtl(60))),
                Command.newBuilder()
                        .setSetSite(SetSite.newBuilder()
                                .setLead(Lead.newBuilder().setEpoch(1).setSkippedRevisions(1000))),
                put("many/1", "v"),
                put("many/2", "v"),
                Command.newBuilder()
                        .setDeleteRange(DeleteRangeRequest.newBuilder()
                                .setKey(bytes("many/"))
                                .setRangeEnd(bytes("many0")))
                        .setDeletionBounds(DeletionBounds.newBuilder()
                                .setMaxKeys(10)
                                .setMaxBytes(1000)
                                .setMaxLeases(1)));
    }

    private static void execute(StateHarness node) {
        node.run(Command.newBuilder()
                .setLeaseGrant(LeaseGrantRequest.newBuilder().setID(7).setTTL(60)));
        node.run(Command.newBuilder().setPut(putRequest("leased", "v", 7)));
        node.run(Command.newBuilder().setRenewLeases(RenewLeases.newBuilder().addLeases(7)));
        for (int version = 1; version <= 17; version++) {
            node.run(put("often", "v" + version));
        }
        node.run(put("gone", "1"));
        node.run(delete("gone"));
        node.run(compact(3));
        node.run(Command.newBuilder()
                .setUserAdd(AuthUserAddRequest.newBuilder().setName("ann").setHashedPassword("hashed")));
        node.run(Command.newBuilder().setRoleAdd(AuthRoleAddRequest.newBuilder().setName("jobs")));
        node.run(Command.newBuilder()
                .setRoleGrantPermission(AuthRoleGrantPermissionRequest.newBuilder()
                        .setName("jobs")
                        .setPerm(Permission.newBuilder()
                                .setPermType(Permission.Type.READWRITE)
                                .setKey(bytes("jobs/"))
                                .setRangeEnd(bytes("jobs0")))));
        node.run(Command.newBuilder()
                .setUserGrantRole(
                        AuthUserGrantRoleRequest.newBuilder().setUser("ann").setRole("jobs")));
        for (long member : new long[] {StateHarness.MEMBER, -1}) {
            node.run(Command.newBuilder()
                    .setPublishMember(PublishMember.newBuilder()
                            .setMemberId(member)
                            .setName("m" + member)
                            .addClientUrls("http://h:1")
                            .setMaxFeatureLevel(2)
                            .setProductVersion("0.1")));
        }
        node.run(Command.newBuilder()
                .setAddMember(AddMember.newBuilder()
                        .setMemberId(5)
                        .addPeerUrls("http://h5:1")
                        .setLearner(true)
                        .setMaxLearners(1)));
        node.run(Command.newBuilder().setRemoveMember(RemoveMember.newBuilder().setMemberId(5)));
        node.run(Command.newBuilder()
                .setAlarm(AlarmRequest.newBuilder()
                        .setAction(AlarmRequest.AlarmAction.ACTIVATE)
                        .setAlarm(AlarmType.NOSPACE)
                        .setMemberID(5)));
    }

    /** One a line: family, key and value. */
    private static String rows(Path path) {
        StringBuilder rows = new StringBuilder();
        try (StorageMemory memory = new StorageMemory(8 << 20, 8 << 20)) {
            Database database = Database.open(path, memory);
            try {
                for (ColumnFamily family : Arrays.stream(ColumnFamily.values())
                        .filter(database::has)
                        .toList()) {
                    try (Cursor cursor = database.cursor(family, FIRST, null)) {
                        for (; cursor.valid(); cursor.next()) {
                            rows.append(family.name().toLowerCase(Locale.ROOT))
                                    .append(' ')
                                    .append(readable(cursor.key()))
                                    .append(' ')
                                    .append(readable(cursor.value()))
                                    .append('\n');
                        }
                    }
                }
            } finally {
                database.close();
            }
        }
        return rows.toString();
    }

    /** Text as it is, but for spaces; other bytes as {@code \00}. */
    private static String readable(byte[] bytes) {
        StringBuilder text = new StringBuilder("|");
        for (byte each : bytes) {
            boolean plain = each > ' ' && each < 127 && each != '\\';
            text.append(
                    plain ? String.valueOf((char) each) : "\\" + HexFormat.of().toHexDigits(each));
        }
        return text.toString();
    }

    private static String read(String file) throws IOException {
        try (InputStream in = StateLayoutTest.class.getResourceAsStream(file)) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
