package io.lockstep.cli;

import io.lockstep.cli.archive.BackupProgress;
import io.lockstep.cli.command.CommandErrorHandler;
import io.lockstep.cli.command.ConnectionOptions;
import io.lockstep.cli.command.Console;
import io.lockstep.cli.command.LocalClusterFile;
import io.lockstep.cli.command.LocalSite;
import io.lockstep.cli.usage.AccidentalHelpFlagGuard;
import io.lockstep.cli.usage.BooleanConverter;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.cli.usage.RawArgumentBytes;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;

/** Runs the commands of other modules. Their classes are found by name, so that other commands load no server. */
public final class ExternalModuleCommands {
    private ExternalModuleCommands() {}

    /** Whether the command's class is on the class path. Most commands start with only the client on it. */
    public static boolean isOnClassPath(CommandTable.Row command) {
        return ExternalModuleCommands.class
                        .getClassLoader()
                        .getResource(command.type().replace('.', '/') + ".class")
                != null;
    }

    static boolean hasServer() {
        return ExternalModuleCommands.class.getClassLoader().getResource("io/lockstep/node/Main.class") != null;
    }

    static int run(CommandTable.Row command, List<String> arguments, Console console) {
        String[] words = arguments.stream().map(RawArgumentBytes::text).toArray(String[]::new);
        // In "kv jepsen run", words like -V and @file belong to the user's program.
        boolean runsProgram = command.name().equals("jepsen") && arguments.indexOf("run") == 0 && words.length > 2;
        // The help of all these commands offers --version, but only the node implements it, so answer it here for the
        // others.
        if (!command.name().equals("node")
                && words.length > 0
                && !runsProgram
                && !arguments.contains("--")
                && words[words.length - 1].matches("-V|--version")) {
            return new VersionCommand(console).call();
        }
        if (!command.name().equals("node")) { // like etcd, a node accepts -heartbeat-interval
            AccidentalHelpFlagGuard.refuseIn(arguments);
        }
        return switch (command.name()) {
            case "node" -> {
                // Returns when the node has stopped, unless the node ends the process.
                call(command, "main", words, "the node failed: ");
                yield CommandFailed.DONE;
            }
            case "snapshot status" -> backup(command, "status", words, console);
            case "snapshot restore" -> backup(command, "restore", words, console);
            case "console", "tour" -> line(command, console).execute(arguments.toArray(String[]::new));
            case "example" -> example(command, words, console);
            case "bench" -> bench(command, words, console);
            case "jepsen" ->
                line(command, console).setExpandAtFiles(!runsProgram).execute(words);
            default -> line(command, console).execute(words);
        };
    }

    /** Runs a backup command with the server's code, in this process. No server needs to be running. */
    private static int backup(CommandTable.Row command, String action, String[] arguments, Console console) {
        String[] words = Stream.concat(Stream.of(action), Stream.of(arguments)).toArray(String[]::new);
        try {
            return BackupProgress.run(words, console);
        } catch (LinkageError absent) {
            throw missing(command, absent);
        }
    }

    private static @Nullable Object call(CommandTable.Row command, String method, String[] words, String ifItFails) {
        try {
            return Class.forName(command.type())
                    .getMethod(method, String[].class)
                    .invoke(null, (Object) words);
        } catch (InvocationTargetException failed) {
            throw new CommandFailed(ifItFails + failed.getCause());
        } catch (ReflectiveOperationException | LinkageError absent) {
            throw missing(command, absent);
        }
    }

    /** Runs an example. It takes the cluster and the user from the same variables as every other command. */
    private static int example(CommandTable.Row command, String[] words, Console console) {
        List<String> rest = new ArrayList<>(List.of(words));
        String endpoints = takeLocalEndpoints(rest, console).orElseGet(() -> takeEndpoints(rest, console));
        return line(command, console)
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setDefaultValueProvider(option -> ofEnvironment(option, endpoints, console))
                .execute(rest.toArray(String[]::new));
    }

