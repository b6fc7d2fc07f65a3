package io.lockstep.console.http;

import com.sun.net.httpserver.Headers;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.regex.Pattern;

/**
 * Decides who may talk to the console, which acts with its user's permissions.
 *
 * <p>Other users of the machine can connect to the port, so each call needs a random token. It travels in a header,
 * since a browser would send a cookie to every other port of the host too. Other web pages can make the user's browser
 * connect, so their origins are refused. So are other host names, which an attacker could point at the loopback address.
 */
final class TokenAndOriginGuard {
    private static final int TOKEN_BYTES = 16;

    /** Any port is accepted, because an SSH tunnel may change it. */
    private static final Pattern LOOPBACK = Pattern.compile("(127\\.0\\.0\\.1|localhost|\\[::1])(:\\d{1,5})?");

    private final String token;

    TokenAndOriginGuard() {
        byte[] random = new byte[TOKEN_BYTES];
        new SecureRandom().nextBytes(random);
        token = HexFormat.of().formatHex(random);
    }

    String token() {
        return token;
    }

    static boolean isSameOrigin(Headers request) {
        String host = request.getFirst("Host");
        String origin = request.getFirst("Origin");
        return host != null && LOOPBACK.matcher(host).matches() && (origin == null || origin.equals("http://" + host));
    }

    boolean hasToken(Headers request) {
        return MessageDigest.isEqual(
                ("Bearer " + token).getBytes(StandardCharsets.UTF_8),
                String.valueOf(request.getFirst("Authorization")).getBytes(StandardCharsets.UTF_8));
    }
}
