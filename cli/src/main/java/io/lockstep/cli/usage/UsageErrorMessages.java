package io.lockstep.cli.usage;

import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.MissingParameterException;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.TypeConversionException;
import picocli.CommandLine.UnmatchedArgumentException;

/** Explains a wrong command line in the user's terms. Picocli's own messages mention indexes and Java types. */
public final class UsageErrorMessages {
    /**
     * Options of Redis, Consul, kubectl, flock and etcdctl 2.
     *
     * @param needs an option of the commands for which the advice holds
     */
    private record Foreign(String names, String needs, String advice) {}

    private static final List<Foreign> FOREIGN = List.of(
            new Foreign("--?recurs(e|ive)|-[rRA]|--all", "--from-key", "--prefix for all keys that begin with KEY"),
            new Foreign(
                    "-o.*|--?output|--?format|--?json",
                    "--write-out",
                    "-w json for JSON; the help lists the other formats"),
            new Foreign("--?keys", "--keys-only", "--keys-only"),
            new Foreign("--?stale", "--consistency", "--consistency stale"),
            new Foreign("--?(ex|expire|expires|expiry)", "--ttl", "--ttl"),
            new Foreign("--?(timeout|nonblock|try)|-n", "--wait", "--wait TIME"),
            new Foreign(
                    "--?(if-absent|if-not-exists|nx|cas)",
                    "--if-mod-rev",
                    "--if-mod-rev N, with 0 for a key that must not exist"),
            new Foreign("--?(count|once|max-events)|-n", "--progress-notify", "--limit N"),
            new Foreign("--?(server|host|http-addr|peers?)", "--endpoints", "--endpoints HOST:PORT"));

    private static final String STOP_ONE_NODE = "this command stops all nodes, and \"kv kill NODE\" stops one";

    private UsageErrorMessages() {}

    /** Returns the message. Arguments in it are not decoded: see {@link RawArgumentBytes}. */
    public static String of(ParameterException error) {
        if (error instanceof UnmatchedArgumentException unmatched
                && !unmatched.getUnmatched().isEmpty()) {
            CommandSpec command = error.getCommandLine().getCommandSpec();
            String first = unmatched.getUnmatched().get(0);
            return unmatched.isUnknownOption() ? unknown(first.split("=", 2)[0], command) : surplus(first, command);
        }
        if (error instanceof MissingParameterException missing && lacksOnlyThePrefix(missing)) {
            return "KEY is missing: give one, or \"\" for all keys";
        }
        ArgSpec argument = error.getArgSpec();
        String value = error.getValue();
        if (argument != null && value != null && error.getCause() instanceof TypeConversionException why) {
            String name = argument instanceof OptionSpec option ? option.longestName() : argument.paramLabel();
            String problem = problem(argument, value, String.valueOf(why.getMessage()));
            // This module's converters return only the end of a sentence, such as "is too large". Converters of other
            // modules return a whole sentence.
            if (problem.matches("(is|has|must) .*")) {
                return name + " \"" + value + "\" " + problem;
            }
        }
        return String.valueOf(error.getMessage()).replace('\n', ' ').strip();
    }

    private static boolean lacksOnlyThePrefix(MissingParameterException error) {
        CommandSpec command = error.getCommandLine().getCommandSpec();
        return error.getMissing().stream()
                        .allMatch(missing ->
                                missing.isPositional() && missing.paramLabel().equals("KEY"))
                && Stream.of("--prefix", "--from-key")
                        .map(command::findOption)
                        .anyMatch(option -> option != null && Boolean.TRUE.equals(option.getValue()));
    }

    private static String unknown(String typed, CommandSpec command) {
        for (Foreign option : FOREIGN) {
            if (typed.matches(option.names()) && command.findOption(option.needs()) != null) {
                return "there is no option " + typed + ": use " + option.advice();
            }
        }
        if (typed.equals("--node") && parameters(command).contains("NODE")) {
            return "there is no option --node: write \"kv " + lastWord(command) + " NODE\"";
        }
        if (typed.equals("--node") && lastWord(command).equals("down")) {
            return "there is no option --node: " + STOP_ONE_NODE;
        }
        List<String> options =
                command.options().stream().map(OptionSpec::longestName).toList();
        String meant = DidYouMean.of(typed, options);
        boolean mayBeData = meant.isEmpty()
                && command.positionalParameters().stream()
                        .anyMatch(parameter -> parameter.paramLabel().equals("KEY"));
        return "there is no option " + typed + meant
                + (mayBeData ? " (write -- before a key or value that begins with -)" : "");
    }

    private static String surplus(String word, CommandSpec command) {
        if (!command.subcommands().isEmpty()) {
            List<String> known = List.copyOf(command.subcommands().keySet());
            String meant = DidYouMean.of(word, known);
            return "there is no command \"" + word + "\""
                    + (meant.isEmpty() ? ": choose from " + String.join(", ", known) : meant);
        }
        if (word.matches("(?i)[ep]x") && command.findOption("--ttl") != null) {
            return "\"" + word + "\" is one word too many: for a key that expires, write --ttl 30s";
        }
        if (lastWord(command).equals("down")) {
            return "\"" + word + "\" is one word too many: " + STOP_ONE_NODE;
        }
        String takes = parameters(command);
        return "\"" + word + "\" is one word too many: this command takes "
                + (takes.isEmpty() ? "only options" : takes + ", and a text with blanks needs quotes");
    }

    private static String lastWord(CommandSpec command) {
        return command.name().substring(command.name().lastIndexOf(' ') + 1);
    }

    /** Returns the synopsis of the positional parameters, such as {@code KEY [VALUE]}. */
    public static String parameters(CommandSpec command) {
        return command.positionalParameters().stream()
                .map(parameter ->
                        parameter.arity().min() == 0 ? "[" + parameter.paramLabel() + "]" : parameter.paramLabel())
                .collect(Collectors.joining(" "));
    }

    private static String problem(ArgSpec argument, String value, String ofConverter) {
        Class<?> type = argument.auxiliaryTypes()[0];
        if (argument.converters().length > 0) {
            return ofConverter;
        }
        if (type.isEnum()) {
            return "is none of "
                    + Arrays.stream(type.getEnumConstants())
                            .map(String::valueOf)
                            .filter(name -> !name.equals("UNRECOGNIZED")) // protobuf adds this constant
                            .collect(Collectors.joining(", "));
        }
        if (List.of(int.class, Integer.class, long.class, Long.class).contains(type)) {
            return value.matches("[+-]?\\d+") ? "is too large" : "is not a whole number";
        }
        return ofConverter;
    }
}
