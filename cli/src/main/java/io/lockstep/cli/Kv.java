package io.lockstep.cli;

import io.lockstep.cli.command.ClientCommand;
import io.lockstep.cli.command.CommandErrorHandler;
import io.lockstep.cli.command.ConnectionOptions;
import io.lockstep.cli.command.Console;
import io.lockstep.cli.command.EnvironmentVariables;
import io.lockstep.cli.command.ShellSession;
import io.lockstep.cli.command.TerminalDetector;
import io.lockstep.cli.keys.GetPutFastPath;
import io.lockstep.cli.keys.WatchCommand;
import io.lockstep.cli.output.OutputBuffer;
import io.lockstep.cli.usage.AccidentalHelpFlagGuard;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.cli.usage.HelpSections;
import io.lockstep.cli.usage.RawArgumentBytes;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/**
 * The main class of {@code kv}. It looks up the command in {@link CommandTable} and loads only that one. Picocli reads
 * annotations by reflection, and reading those of all commands would take longer than a typical call.
 */
@Command(
        name = "kv",
        synopsisSubcommandLabel = "COMMAND",
        description = "Lockstep: a distributed key-value store that speaks the etcd v3 API.",
        footer = {
            "",
            "Examples:",
            "  kv up                                  starts three nodes on this machine",
            "  kv put greeting hello",
            "  kv get greeting",
            "  kv help get                            describes one command"
        })
public final class Kv {
    /** Separates the commands in the help of a group. */
    private static final String RULE =
            "\n--------------------------------------------------------------------------------\n";

    Kv() {}

    public static void main(String[] arguments) {
        // All output is English, and programs read some of it, so numbers don't follow the user's locale.
        Locale.setDefault(Locale.Category.FORMAT, Locale.ROOT);
        TerminalDetector.prepare();
        int exitCode = run(RawArgumentBytes.ofArguments(arguments), Console.ofProcess());
        if (System.out.checkError() && exitCode == CommandFailed.DONE) {
            exitCode = new CommandErrorHandler(Console.ofProcess()).report(new CommandFailed(OutputBuffer.LOST));
        }
        if (arguments.length > 0 && (arguments[0].equals("jepsen") || arguments[0].equals("lab"))) {
            System.exit(exitCode); // runs the hook that hands files to the sudo user
        }
        // Halt instead of exiting: the client's threads need no orderly shutdown.
        Runtime.getRuntime().halt(exitCode);
    }

    /** Runs one command, and returns an exit code of {@link CommandFailed}. */
    public static int run(String[] words, Console console) {
        try {
            return execute(words, console);
        } catch (CommandFailed failed) {
            console.error(String.valueOf(failed.getMessage()));
            return failed.exitCode();
        } catch (CancellationException interrupted) {
            return CommandFailed.INTERRUPTED;
        }
    }

    private static int execute(String[] words, Console console) {
        SplitCommandLine commandLine = SplitCommandLine.of(words);
        List<String> named = commandLine.command();
        if (named.isEmpty()) {
            return withoutCommand(commandLine, console);
        }
        if (named.get(0).equals("help")) {
            return help(commandLine.withoutConnection().rest(), console);
        }
        CommandTable.Row command = CommandTable.named(named);
        if (command.isGroup()
                && (commandLine.rest().contains("--help") || commandLine.rest().contains("-h"))) {
            overview(command, console);
            return CommandFailed.DONE;
        }
        if (command.needsServer() && console.shared().isPresent() && SubprocessCommandRunner.isPossible()) {
            return SubprocessCommandRunner.run(
                    words, console, console.shared().get().options());
        }
        if (named.get(0).equals("archive")) {
            commandLine = commandLine.withoutConnection();
        }
        if (usesServerClasses(command, commandLine)
                && !ExternalModuleCommands.hasServer()
                && SubprocessCommandRunner.isPossible()) {
            return SubprocessCommandRunner.run(
                    nameFirst(command, commandLine.rest()),
                    console,
                    console.shared().map(ShellSession::options).orElseGet(ConnectionOptions::new));
        }
        if (command.name().equals("version")
                || (command.isDelegated() && named.get(0).equals("snapshot"))) {
            if (command.name().equals("snapshot restore") && commandLine.namesCluster()) {
                console.note(
                        "kv: --endpoints, --site and --node have no effect here: a restore creates a data directory for a"
                                + " new cluster, and changes no running one (docs/operate/backups.md)");
            }
            commandLine = commandLine.withoutConnection();
        }
        if (command.isDelegated()) {
            return delegate(command, commandLine.rest(), words[0].equals(named.get(0)), console);
        }
        if (console.shared().isEmpty()) {
            EnvironmentVariables.check(console);
        }
        Optional<ClientCommand> plain = GetPutFastPath.of(command.name(), commandLine.rest(), console);
        if (plain.isPresent()) {
            return GetPutFastPath.run(plain.get(), console);
        }
        CommandLine line = CommandTable.line(command, console);
        List<String> rest = line.getCommand() instanceof WatchCommand watch
                ? watch.takeCommand(commandLine.rest())
                : commandLine.rest();
        return line.setExecutionStrategy(new AccidentalHelpFlagGuard()).execute(rest.toArray(String[]::new));
    }

