package io.lockstep.node.config;

/**
 * Quotes a user's text for a command in a message, so that a shell passes it on unchanged.
 *
 * <p>Don't use this class in programs. It is public only for other packages of the server.
 */
public final class ShellWord {
    private ShellWord() {}

    public static String of(Object value) {
        String text = value.toString();
        return text.matches("[\\w@%+=:,./-]+") ? text : "'" + text.replace("'", "'\\''") + "'";
    }
}
