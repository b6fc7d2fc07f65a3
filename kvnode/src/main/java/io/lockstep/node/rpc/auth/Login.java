package io.lockstep.node.rpc.auth;

import com.google.protobuf.ByteString;
import io.lockstep.node.state.auth.Permissions;
import org.jspecify.annotations.Nullable;

/**
 * The user whom a verified token has named. A long call keeps it, because the call may outlast its token.
 *
 * <p>The password hash is salted, so it also distinguishes the user from a later one with the same name.
 */
public final class Login {
    private final String user;
    private final @Nullable ByteString passwordHash;

    /** @param permissions those against which the token was verified */
    public Login(String user, Permissions permissions) {
        this.user = user;
        this.passwordHash = passwordHash(user, permissions);
    }

    public String user() {
        return user;
    }

    /** Whether the user still exists, and has the same password. */
    public boolean isValid(Permissions permissions) {
        return passwordHash != null && passwordHash.equals(passwordHash(user, permissions));
    }

    private static @Nullable ByteString passwordHash(String name, Permissions permissions) {
        var user = permissions.user(name);
        return user == null ? null : user.getPassword();
    }
}
