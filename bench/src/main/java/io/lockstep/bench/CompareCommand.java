package io.lockstep.bench;

import io.lockstep.bench.compare.Comparison;
import io.lockstep.bench.compare.ServerSystem;
import io.lockstep.bench.load.LoadFailedException;
import io.lockstep.bench.load.LoadSpec;
import io.lockstep.bench.load.Mix;
import io.lockstep.harness.cluster.LoopbackCluster;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Starts two systems in turn and compares them. */
@Command(
        name = "compare",
        description = "Start three nodes each of Lockstep and etcd, load them in turn, and print the ratios.",
        mixinStandardHelpOptions = true,
        sortOptions = false)
final class CompareCommand implements Callable<Integer> {
    private static final int MAX_PAIRS = 100;

    @Spec
    @SuppressWarnings("NullAway.Init") // set by picocli
    CommandSpec command;

    @Option(
            names = "--pairs",
            defaultValue = "3",
            paramLabel = "N",
            description = "Number of runs of each load on each system. Default: ${DEFAULT-VALUE}.")
    int pairs;

    @Option(
            names = "--seconds",
            defaultValue = "10",
            paramLabel = "S",
            description = "Measured time of each run. Default: ${DEFAULT-VALUE}.")
    int seconds;

    @Option(
            names = "--warmup",
            defaultValue = "5",
            paramLabel = "S",
            description = "Unmeasured time before each run. Default: ${DEFAULT-VALUE}.")
    int warmupSeconds;

    @Option(
            names = "--first-warmup",
            defaultValue = "90",
            paramLabel = "S",
            description = "Time for which each system is warmed up under load before the first run."
                    + " Default: ${DEFAULT-VALUE}.")
    int firstWarmupSeconds;

    @Option(
            names = "--clients",
            split = ",",
            defaultValue = "1,64,256",
            paramLabel = "N",
            description = "Numbers of calls in flight; each number is a separate load. Default: ${DEFAULT-VALUE}.")
    List<Integer> clients = List.of();

    @Option(
            names = "--rate",
            defaultValue = "0",
            paramLabel = "N",
            description = "Start this many calls a second, as in \"kv bench load\". --clients is then ignored.")
    int ratePerSecond;

    @Option(
            names = "--mix",
            split = ",",
            defaultValue = "put,get,stale-get",
            paramLabel = "MIX",
            description = "Loads to run, as in \"kv bench load\". Default: ${DEFAULT-VALUE}.")
    List<String> mixes = List.of();

    @Option(
            names = "--subject",
            defaultValue = "lockstep",
            paramLabel = "SYSTEM",
            description = "System to measure: lockstep, lockstep=OPTIONS (with more JVM options; -cp selects another"
                    + " build), patched=FILE (Lockstep with a patch of its sources), etcd, etcd=BINARY, zookeeper or"
                    + " null. Default: ${DEFAULT-VALUE}.")
    String subject = "lockstep";

    @Option(
            names = "--peer",
            defaultValue = "etcd",
            paramLabel = "SYSTEM",
            description = "System to compare with, named as for --subject. etcd is found through ETCD_BIN or the PATH."
                    + " Default: ${DEFAULT-VALUE}.")
    String peer = "etcd";

    @Option(names = "--followers", description = "Send calls only to the followers.")
    boolean followers;

    @Option(
            names = "--no-ceiling",
            description = "Do not measure the null server, which answers from memory and so shows the highest"
                    + " possible rate.")
    boolean noCeiling;

    @Option(
            names = "--java-options",
            defaultValue = ServerOptions.JAVA_OPTIONS,
            paramLabel = "OPTIONS",
            description = "JVM options of each Lockstep node. Default: those of \"kv node\".")
    String javaOptions = "";

    @Option(
            names = "--dir",
            defaultValue = ServerOptions.FOLDER,
            paramLabel = "FOLDER",
            description = "Folder (default: ${DEFAULT-VALUE}) for the servers' data, on the disk that you want to"
                    + " measure.")
    Path folder = Path.of(ServerOptions.FOLDER);

    @Mixin
    LoadOptions options = new LoadOptions();

    @Option(names = "--json", paramLabel = "FILE", description = "Also write all results to this file as JSON.")
    @Nullable
    Path json;

