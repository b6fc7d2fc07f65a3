package io.lockstep.node.state.auth;

import com.google.protobuf.ByteString;
import io.lockstep.api.auth.User;
import java.util.List;

/** Builds permissions with users, for tests of authentication. Only the user root has a role. */
public final class KnownUsers {
    private KnownUsers() {}

    /**
     * @param namesAndPasswords pairs of a name and its password as stored
     */
    public static Permissions at(long revision, String... namesAndPasswords) {
        Permissions users = Permissions.NONE;
        for (int i = 0; i < namesAndPasswords.length; i += 2) {
            ByteString name = UserAndRoleNames.of(namesAndPasswords[i]);
            users = users.withUser(User.newBuilder()
                    .setName(name)
                    .addAllRoles(namesAndPasswords[i].equals("root") ? List.of("root") : List.of())
                    .setPassword(ByteString.copyFromUtf8(namesAndPasswords[i + 1]))
                    .build());
        }
        return users.withSettings(true, revision);
    }
}
