package io.lockstep.node.state.auth;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.lockstep.api.auth.Role;
import io.lockstep.api.auth.User;
import io.lockstep.node.state.storage.ApplyBatch;
import io.lockstep.node.state.storage.ColumnFamily;
import io.lockstep.node.state.storage.Cursor;
import io.lockstep.node.state.storage.RowReader;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/** Reads and writes the auth column family: {@code user/<name>}, {@code role/<name>}, and one row of settings. */
final class AuthRows {
    /** The auth revision of a new cluster, as in etcd. */
    static final long FIRST_REVISION = 1;

    private static final byte[] SETTINGS_ROW = "settings".getBytes(StandardCharsets.UTF_8);
    private static final ByteString USERS = ByteString.copyFromUtf8("user/");
    private static final ByteString USERS_END = ByteString.copyFromUtf8("user0");
    private static final ByteString ROLES = ByteString.copyFromUtf8("role/");
    private static final ByteString ROLES_END = ByteString.copyFromUtf8("role0");

    private AuthRows() {}

    static Permissions load(RowReader reader) {
        byte[] settings = reader.get(ColumnFamily.AUTH, SETTINGS_ROW);
        ByteBuffer in =
                settings == null ? ByteBuffer.allocate(9).putLong(1, FIRST_REVISION) : ByteBuffer.wrap(settings);
        boolean enabled = in.get() != 0;
        long revision = in.getLong();
        Permissions loaded = Permissions.NONE.withSettings(enabled, revision);
        try (Cursor users = reader.cursor(ColumnFamily.AUTH, USERS.toByteArray(), USERS_END.toByteArray());
                Cursor roles = reader.cursor(ColumnFamily.AUTH, ROLES.toByteArray(), ROLES_END.toByteArray())) {
            for (; users.valid(); users.next()) {
                loaded = loaded.withUser(User.parseFrom(users.value()));
            }
            for (; roles.valid(); roles.next()) {
                loaded = loaded.withRole(Role.parseFrom(roles.value()));
            }
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("a stored user or role does not parse", e);
        }
        return loaded;
    }

    static void putSettings(ApplyBatch batch, boolean enabled, long revision) {
        batch.put(
                ColumnFamily.AUTH,
                SETTINGS_ROW,
                ByteBuffer.allocate(9)
                        .put((byte) (enabled ? 1 : 0))
                        .putLong(revision)
                        .array());
    }

    static void putUser(ApplyBatch batch, User user) {
        batch.put(ColumnFamily.AUTH, USERS.concat(user.getName()).toByteArray(), user.toByteArray());
    }

    static void deleteUser(ApplyBatch batch, ByteString name) {
        batch.delete(ColumnFamily.AUTH, USERS.concat(name).toByteArray());
    }

    static void putRole(ApplyBatch batch, Role role) {
        batch.put(ColumnFamily.AUTH, ROLES.concat(role.getName()).toByteArray(), role.toByteArray());
    }

    static void deleteRole(ApplyBatch batch, ByteString name) {
        batch.delete(ColumnFamily.AUTH, ROLES.concat(name).toByteArray());
    }
}
