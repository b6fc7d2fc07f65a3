package io.lockstep.node.state.auth;

import com.google.protobuf.ByteString;

/** A login or logout in the applied log. Each member updates its in-memory table of tokens from these events. */
public sealed interface AuthEvent {
    /**
     * A user has logged in, and is identified by this token from now on.
     *
     * @param password the stored password hash; the token is valid only as long as the user's hash stays the same
     */
    record LoggedIn(String user, ByteString tokenHash, ByteString password) implements AuthEvent {}

    /** The user's tokens are invalid, because the user was deleted or the password changed. */
    record UserTokensRevoked(String user) implements AuthEvent {}

    /** All tokens are invalid, because auth was disabled. */
    record AllTokensRevoked() implements AuthEvent {}
}
