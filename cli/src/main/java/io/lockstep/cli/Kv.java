package io.lockstep.cli;

import io.lockstep.cli.command.ClientCommand;
import io.lockstep.cli.command.Connection;
import io.lockstep.cli.command.Console;
import io.lockstep.cli.command.ErrorLine;
import io.lockstep.cli.command.ShellSession;
import io.lockstep.cli.command.StandardStreams;
import io.lockstep.cli.command.Variables;
import io.lockstep.cli.keys.PlainCommand;
import io.lockstep.cli.keys.WatchCommand;
import io.lockstep.cli.output.Text;
import io.lockstep.cli.usage.Bytes;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.cli.usage.HelpSections;
import io.lockstep.cli.usage.StrayHelp;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/**
 * The main class of {@code kv}. It looks up the command in {@link Commands} and loads only that one. Picocli reads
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
        StandardStreams.prepare();
        int exitCode = run(Bytes.ofArguments(arguments), Console.ofProcess());
        if (System.out.checkError() && exitCode == CommandFailed.DONE) {
            exitCode = new ErrorLine(Console.ofProcess()).report(new CommandFailed(Text.LOST));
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
        Arguments arguments = Arguments.of(words);
        List<String> named = arguments.command();
        if (named.isEmpty()) {
            return withoutCommand(arguments, console);
        }
        if (named.get(0).equals("help")) {
            return help(arguments.withoutConnection().rest(), console);
        }
        Commands.Row command = Commands.named(named);
        if (command.isGroup()
                && (arguments.rest().contains("--help") || arguments.rest().contains("-h"))) {
            overview(command, console);
            return CommandFailed.DONE;
        }
        if (command.needsServer() && console.shared().isPresent() && Subprocess.isPossible()) {
            return Subprocess.run(words, console, console.shared().get().options());
        }
        if (named.get(0).equals("archive")) {
            arguments = arguments.withoutConnection();
        }
        if (readsArchive(command, arguments) && !Delegate.hasServer() && Subprocess.isPossible()) {
            return Subprocess.run(
                    nameFirst(command, arguments.rest()),
                    console,
                    console.shared().map(ShellSession::options).orElseGet(Connection::new));
        }
        if (command.name().equals("version")
                || (command.isDelegated() && named.get(0).equals("snapshot"))) {
            if (command.name().equals("snapshot restore") && arguments.namesCluster()) {
                console.note("kv: --endpoints and --site have no effect here: a restore creates a data directory for a"
                        + " new cluster, and changes no running one (docs/operate/backups.md)");
            }
            arguments = arguments.withoutConnection();
        }
        if (command.isDelegated()) {
            return delegate(command, arguments.rest(), words[0].equals(named.get(0)), console);
        }
        if (console.shared().isEmpty()) {
            Variables.check(console);
        }
        Optional<ClientCommand> plain = PlainCommand.of(command.name(), arguments.rest(), console);
        if (plain.isPresent()) {
            return PlainCommand.run(plain.get(), console);
        }
        CommandLine line = Commands.line(command, console);
        List<String> rest = line.getCommand() instanceof WatchCommand watch
                ? watch.takeCommand(arguments.rest())
                : arguments.rest();
        return line.setExecutionStrategy(new StrayHelp()).execute(rest.toArray(String[]::new));
    }

    /**
     * @param first whether the command's name was the first argument; the launcher chooses the class path from that
     *     argument
     */
    private static int delegate(Commands.Row command, List<String> arguments, boolean first, Console console) {
        if (!first && !Delegate.isHere(command) && Subprocess.isPossible()) {
            return Subprocess.run(nameFirst(command, arguments), console, new Connection());
        }
        return Delegate.run(command, arguments, console);
    }

    private static String[] nameFirst(Commands.Row command, List<String> arguments) {
        return Stream.concat(Stream.of(command.name().split(" ")), arguments.stream())
                .toArray(String[]::new);
    }

    /** The launcher gives these commands the server's classes, but only if their name is the first argument. */
    private static boolean readsArchive(Commands.Row command, Arguments arguments) {
        return switch (command.name()) {
            case "archive status", "archive verify", "archive log" -> true;
            case "undo", "snapshot save", "recover" ->
                arguments.rest().stream().anyMatch(word -> word.matches("--archive(=.*)?"));
            default -> false;
        };
    }

    private static int withoutCommand(Arguments arguments, Console console) {
        for (String option : arguments.rest()) {
            switch (option) {
                case "-h", "--help" -> {
                    return help(List.of(), console);
                }
                case "-V", "--version" -> {
                    return new VersionCommand(console).call();
                }
                default -> throw CommandFailed.usage(Bytes.quoted(option) + " needs a command: see \"kv help\"");
            }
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
        Commands.Row command = Commands.named(asked);
        int exitCode = CommandFailed.DONE;
        if (command.isGroup()) {
            exitCode = helpOfGroup(command, console);
        } else if (command.isDelegated()) {
            // The benchmarks and the fault tests have commands of their own.
            Stream<String> inner = asked.stream().skip(1).limit(command.name().matches("bench|jepsen") ? 1 : 0);
            exitCode =
                    delegate(command, Stream.concat(inner, Stream.of("--help")).toList(), false, console);
        } else {
            Commands.line(command, console).usage(console.out());
        }
        console.out().flush();
        return exitCode;
    }

    /** Prints the help of each command of the group, and the connection options once at the end. */
    private static int helpOfGroup(Commands.Row group, Console console) {
        overview(group, console);
        int exitCode = CommandFailed.DONE;
        String connection = "";
        for (Commands.Row each : Commands.members(group)) {
            console.out().print(RULE + "\n");
            if (each.isDelegated()) {
                console.out().flush();
                exitCode = Math.max(exitCode, delegate(each, List.of("--help"), false, console));
            } else {
                CommandLine line = Commands.line(each, console);
                String options = HelpSections.takeConnection(line);
                connection = options.isEmpty() ? connection : options;
                line.usage(console.out());
            }
        }
        console.out().print(connection.isEmpty() ? "" : RULE + connection);
        return exitCode;
    }

    private static void overview(Commands.Row group, Console console) {
        List<Commands.Row> members = Commands.members(group);
        int width =
                members.stream().mapToInt(each -> each.name().length()).max().orElse(1);
        StringBuilder text =
                new StringBuilder("Usage: kv " + group.name() + " COMMAND [OPTIONS]\n" + group.summary() + ".\n\n");
        for (Commands.Row each : members) {
            text.append(String.format("  %-" + width + "s  %s%n", each.name(), Commands.summary(each, console)));
        }
        text.append("\n\"kv help ").append(members.get(0).name()).append("\" describes one command.\n");
        console.out().print(text);
        console.out().flush();
    }

    private static void overview(Console console) {
        StringBuilder text = new StringBuilder("Usage: kv COMMAND [OPTIONS]\n");
        CommandLine.Model.CommandSpec self = CommandLine.Model.CommandSpec.forAnnotatedObject(new Kv());
        text.append(String.join(" ", self.usageMessage().description())).append('\n');
        for (Commands.Topic topic : Commands.TOPICS) {
            text.append('\n').append(topic.title()).append(":\n");
            for (Commands.Row command : topic.commands()) {
                text.append(String.format("  %-12s %s%n", command.name(), Commands.summary(command, console)));
            }
        }
        for (String line : self.usageMessage().footer()) {
            text.append(line).append('\n');
        }
        console.out().print(text);
        console.out().flush();
    }
}
