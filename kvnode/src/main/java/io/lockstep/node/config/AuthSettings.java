package io.lockstep.node.config;

import java.time.Duration;

/**
 * How clients authenticate once auth is enabled.
 *
 * @param tokens the kind of token that a client gets when it logs in
 * @param tokenIdle how long a simple token stays valid after its last use
 * @param bcryptCost the cost of hashing a password, from 4 to 31; each step doubles the time
 * @param clientCertAuth whether a client without a token is the user in its certificate's common name
 */
public record AuthSettings(TokenSettings tokens, Duration tokenIdle, int bcryptCost, boolean clientCertAuth) {
    public static final AuthSettings DEFAULT = new AuthSettings(
            TokenSettings.SIMPLE,
            Duration.ofSeconds(Settings.AUTH_TOKEN_TTL.standard()),
            Settings.BCRYPT_COST.standard().intValue(),
            false);

    public AuthSettings {
        Settings.BCRYPT_COST.check((long) bcryptCost);
        Settings.AUTH_TOKEN_TTL.check(tokenIdle.plusMillis(999).toSeconds());
    }
}
