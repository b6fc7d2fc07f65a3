package io.lockstep.cli.usage;

import java.util.List;
import java.util.Set;
import picocli.CommandLine;
import picocli.CommandLine.IExecutionStrategy;
import picocli.CommandLine.ParseResult;

/**
 * Keeps a command from exiting with success, having done nothing, because its data looks like the help option. Picocli
 * mistakes the value in {@code kv put k -hQ7} for that option, and then ignores all other words.
 */
public final class AccidentalHelpFlagGuard implements IExecutionStrategy {
    private static final Set<String> HELP = Set.of("-h", "-help", "--help");
    private static final String ADVICE = "write -- before arguments that begin with -";

    /** Refuses a word that only begins like -h or -V. */
    public static void refuseIn(List<String> words) {
        for (String word : words) {
            if (word.equals("--")) {
                return;
            }
            if (word.matches("(?s)-[hV].+") && !HELP.contains(word)) {
                throw CommandFailed.usage(
                        "nothing was done: there is no option " + RawArgumentBytes.quoted(word) + "; " + ADVICE);
            }
        }
    }

    @Override
    public int execute(ParseResult parsed) {
        if (parsed.isUsageHelpRequested()) {
            CommandLine line = parsed.commandSpec().commandLine();
            try {
                requireOnlyHelp(parsed, line);
            } catch (CommandFailed stray) {
                throw new CommandLine.ExecutionException(line, stray.getMessage(), stray);
            }
        }
        return new CommandLine.RunLast().execute(parsed);
    }

    private static void requireOnlyHelp(ParseResult parsed, CommandLine line) {
        refuseIn(parsed.originalArgs());
        if (!parsed.matchedPositionals().isEmpty()
                || parsed.originalArgs().stream().noneMatch(HELP::contains)) {
            line.usage(line.getErr());
            throw CommandFailed.usage("nothing was done, since -h and --help ask for this help: " + ADVICE);
        }
    }
}
