package io.lockstep.console.consistency;

import io.lockstep.console.cluster.SingleMemberClient;
import io.lockstep.proto.text.ShellQuoting;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The {@code kv} command and the Java line that make the same call. */
public record CodeSnippet(String command, String java) {
    static CodeSnippet read(SingleMemberClient member, String key, ConsistencyLevel level) {
        return new CodeSnippet(
                command("get", " --consistency " + level.option() + " --show-staleness" + member.options(), key),
                "client.keys().read(" + literal(key) + ", Consistency." + level.java() + ");");
    }

    static CodeSnippet write(SingleMemberClient member, String key, String value) {
        return new CodeSnippet(
                command("put", member.options(), key, value),
                "client.keys().put(" + literal(key) + ", " + literal(value) + ");");
    }

    private static String command(String name, String options, String... words) {
        String quoted = Stream.of(words).map(ShellQuoting::of).collect(Collectors.joining(" "));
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
