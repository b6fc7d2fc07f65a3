package io.lockstep.node.datadir.backup;

import at.favre.lib.crypto.bcrypt.BCrypt;
import at.favre.lib.crypto.bcrypt.LongPasswordStrategies;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import io.lockstep.api.AlarmRequest;
import io.lockstep.api.AuthUserAddRequest;
import io.lockstep.api.AuthUserChangePasswordRequest;
import io.lockstep.proto.log.Command;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Converts a request in etcd's log to the equivalent Lockstep command. Both contain messages of the public API. */
final class EtcdRequestConverter {
    private static final int ID = 1;
    private static final int OF_API_V2 = 2;
    private static final int HEADER = 100;

    /** Maps the field numbers of etcd's requests that change data to the field numbers of {@link Command}. */
    private static final Map<Integer, Integer> COMMANDS = Map.ofEntries(
            Map.entry(4, Command.PUT_FIELD_NUMBER),
            Map.entry(5, Command.DELETE_RANGE_FIELD_NUMBER),
            Map.entry(6, Command.TXN_FIELD_NUMBER),
            Map.entry(7, Command.COMPACTION_FIELD_NUMBER),
            Map.entry(8, Command.LEASE_GRANT_FIELD_NUMBER),
            Map.entry(9, Command.LEASE_REVOKE_FIELD_NUMBER),
            Map.entry(10, Command.ALARM_FIELD_NUMBER),
            Map.entry(1000, Command.AUTH_ENABLE_FIELD_NUMBER),
            Map.entry(1011, Command.AUTH_DISABLE_FIELD_NUMBER),
            Map.entry(1100, Command.USER_ADD_FIELD_NUMBER),
            Map.entry(1101, Command.USER_DELETE_FIELD_NUMBER),
            Map.entry(1103, Command.USER_CHANGE_PASSWORD_FIELD_NUMBER),
            Map.entry(1104, Command.USER_GRANT_ROLE_FIELD_NUMBER),
            Map.entry(1105, Command.USER_REVOKE_ROLE_FIELD_NUMBER),
            Map.entry(1200, Command.ROLE_ADD_FIELD_NUMBER),
            Map.entry(1201, Command.ROLE_DELETE_FIELD_NUMBER),
            Map.entry(1203, Command.ROLE_GRANT_PERMISSION_FIELD_NUMBER),
            Map.entry(1204, Command.ROLE_REVOKE_PERMISSION_FIELD_NUMBER));

    /**
     * The fields that a restore ignores: reads, logins, lease checkpoints, and the versions and addresses of members.
     */
    private static final Set<Integer> WITHOUT_EFFECT =
            Set.of(ID, HEADER, 3, 11, 1012, 1013, 1102, 1106, 1107, 1202, 1300, 1301, 1302, 9900);

    /** The default cost of etcd's password hashes. */
    private static final int BCRYPT_COST = 10;

    private static final int SALT_BYTES = 16;

    private EtcdRequestConverter() {}

    /**
     * Converts one request.
     *
     * @param place identifies the log entry uniquely across all clusters
     * @return the command, or empty if the request changes nothing that is restored
     * @throws IllegalArgumentException if the request is of an unknown type
     */
    static Optional<Command> command(ByteString bytes, String place) throws InvalidProtocolBufferException {
        ProtobufFields request = ProtobufFields.of(bytes);
        if (request.present().contains(OF_API_V2)) {
            return Optional.empty();
        }
        ProtobufFields header = ProtobufFields.of(request.bytes(HEADER));
        Command.Builder command =
                Command.newBuilder().setUser(header.bytes(2).toStringUtf8()).setAuthRevision(header.number(3));
        for (int number : request.present()) {
            Integer ours = COMMANDS.get(number);
            if (ours != null) {
                FieldDescriptor field = Command.getDescriptor().findFieldByNumber(ours);
                command.setField(
                        field,
                        command.newBuilderForField(field)
                                .mergeFrom(request.bytes(number))
                                .build());
            } else if (!WITHOUT_EFFECT.contains(number)) {
                throw new IllegalArgumentException("it has the unknown field " + number);
            }
        }
        AlarmRequest.AlarmAction action = command.getAlarm().getAction();
        boolean changesAlarm =
                action == AlarmRequest.AlarmAction.ACTIVATE || action == AlarmRequest.AlarmAction.DEACTIVATE;
        if ((command.hasAlarm() && !changesAlarm) || command.getCommandCase() == Command.CommandCase.COMMAND_NOT_SET) {
            return Optional.empty();
        }
        hashPassword(command, place);
        // Compactions, lease grants and alarms skip the permission check. If etcd checks them at all, it does so before
        // they enter its log.
        return Optional.of(
                command.setByCluster(command.hasCompaction() || command.hasLeaseGrant() || command.hasAlarm())
                        .build());
    }

    private static void hashPassword(Command.Builder command, String place) {
        if (command.hasUserAdd()) {
            AuthUserAddRequest.Builder add = command.getUserAddBuilder();
            add.setHashedPassword(hash(add.getPassword(), add.getHashedPassword(), place))
                    .clearPassword();
        } else if (command.hasUserChangePassword()) {
            AuthUserChangePasswordRequest.Builder change = command.getUserChangePasswordBuilder();
            change.setHashedPassword(hash(change.getPassword(), change.getHashedPassword(), place))
                    .clearPassword();
        }
    }

    /**
     * Returns the password hash. etcd 3.4 logs the plain password, which is hashed here. The salt is derived from the
     * log position, so that all restored members compute the same hash.
     */
    private static String hash(String password, String hashInBase64, String place) {
        if (password.isEmpty() || !hashInBase64.isEmpty()) {
            return new String(Base64.getDecoder().decode(hashInBase64), StandardCharsets.US_ASCII);
        }
        byte[] salt = Arrays.copyOf(Digests.sha256().digest(place.getBytes(StandardCharsets.UTF_8)), SALT_BYTES);
        byte[] hash = BCrypt.with(BCrypt.Version.VERSION_2A, LongPasswordStrategies.truncate(BCrypt.Version.VERSION_2A))
                .hash(BCRYPT_COST, salt, password.getBytes(StandardCharsets.UTF_8));
        return new String(hash, StandardCharsets.US_ASCII);
    }
}
