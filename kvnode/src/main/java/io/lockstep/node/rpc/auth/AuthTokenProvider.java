package io.lockstep.node.rpc.auth;

import io.lockstep.node.state.auth.AuthEvent;
import io.lockstep.node.state.auth.Permissions;
import io.lockstep.node.state.auth.Principal;
import org.jspecify.annotations.Nullable;

/** The tokens that clients present instead of their passwords. Any thread may call. */
public sealed interface AuthTokenProvider permits SimpleTokens, JwtTokens, NoTokens {
    /** Returns the token's user; null if the token is invalid or has expired. */
    @Nullable
    Principal principal(String token, Permissions now);

    /** Handles an applied log-in or change of users. The apply thread calls this. */
    void onEvent(AuthEvent event);
}