    /** Removes {@code --endpoints}, and returns the endpoints with the scheme that kv's TLS settings give them. */
    static String takeEndpoints(List<String> words, Console console) {
        ConnectionOptions connection = new ConnectionOptions();
        connection.endpoints = take("--endpoints", words);
        return String.join(",", connection.policy(console).given());
    }

    private static int bench(CommandTable.Row command, String[] words, Console console) {
        List<String> rest = new ArrayList<>(List.of(words));
        if (rest.contains("load")) { // the other benchmarks start clusters of their own
            takeLocalEndpoints(rest, console).ifPresent(endpoints -> rest.add("--endpoints=" + endpoints));
        }
        return line(command, console).execute(rest.toArray(String[]::new));
    }

    /** Removes {@code --site} and {@code --node}, which other modules don't know, and returns the endpoints they mean. */
    static Optional<String> takeLocalEndpoints(List<String> words, Console console) {
        ConnectionOptions connection = new ConnectionOptions();
        connection.site = take("--site", words);
        connection.node = take("--node", words);
        if (!connection.isLocal()) {
            return Optional.empty();
        }
        connection.endpoints = take("--endpoints", words);
        return Optional.of(String.join(",", connection.endpoints(console).keySet()));
    }

    private static @Nullable String take(String option, List<String> words) {
        for (int at = 0; at < words.size(); at++) {
            if (words.get(at).startsWith(option + "=")) {
                return RawArgumentBytes.ofText(words.remove(at).substring(option.length() + 1));
            }
            if (words.get(at).equals(option) && at + 1 < words.size()) {
                words.remove(at);
                return RawArgumentBytes.ofText(words.remove(at));
            }
        }
        return null;
    }

    private static @Nullable String ofEnvironment(CommandLine.Model.ArgSpec option, String endpoints, Console console) {
        return switch (option instanceof CommandLine.Model.OptionSpec named ? named.longestName() : "") {
            case "--endpoints" -> endpoints;
            case "--standby", "--with" -> standby(console).orElse(null);
            case "--cacert" ->
                console.environment("LOCKSTEP_CACERT", "ETCDCTL_CACERT").orElse(null);
            case "--cert" ->
                console.environment("LOCKSTEP_CERT", "ETCDCTL_CERT").orElse(null);
            case "--key" -> console.environment("LOCKSTEP_KEY", "ETCDCTL_KEY").orElse(null);
            case "--user" -> user(console).orElse(null);
            default -> null;
        };
    }

    /** Returns the endpoints of the local site {@code b}, if it exists. */
    private static Optional<String> standby(Console console) {
        try {
            return LocalClusterFile.read(LocalSite.named(console.resolve(LocalClusterFile.FOLDER), "b")
                            .directory())
                    .map(cluster -> String.join(",", cluster.endpoints()));
        } catch (IOException unreadable) {
            return Optional.empty();
        }
    }

    private static Optional<String> user(Console console) {
        Optional<String> password = console.environment("LOCKSTEP_PASSWORD", "ETCDCTL_PASSWORD");
        return console.environment("LOCKSTEP_USER", "ETCDCTL_USER")
                .map(name -> password.map(secret -> name + ":" + secret).orElse(name));
    }

    public static CommandLine line(CommandTable.Row command, Console console) {
        if (command.type().startsWith("io.lockstep.console.") && isOnClassPath(command)) {
            return CommandTable.line(command, console); // these commands are built like those of this module
        }
        try {
            Object delegate =
                    Class.forName(command.type()).getDeclaredConstructor().newInstance();
            CommandErrorHandler errors = new CommandErrorHandler(console, false);
            return BooleanConverter.into(new CommandLine(delegate))
                    .setCommandName("kv " + command.name())
                    .setParameterExceptionHandler(errors)
                    .setExecutionExceptionHandler(errors);
        } catch (ReflectiveOperationException | LinkageError absent) {
            throw missing(command, absent);
        }
    }

    private static CommandFailed missing(CommandTable.Row command, Throwable why) {
        return new CommandFailed("\"kv " + command.name() + "\" is not part of this build (" + why
                + "): build it again with \"mvn package\"");
    }
}
