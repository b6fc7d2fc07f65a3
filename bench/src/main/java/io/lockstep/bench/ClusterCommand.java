package io.lockstep.bench;

import io.grpc.StatusRuntimeException;
import io.lockstep.bench.compare.ServerSystem;
import io.lockstep.bench.load.LoadFailedException;
import io.lockstep.bench.load.LoadResult;
import io.lockstep.bench.load.LoadSpec;
import io.lockstep.bench.load.Mix;
import io.lockstep.harness.cluster.LoopbackCluster;
import io.lockstep.text.TextTable;
import java.io.IOException;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The base of the commands that start a cluster of one system and measure it. */
abstract class ClusterCommand implements Callable<Integer> {
    @Spec
    @SuppressWarnings("NullAway.Init") // set by picocli
    CommandSpec command;

    @Mixin
    ServerOptions servers = new ServerOptions();

    /** A measurement on a running cluster. Returns true if the cluster met the command's criteria. */
    interface Measurement {
        boolean on(LoopbackCluster cluster) throws IOException, InterruptedException;
    }

    /** Starts a cluster of the system. */
    interface Start {
        LoopbackCluster cluster() throws IOException, InterruptedException;
    }

    /** Starts a cluster, measures it, and removes it. Prints a failure as one line, and returns the exit code. */
    final int measure(ServerSystem system, long linkBytesPerSecond, Measurement measurement)
            throws IOException, InterruptedException {
        return measure(system, () -> LoopbackCluster.start(system, servers.folder(), linkBytesPerSecond), measurement);
    }

    final int measure(ServerSystem system, Start start, Measurement measurement)
            throws IOException, InterruptedException {
        try (LoopbackCluster cluster = start.cluster()) {
            return measurement.on(cluster) ? 0 : 1;
        } catch (LoadFailedException | LoopbackCluster.Failure e) {
            return failed(String.valueOf(e.getMessage()));
        } catch (StatusRuntimeException e) {
            return failed(system.label() + "  failed a call:  " + e.getMessage());
        }
    }

    final int failed(String why) {
        command.commandLine().getErr().println(why);
        return 1;
    }

    final int measure(Measurement measurement) throws IOException, InterruptedException {
        return measure(servers.system(command), 0, measurement);
    }

    final LoadSpec load(Mix mix, int clients, int ratePerSecond, int warmupSeconds, int seconds, LoadOptions options) {
        return checked(() -> new LoadSpec(
                mix, clients, ratePerSecond, warmupSeconds, seconds, mix.keys(options.keySpec()), options.seed));
    }

    /** Builds a value from the options, and turns an invalid option into a usage error. */
    final <T> T checked(Supplier<T> made) {
        try {
            return made.get();
        } catch (IllegalArgumentException e) {
            throw new ParameterException(command.commandLine(), e.getMessage(), e);
        }
    }

    final void within(String option, int value, int least, int most) {
        if (value < least || value > most) {
            throw new ParameterException(
                    command.commandLine(),
                    String.format(Locale.ROOT, "%s is %d; allowed are %d to %d", option, value, least, most));
        }
    }

    /** Prints a line and flushes it, so that the user sees the progress. */
    final void say(String format, Object... values) {
        command.commandLine().getOut().printf(Locale.ROOT, format + "%n", values);
        command.commandLine().getOut().flush();
    }

    final void say(TextTable table) {
        command.commandLine().getOut().print(table);
        command.commandLine().getOut().flush();
    }

    /** Returns an empty table of put latencies; {@link #row} adds one scenario. */
    static TextTable tableOfPuts() {
        return new TextTable("puts", "seconds", "per second", "p50 ms", "p99 ms", "longest ms", "failed");
    }

    static void row(TextTable table, String what, LoadResult result) {
        LoadResult.Latency latency = result.latencyMicros();
        table.row(
                what,
                figure("%,.1f", result.seconds()),
                figure("%,.0f", result.perSecond()),
                figure("%,.1f", latency.p50() / 1_000),
                figure("%,.1f", latency.p99() / 1_000),
                figure("%,.0f", latency.max() / 1_000),
                figure(result.failed()));
    }

    static String figure(String format, double value) {
        return String.format(Locale.ROOT, format, value);
    }

    static String figure(long value) {
        return String.format(Locale.ROOT, "%,d", value);
    }
}
