package io.lockstep.console.dial;

import io.lockstep.console.cluster.Target;
import io.lockstep.proto.text.ShellWord;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The {@code kv} command and the Java line that make the same call. */
public record Recipe(String command, String java) {
    static Recipe read(Target member, String key, Level level) {
        return new Recipe(
                command("get", " --consistency " + level.option() + " --show-staleness" + member.options(), key),
                "client.keys().read(" + literal(key) + ", Consistency." + level.java() + ");");
    }

    static Recipe write(Target member, String key, String value) {
        return new Recipe(
                command("put", member.options(), key, value),
                "client.keys().put(" + literal(key) + ", " + literal(value) + ");");
    }

    private static String command(String name, String options, String... words) {
        String quoted = Stream.of(words).map(ShellWord::of).collect(Collectors.joining(" "));
        boolean lookLikeOptions = Stream.of(words).anyMatch(word -> word.startsWith("-"));
        return "kv " + name + (lookLikeOptions ? options + " -- " + quoted : " " + quoted + options);
    }

    private static String literal(String text) {
        return '"'
                + text.replace("\\", "\\\\")
                        .replace("\"", "\\\"")
                        .replace("\n", "\\n")
                        .replace("\r", "\\r")
                + '"';
    }
}
