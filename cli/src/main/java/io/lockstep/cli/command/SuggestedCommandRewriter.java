package io.lockstep.cli.command;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Adds the failed command's connection options to each command that an error message suggests. */
public final class SuggestedCommandRewriter {
    /**
     * Matches a suggested command. The pattern leaves out {@code kv site}, because advice about sites already names the
     * cluster to use.
     */
    private static final Pattern COMMAND = Pattern.compile(
            "\"(kv (?:get|del|compact|defrag|endpoint|alarm|member|lease|user|role|auth|conflicts|upgrade) [^\"]*)\"");

    private SuggestedCommandRewriter() {}

    /** @param options the connection options as typed, each after a space */
    public static String with(String options, String message) {
        return COMMAND.matcher(message)
                .replaceAll(hint -> Matcher.quoteReplacement(
                        hint.group(1).contains(" --endpoints ") ? hint.group() : '"' + hint.group(1) + options + '"'));
    }
}
