package io.lockstep.node.state.apply;

import static io.lockstep.fixtures.Requests.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.lockstep.api.AuthEnableRequest;
import io.lockstep.api.AuthRoleAddRequest;
import io.lockstep.api.AuthRoleGrantPermissionRequest;
import io.lockstep.api.AuthUserAddRequest;
import io.lockstep.api.AuthUserGrantRoleRequest;
import io.lockstep.api.auth.Permission;
import io.lockstep.node.LatestRelease;
import io.lockstep.node.base.version.ReleaseNumber;
import io.lockstep.node.error.KvException;
import io.lockstep.node.state.auth.Permissions;
import io.lockstep.node.state.mvcc.ReadView;
import io.lockstep.proto.log.Command;
import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CommandKindTest {
    /**
     * Each command with "k" for keys and values, and no other fields: who may send it, what it changes, how many bytes it costs, and which
     * feature level it needs.
     */
    private static final String TABLE = """
        PUT                     keys     WRITES   258 7
        DELETE_RANGE            keys     WRITES     0 7
        TXN                     user     WRITES     0 7
        COMPACTION              root     KEYS       0 7
        PUBLISH_MEMBER          anybody  CLUSTER    0 1
        LEASE_GRANT             user     KEYS      64 7
        LEASE_REVOKE            user     KEYS       0 7
        RENEW_LEASES            anybody  OTHER      0 7
        EXPIRE_LEASE            anybody  KEYS       0 7
        ALARM                   root     CLUSTER    0 7
        ADD_MEMBER              root     CLUSTER    0 7
        REMOVE_MEMBER           root     CLUSTER    0 7
        UPDATE_MEMBER           root     CLUSTER    0 7
        PROMOTE_MEMBER          root     CLUSTER    0 7
        ADVANCE_MEMBER          anybody  CLUSTER    0 7
        AUTH_ENABLE             root     USERS      0 7
        AUTH_DISABLE            root     USERS      0 7
        LOG_IN                  anybody  OTHER      0 7
        USER_ADD                root     USERS      0 7
        USER_CHANGE_PASSWORD    root     USERS      0 7
        USER_DELETE             root     USERS      0 7
        USER_GRANT_ROLE         root     USERS      0 7
        USER_REVOKE_ROLE        root     USERS      0 7
        ROLE_ADD                root     USERS      0 7
        ROLE_DELETE             root     USERS      0 7
        ROLE_GRANT_PERMISSION   root     USERS      0 7
        ROLE_REVOKE_PERMISSION  root     USERS      0 7
        SET_SITE                root     CLUSTER    0 7
        FOLLOW                  anybody  KEYS       0 7
        PLACE                   anybody  KEYS       0 7
        COPY_USERS              anybody  OTHER      0 7
        INHERIT                 anybody  KEYS       0 7
        CHANGE_SHARE            root     CLUSTER    0 7
        MERGE_PAGE              anybody  KEYS       0 7
        TEND_SHARE              anybody  KEYS       0 7
        RESOLVE                 keys     KEYS     258 7
        BATCH                   user     KEYS       0 7
        FORGET_WRITERS          anybody  OTHER      0 7
        ADD                     keys     WRITES   257 7
        """;

    private static final int LAST_RELEASED_FIELD = Command.ADD_FIELD_NUMBER;

    @TempDir
    Path temp;

    @Test
    void everyCommand_hasTheRowThatTheTableShows() {
        Permissions permissions = permissionsOfUsers();
        String rows = Command.getDescriptor().getOneofs().get(0).getFields().stream()
                .map(field -> row(sample(field), permissions))
                .collect(Collectors.joining());
        assertThat(rows).isEqualTo(TABLE);
    }

    /** A member of a released version would stop at such a command. */
    @Test
    void commandThatNoReleaseKnows_needsAHigherLevel_whichThisVersionSupports() throws IOException {
        int releasedLevel = LatestRelease.read().featureLevel();
        assertThat(Command.getDescriptor().getOneofs().get(0).getFields())
                .filteredOn(field -> field.getNumber() > LAST_RELEASED_FIELD)
                .allSatisfy(field -> assertThat(FeatureLevel.neededBy(sample(field)))
                        .as("the level of %s", field.getName())
                        .isGreaterThan(releasedLevel)
                        .isLessThanOrEqualTo(FeatureLevel.SUPPORTED));
    }

    @Test
    void floor_isTheLevelOfTheLatestRelease_whichIsTheOldestThatMembersWorkWith() throws IOException {
        LatestRelease latest = LatestRelease.read();
        assertThat(FeatureLevel.FLOOR).as("the level of %s", latest.version()).isEqualTo(latest.featureLevel());
        assertThat(ReleaseNumber.of(latest.version())).contains(ReleaseNumber.PREVIOUS);
    }

    private static Command.Builder sample(FieldDescriptor field) {
        Command.Builder command = Command.newBuilder();
        if (field.getType() == FieldDescriptor.Type.BYTES) {
            return command.setField(field, bytes("k"));
        }
        if (field.getType() == FieldDescriptor.Type.INT64) {
            return command.setField(field, 1L);
        }
        Message.Builder request = command.newBuilderForField(field);
        request.getDescriptorForType().getFields().stream()
                .filter(part -> part.getType() == FieldDescriptor.Type.BYTES)
                .forEach(part -> request.setField(part, bytes("k")));
        command.setField(field, request.build());
        return command;
    }

    private static String row(Command.Builder command, Permissions permissions) {
        CommandKind kind = CommandKind.of(command);
        return String.format(
                "%-23s %-8s %-7s %4d %d%n",
                command.getCommandCase(),
                leastUser(command, permissions),
                kind.effect(),
                kind.costBytes(command),
                kind.featureLevel(command));
    }

    /** "keys" may read and write all keys, "user" nothing. */
    private static String leastUser(Command.Builder command, Permissions permissions) {
        return Stream.of("", "user", "keys", "root")
                .filter(user -> isAllowed(command.setUser(user).setAuthRevision(permissions.revision()), permissions))
                .findFirst()
                .map(user -> user.isEmpty() ? "anybody" : user)
                .orElse("nobody");
    }

    private static boolean isAllowed(Command.Builder command, Permissions permissions) {
        try {
            CommandAuthorizer.check(command, permissions, (lease, from) -> null);
            return true;
        } catch (KvException.Rejected e) {
            return false;
        }
    }

    private Permissions permissionsOfUsers() {
        try (StateHarness state = new StateHarness(temp.resolve("state"))) {
            for (String user : new String[] {"root", "user", "keys"}) {
                state.run(Command.newBuilder()
                        .setUserAdd(
                                AuthUserAddRequest.newBuilder().setName(user).setHashedPassword("hash")));
            }
            state.run(Command.newBuilder()
                    .setRoleAdd(AuthRoleAddRequest.newBuilder().setName("all keys")));
            state.run(Command.newBuilder()
                    .setRoleGrantPermission(AuthRoleGrantPermissionRequest.newBuilder()
                            .setName("all keys")
                            .setPerm(Permission.newBuilder()
                                    .setPermType(Permission.Type.READWRITE)
                                    .setKey(bytes("\0"))
                                    .setRangeEnd(bytes("\0")))));
            state.run(grantRole("keys", "all keys"));
            state.run(grantRole("root", "root"));
            state.run(Command.newBuilder().setAuthEnable(AuthEnableRequest.getDefaultInstance()));
            try (ReadView view = state.state.acquireView()) {
                assertThat(view.permissions().enabled()).isTrue();
                return view.permissions();
            }
        }
    }

    private static Command.Builder grantRole(String user, String role) {
        return Command.newBuilder()
                .setUserGrantRole(
                        AuthUserGrantRoleRequest.newBuilder().setUser(user).setRole(role));
    }
}
