package io.lockstep.node.rpc.auth;

import io.lockstep.node.state.auth.AuthEvent;
import io.lockstep.node.state.auth.Permissions;
import io.lockstep.node.state.auth.Principal;
import org.jspecify.annotations.Nullable;

/** Accepts no token, not even one that another member has issued. So only certificates identify users. */
public final class NoTokens implements AuthTokenProvider {
    @Override
    public @Nullable Principal principal(String token, Permissions now) {
        return null;
    }

    @Override
    public void onEvent(AuthEvent event) {
        // There are no tokens to add or remove.
    }
}