    /**
     * @param first whether the command's name was the first argument; the launcher chooses the class path from that
     *     argument
     */
    private static int delegate(CommandTable.Row command, List<String> arguments, boolean first, Console console) {
        if (!first && !ExternalModuleCommands.isOnClassPath(command) && SubprocessCommandRunner.isPossible()) {
            return SubprocessCommandRunner.run(nameFirst(command, arguments), console, new ConnectionOptions());
        }
        return ExternalModuleCommands.run(command, arguments, console);
    }

    private static String[] nameFirst(CommandTable.Row command, List<String> arguments) {
        return Stream.concat(Stream.of(command.name().split(" ")), arguments.stream())
                .toArray(String[]::new);
    }

    /** The launcher gives these commands the server's classes, but only if their name is the first argument. */
    private static boolean usesServerClasses(CommandTable.Row command, SplitCommandLine commandLine) {
        return switch (command.name()) {
            case "undo", "snapshot save" ->
                commandLine.rest().stream().anyMatch(word -> word.matches("--archive(=.*)?"));
            default -> command.needsServer() && !command.isDelegated();
        };
    }

    private static int withoutCommand(SplitCommandLine commandLine, Console console) {
        for (String option : commandLine.rest()) {
            return switch (option) {
                case "-h", "--help" -> help(List.of(), console);
                case "-V", "--version" -> new VersionCommand(console).call();
                default ->
                    throw CommandFailed.usage(RawArgumentBytes.quoted(option) + " needs a command: see \"kv help\"");
            };
        }
        help(List.of(), console);
        return CommandFailed.USAGE;
    }

    private static int help(List<String> words, Console console) {
        List<String> asked =
                words.stream().filter(word -> !word.startsWith("-")).toList();
        if (asked.isEmpty() || asked.get(0).equals("help")) {
            overview(console);
            return CommandFailed.DONE;
        }
        CommandTable.Row command = CommandTable.named(asked);
        int exitCode = CommandFailed.DONE;
        if (command.isGroup()) {
            exitCode = helpOfGroup(command, console);
        } else if (command.isDelegated()) {
            // The benchmarks and the fault tests have commands of their own.
            Stream<String> inner = asked.stream().skip(1).limit(command.name().matches("bench|jepsen") ? 1 : 0);
            exitCode =
                    delegate(command, Stream.concat(inner, Stream.of("--help")).toList(), false, console);
        } else {
            CommandTable.line(command, console).usage(console.out());
        }
        console.out().flush();
        return exitCode;
    }

    /** Prints the help of each command of the group, and the connection options once at the end. */
    private static int helpOfGroup(CommandTable.Row group, Console console) {
        overview(group, console);
        int exitCode = CommandFailed.DONE;
        String connection = "";
        for (CommandTable.Row each : CommandTable.members(group)) {
            console.out().print(RULE + "\n");
            if (each.isDelegated()) {
                console.out().flush();
                exitCode = Math.max(exitCode, delegate(each, List.of("--help"), false, console));
            } else {
                CommandLine line = CommandTable.line(each, console);
                String options = HelpSections.takeConnection(line);
                connection = options.isEmpty() ? connection : options;
                line.usage(console.out());
            }
        }
        console.out().print(connection.isEmpty() ? "" : RULE + connection);
        return exitCode;
    }

    private static void overview(CommandTable.Row group, Console console) {
        List<CommandTable.Row> members = CommandTable.members(group);
        int width =
                members.stream().mapToInt(each -> each.name().length()).max().orElse(1);
        StringBuilder text =
                new StringBuilder("Usage: kv " + group.name() + " COMMAND [OPTIONS]\n" + group.summary() + ".\n\n");
        for (CommandTable.Row each : members) {
            text.append(String.format("  %-" + width + "s  %s%n", each.name(), CommandTable.summary(each, console)));
        }
        text.append("\n\"kv help ").append(members.get(0).name()).append("\" describes one command.\n");
        console.out().print(text);
        console.out().flush();
    }

    private static void overview(Console console) {
        StringBuilder text = new StringBuilder("Usage: kv COMMAND [OPTIONS]\n");
        CommandLine.Model.CommandSpec self = CommandLine.Model.CommandSpec.forAnnotatedObject(new Kv());
        text.append(String.join(" ", self.usageMessage().description())).append('\n');
        for (CommandTable.Topic topic : CommandTable.TOPICS) {
            text.append('\n').append(topic.title()).append(":\n");
            for (CommandTable.Row command : topic.commands()) {
                text.append(String.format("  %-12s %s%n", command.name(), CommandTable.summary(command, console)));
            }
        }
        for (String line : self.usageMessage().footer()) {
            text.append(line).append('\n');
        }
        console.out().print(text);
        console.out().flush();
    }
}
