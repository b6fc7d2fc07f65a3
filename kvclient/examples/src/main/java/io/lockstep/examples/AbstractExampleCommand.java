package io.lockstep.examples;

import io.lockstep.client.ClientException;
import io.lockstep.client.KvClient;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The base of the examples' commands: connects, runs the example, and reports a failure in one line. */
abstract class AbstractExampleCommand implements Callable<Integer> {
    private static final int DONE = 0;
    private static final int FAILED = 1;
    private static final int USAGE = 2;

    @Mixin
    ClusterOptions cluster = new ClusterOptions();

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Show this help.")
    boolean help;

    @Spec
    CommandSpec spec = CommandSpec.create();

    /** Runs the example and prints its results. Returns whether its invariant held. */
    abstract boolean run(KvClient client, PrintWriter out);

    @Override
    public final Integer call() {
        PrintWriter out = spec.commandLine().getOut();
        try (KvClient client = cluster.connect()) {
            return run(client, out) ? DONE : FAILED;
        } catch (ClientException failed) {
            return complain(
                    failed.getMessage() + " (" + failed.endpoint()
                            + "): is the cluster running? \"kv up\" starts one, and --endpoints selects another",
                    FAILED);
        } catch (TemporarySharedPrefix.NotConverged notConverged) {
            return complain(String.valueOf(notConverged.getMessage()), FAILED);
        } catch (IllegalArgumentException wrongOption) {
            return complain(String.valueOf(wrongOption.getMessage()), USAGE);
        } finally {
            out.flush();
        }
    }

    private int complain(String line, int exitCode) {
        spec.commandLine().getErr().println("kv: " + line.replace('\n', ' '));
        return exitCode;
    }

    /** Returns a printer that flushes each line, so that the user sees the progress. */
    static Consumer<String> lines(PrintWriter out) {
        return line -> {
            out.println(line);
            out.flush();
        };
    }

    static String verdict(boolean holds, String what) {
        return (holds ? "ok: " : "BROKEN: ") + what;
    }
}
