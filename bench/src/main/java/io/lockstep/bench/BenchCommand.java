package io.lockstep.bench;

import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code kv bench}. */
@Command(
        name = "bench",
        description = "Measure a server of the etcd v3 API, or compare two systems.",
        mixinStandardHelpOptions = true,
        subcommands = {
            LoadCommand.class,
            CompareCommand.class,
            LargeDatasetCommand.class,
            FailoverCommand.class,
            StandbyCommand.class,
            SharedPrefixCommand.class,
            MicroCommand.class,
            NullServerCommand.class
        })
public final class BenchCommand implements Runnable {
    @Spec
    @SuppressWarnings("NullAway.Init") // set by picocli
    CommandSpec command;

    @Override
    public void run() {
        throw new ParameterException(
                command.commandLine(),
                "name a benchmark: load, compare, large, failover, standby, sharing, micro or null-server");
    }

    /** Runs the benchmarks without the rest of {@code kv}. The null server's process starts here. */
    public static void main(String[] args) {
        CommandLine commandLine = new CommandLine(new BenchCommand());
        commandLine.setParameterExceptionHandler((error, arguments) -> {
            error.getCommandLine().getErr().println(error.getMessage() + " (see --help)");
            return ExitCode.USAGE;
        });
        System.exit(commandLine.execute(args));
    }
}
