package io.lockstep.node.state.apply;

import static io.lockstep.fixtures.Requests.bytes;
import static io.lockstep.node.state.apply.StateHarness.delete;
import static io.lockstep.node.state.apply.StateHarness.put;
import static io.lockstep.node.state.apply.StateHarness.txn;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lockstep.api.AlarmRequest;
import io.lockstep.api.AlarmRequest.AlarmAction;
import io.lockstep.api.AlarmType;
import io.lockstep.api.AuthRoleGrantPermissionRequest;
import io.lockstep.api.Compare;
import io.lockstep.api.LeaseGrantRequest;
import io.lockstep.api.LeaseRevokeRequest;
import io.lockstep.api.RequestOp;
import io.lockstep.api.TxnRequest;
import io.lockstep.api.auth.Permission;
import io.lockstep.api.auth.Role;
import io.lockstep.api.auth.User;
import io.lockstep.api.mvcc.Event;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.node.state.storage.Database;
import io.lockstep.proto.log.Command;
import io.lockstep.proto.site.SiteUsers;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The replay of etcd's log gives etcd's outcome, or refuses. */
class EtcdReplayDivergenceCheckTest {
    private static final TxnRequest.Builder PUT = TxnRequest.newBuilder()
            .addSuccess(RequestOp.newBuilder().setRequestPut(put("k", "v").getPut()));

    private EtcdImportStateBuilder state;

    @BeforeEach
    void open(@TempDir Path temp) throws IOException {
        Database.loadLibrary();
        state = new EtcdImportStateBuilder(temp, 1, -1);
    }

    @AfterEach
    void close() {
        state.close();
    }

    private void replay(Command.Builder... commands) {
        state.attachKeys();
        for (Command.Builder command : commands) {
            state.execute(command.build());
        }
    }

    private void assertRefused(Command.Builder command, String why) {
        assertThatThrownBy(() -> state.execute(command.build()))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(why);
    }

    private static Command.Builder alarm(AlarmAction action, AlarmType kind) {
        return Command.newBuilder()
                .setByCluster(true)
                .setAlarm(AlarmRequest.newBuilder()
                        .setAction(action)
                        .setMemberID(1)
                        .setAlarm(kind));
    }

    private static Permission range(Permission.Type type, String key, String end) {
        return Permission.newBuilder()
                .setPermType(type)
                .setKey(bytes(key))
                .setRangeEnd(bytes(end))
                .build();
    }

    private static Command.Builder grant(Permission permission) {
        return Command.newBuilder()
                .setRoleGrantPermission(
                        AuthRoleGrantPermissionRequest.newBuilder().setName("r").setPerm(permission));
    }

    private void users(boolean enabled) {
        Role.Builder role = Role.newBuilder()
                .setName(bytes("r"))
                .addKeyPermission(range(Permission.Type.READWRITE, "a", "b"))
                .addKeyPermission(range(Permission.Type.READWRITE, "a", "m"))
                .addKeyPermission(range(Permission.Type.READWRITE, "x", "y"));
        User.Builder ann = User.newBuilder().setName(bytes("ann")).addRoles("r");
        state.users(
                SiteUsers.newBuilder()
                        .setEnabled(enabled)
                        .addRoles(role)
                        .addUsers(ann)
                        .build(),
                1);
    }

    private static Command.Builder byAnn(Command.Builder command) {
        return command.setUser("ann").setAuthRevision(1);
    }

    @Test
    void noSpace_rejectsPuts_butANestedOneIsLeftToEtcd() {
        replay(alarm(AlarmAction.ACTIVATE, AlarmType.NOSPACE), put("k", "v"), txn(PUT));
        assertRefused(
                txn(TxnRequest.newBuilder().addSuccess(RequestOp.newBuilder().setRequestTxn(PUT))), "space exceeded");
        assertThat(state.finish().keys()).isZero();
    }

    @Test
    void write_afterOneOfTwoAlarmsWasDisarmed_isLeftToEtcd() {
        replay(
                alarm(AlarmAction.ACTIVATE, AlarmType.CORRUPT),
                put("k", "v"),
                alarm(AlarmAction.ACTIVATE, AlarmType.NOSPACE),
                alarm(AlarmAction.DEACTIVATE, AlarmType.NOSPACE));
        assertRefused(put("k", "v"), "corrupt cluster");
    }

    @Test
    void deletion_withoutPermissionUnderAnAlarm_isLeftToEtcd() {
        users(true);
        replay(byAnn(delete("z")), alarm(AlarmAction.ACTIVATE, AlarmType.NOSPACE));
        assertRefused(byAnn(delete("z")), "permission denied");
    }

    @Test
    void grant_thatEtcdMayAddASecondTime_isLeftToEtcd() {
        users(false);
        replay(grant(range(Permission.Type.READ, "x", "y")), grant(range(Permission.Type.READWRITE, "a", "m")));
        assertRefused(grant(range(Permission.Type.READ, "a", "m")), "same first key");
    }

    @Test
    void transaction_thatNeedsPermissionForABackwardRange_isLeftToEtcd() {
        users(true);
        Compare.Builder compare = Compare.newBuilder().setKey(bytes("d"));
        replay(byAnn(txn(PUT.clone().addCompare(compare.setRangeEnd(bytes("e"))))));
        assertRefused(byAnn(txn(PUT.clone().addCompare(compare.setRangeEnd(bytes("c"))))), "ends before it begins");
    }

    @Test
    @Tag("full")
    void lease_beyondOurLimits_endsInTheLog() {
        state.grant(LeaseGrantRequest.newBuilder().setID(7).setTTL(60).build());
        KeyValue.Builder large = KeyValue.newBuilder()
                .setValue(bytes("v".repeat(1 << 20)))
                .setLease(7)
                .setVersion(1);
        for (int key = 0; key < 65; key++) {
            large.setKey(bytes("k" + key)).setCreateRevision(2).setModRevision(2);
            state.change(Event.newBuilder().setKv(large).build(), key);
        }

        replay(
                Command.newBuilder()
                        .setLeaseRevoke(LeaseRevokeRequest.newBuilder().setID(7)),
                put("k1", "again"));

        EtcdImportStateBuilder.Result result = state.finish();
        assertThat(result.keys()).isOne();
        assertThat(result.revisions().current()).isEqualTo(4);
    }
}
