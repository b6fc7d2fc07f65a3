package io.lockstep.cli.command;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Makes the commands that a message proposes reach the same cluster as the command that failed. */
public final class Hints {
    /** Advice about sites names its cluster itself, which may be another one. */
    private static final Pattern COMMAND =
            Pattern.compile("\"(kv (?:get|del|compact|defrag|endpoint|alarm|member|lease|user|role|auth) [^\"]*)\"");

    private Hints() {}

    /** @param options as they are typed, each after a blank */
    public static String with(String options, String message) {
        return COMMAND.matcher(message)
                .replaceAll(hint -> Matcher.quoteReplacement(
                        hint.group(1).contains(" --endpoints ") ? hint.group() : '"' + hint.group(1) + options + '"'));
    }
}