    @Option(names = "--html", paramLabel = "FILE", description = "Also write a page with charts to this file.")
    @Nullable
    Path html;

    /** The content of the JSON file. */
    record Report(
            Machine machine,
            LoadSpec.KeySpec keys,
            int warmupSeconds,
            List<CompareTable.Ratio> ratios,
            List<Comparison.Pair> pairs,
            Comparison.@Nullable Run ceiling) {}

    @Override
    public Integer call() throws IOException, InterruptedException {
        PrintWriter out = command.commandLine().getOut();
        PrintWriter err = command.commandLine().getErr();
        List<LoadSpec> loads = loads();
        ServerSystem subjectSystem = system(subject);
        ServerSystem peerSystem = system(peer);
        for (ServerSystem system : List.of(subjectSystem, peerSystem)) {
            requireServed(loads, system);
            if (followers && !system.hasFollowers()) {
                throw new ParameterException(
                        command.commandLine(), "--followers: " + system.label() + " has none that could be told apart");
            }
        }
        int systems = noCeiling ? 2 : 3;
        int runs = 2 * pairs + systems - 2;
        out.printf(
                "%d pairs of %d loads: about %d minutes%n",
                pairs,
                loads.size(),
                Math.max(1, (runs * loads.size() * (seconds + warmupSeconds) + systems * firstWarmupSeconds) / 60));
        out.flush();
        Comparison comparison = new Comparison(loads, firstWarmupSeconds, followers, folder.toAbsolutePath(), line -> {
            err.println(line);
            err.flush();
        });
        try {
            Comparison.Run ceiling = noCeiling ? null : comparison.run(new ServerSystem.Null());
            List<Comparison.Pair> measured = comparison.pairs(pairs, subjectSystem, peerSystem);
            for (int pair = 0; pair < pairs; pair++) {
                out.printf("pair %d of %d%n%s%n", pair + 1, pairs, CompareTable.pair(measured.get(pair)));
            }
            List<CompareTable.Ratio> ratios = CompareTable.ratios(measured, ceiling);
            out.printf("%s / %s%n%s", subjectSystem.label(), peerSystem.label(), CompareTable.of(ratios));
            out.flush();
            Machine machine = Machine.now();
            if (json != null) {
                JsonFile.write(json, new Report(machine, options.keySpec(), warmupSeconds, ratios, measured, ceiling));
            }
            if (html != null) {
                Files.writeString(html, ComparePage.of(machine, ratios, measured, ceiling));
            }
            return 0;
        } catch (LoadFailedException | LoopbackCluster.Failure e) {
            err.println(e.getMessage());
            return 1;
        }
    }

    private List<LoadSpec> loads() {
        if (pairs < 1 || pairs > MAX_PAIRS) {
            throw new ParameterException(
                    command.commandLine(), "--pairs is " + pairs + "; allowed are 1 to " + MAX_PAIRS);
        }
        if (firstWarmupSeconds < 0 || firstWarmupSeconds > LoadSpec.MAX_SECONDS) {
            throw new ParameterException(
                    command.commandLine(),
                    "--first-warmup is " + firstWarmupSeconds + "; allowed are 0 to " + LoadSpec.MAX_SECONDS);
        }
        try {
            return options.loads(mixes, clients, ratePerSecond, warmupSeconds, seconds);
        } catch (IllegalArgumentException e) {
            throw new ParameterException(command.commandLine(), e.getMessage(), e);
        }
    }

    private void requireServed(List<LoadSpec> loads, ServerSystem system) {
        for (LoadSpec load : loads) {
            if (!system.serves(load.mix())) {
                throw new ParameterException(
                        command.commandLine(),
                        "--mix: " + system.label() + " has no " + load.mix() + "; compare it by "
                                + Arrays.stream(Mix.values())
                                        .filter(system::serves)
                                        .map(Mix::label)
                                        .collect(Collectors.joining(", ")));
            }
        }
    }

    private ServerSystem system(String word) {
        try {
            return ServerSystem.named(word, List.of(javaOptions.trim().split("\\s+", -1)));
        } catch (IllegalArgumentException e) {
            throw new ParameterException(command.commandLine(), e.getMessage(), e);
        }
    }
}
