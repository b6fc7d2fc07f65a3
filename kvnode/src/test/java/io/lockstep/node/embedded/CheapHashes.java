package io.lockstep.node.embedded;

import io.lockstep.node.config.AuthSettings;

/** Settings with bcrypt's lowest cost. At the default cost, a login may time out on a busy machine. */
public final class CheapHashes {
    public static final AuthSettings SETTINGS =
            new AuthSettings(AuthSettings.DEFAULT.tokens(), AuthSettings.DEFAULT.tokenIdle(), 4, false);

    private CheapHashes() {}
}
