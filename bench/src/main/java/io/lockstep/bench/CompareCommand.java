package io.lockstep.bench;

import io.lockstep.bench.compare.Comparison;
import io.lockstep.bench.compare.CpuStealTime;
import io.lockstep.bench.compare.LightLoadComparison;
import io.lockstep.bench.compare.PairedRatio;
import io.lockstep.bench.compare.SystemUnderTest;
import io.lockstep.bench.compare.WarmUp;
import io.lockstep.bench.crowd.CrowdComparison;
import io.lockstep.bench.crowd.CrowdLoad;
import io.lockstep.bench.crowd.CrowdRunner;
import io.lockstep.bench.kubernetes.KubernetesComparison;
import io.lockstep.bench.load.LoadSpec;
import io.lockstep.bench.load.WorkloadMix;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Visibility;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Starts two systems in turn and compares them. */
@Command(
        name = "compare",
        description = "Start three nodes each of Lockstep and etcd, load them in turn, and print the ratios.")
final class CompareCommand extends MeasurementCommand {
    private static final int MAX_PAIRS = 100;
    private static final int LIGHT_PAIRS = 40;
    private static final int PAIRS_FOR_AN_INTERVAL = 10;
    private static final List<String> NOT_WITH_LIGHT =
            List.of("--seconds", "--warmup", "--clients", "--rate", "--mix", "--followers", "--html");
    private static final List<String> NOT_WITH_CROWDS_OR_KUBERNETES = List.of(
            "--light",
            "--pairs",
            "--first-warmup",
            "--rate",
            "--mix",
            "--many-keys",
            "--followers",
            "--no-ceiling",
            "--keys",
            "--value-size",
            "--distribution",
            "--seed",
            "--json",
            "--html");
    private static final int CROWD_CLIENTS = 1_000;
    private static final int CROWD_SECONDS = 3;
    /** Large puts run without a compaction, and would fill the quota in a longer time. */
    private static final int MAX_CROWD_SECONDS = 30;

    @Option(
            names = "--light",
            description = "Measure one put at a time and 100 puts a second, in " + LIGHT_PAIRS
                    + " pairs of short turns, at the leader and at a follower. Each ratio gets an interval.")
    boolean light;

    @Option(
            names = "--crowds",
            paramLabel = "NAME",
            split = ",",
            showDefaultValue = Visibility.NEVER,
            completionCandidates = CrowdNames.class,
            description = "Measure clients that act at the same moment, each on its own connection: all, greedy,"
                    + " or some of ${COMPLETION-CANDIDATES}. By default --clients is then " + CROWD_CLIENTS
                    + ", and --warmup and --seconds are " + CROWD_SECONDS + ". Exits with 1 if --subject fails a call"
                    + " of a client that is not greedy.")
    List<String> crowds = new ArrayList<>();

    @Option(
            names = "--kubernetes",
            description = "Give new clusters a steady load like that of Kubernetes, all at the same time, and print"
                    + " their latency, CPU time and memory. By default --seconds is then "
                    + KubernetesComparison.DEFAULT_SECONDS + ". Exits with 1 if a call fails or an event is missed.")
    boolean kubernetes;

    @Option(
            names = "--also",
            paramLabel = "SYSTEM",
            showDefaultValue = Visibility.NEVER,
            description = "A further system for --kubernetes, named as for --subject. Can be repeated.")
    List<String> furtherSystems = new ArrayList<>();

    @Option(names = "--pairs", paramLabel = "N", description = "Number of warm runs of each load on each system.")
    int pairs = 3;

    @Option(names = "--seconds", paramLabel = "S", description = "Measured time of each run.")
    int seconds = 10;

    @Option(names = "--warmup", paramLabel = "S", description = "Unmeasured time before each warm run.")
    int warmupSeconds = 5;

    @Option(
            names = "--first-warmup",
            paramLabel = "S",
            description = "Time limit for warming up each load on each system. The warm-up ends sooner if the JIT"
                    + " compilers rest.")
    int firstWarmupSeconds = 90;

    @Option(
            names = "--clients",
            split = ",",
            defaultValue = "1,64,256",
            paramLabel = "N",
            description = "Numbers of calls in flight; each number is a separate load.")
    List<Integer> clients = List.of();

    @Option(
            names = "--rate",
            paramLabel = "N",
            description = "Start this many calls a second, as in \"kv bench load\". --clients is then ignored.")
    int ratePerSecond = 0;

    @Option(
            names = "--mix",
            split = ",",
            defaultValue = "put,get,stale-get",
            paramLabel = "MIX",
            description =
                    "Loads to run, as in \"kv bench load\". Further loads are watched-put, which also waits for the event at the key's watcher, and java-put, which uses the Java client.")
    List<String> mixes = List.of();

    @Option(
            names = "--subject",
            paramLabel = "SYSTEM",
            description =
                    "System to measure: lockstep, lockstep=OPTIONS (with more JVM options; -cp selects another"
                            + " build), installed=FOLDER (an unpacked tarball; JVM options may follow),"
                            + " patched=FILE (Lockstep with a patch of its sources), archiving (Lockstep with an archive in a folder), etcd, etcd=BINARY or null.")
    String subject = "lockstep";

    @Option(
            names = "--peer",
            paramLabel = "SYSTEM",
            description = "System to compare with, named as for --subject. etcd is found through ETCD_BIN or the PATH."
                    + " --crowds and --kubernetes also take none.")
    String peer = "etcd";

    @Option(
            names = "--many-keys",
            description = "Instead of --keys, use 100,000 keys; 20,000 for values of 4 KiB, and 1,000 for 100 KiB.")
    boolean manyKeys;

    @Option(names = "--followers", description = "Send calls only to the followers.")
    boolean followers;

    @Option(
            names = "--no-ceiling",
            description = "Do not measure the null server, which answers from memory and so shows the highest"
                    + " possible rate.")
    boolean noCeiling;

    @Mixin
    ServerOptions servers = new ServerOptions();

    @Mixin
    DeploymentOptions deployment = new DeploymentOptions();

    @Mixin
    LoadOptions options = new LoadOptions();

    @Option(
            names = "--json",
            paramLabel = "FILE",
            showDefaultValue = Visibility.NEVER,
            description = "Also write all results to this file as JSON.")
    @Nullable
    Path json;

    @Option(
            names = "--html",
            paramLabel = "FILE",
            showDefaultValue = Visibility.NEVER,
            description = "Also write a page with charts to this file.")
    @Nullable
    Path html;

    static final class CrowdNames implements Iterable<String> {
        @Override
        public Iterator<String> iterator() {
            return CrowdLoad.labels().iterator();
        }
    }

    /** The content of the JSON file. */
    record CompareReport(
            MachineInfo machine,
            LoadSpec.KeySpec keys,
            int warmupSeconds,
            List<CompareTable.Ratio> ratios,
            List<Comparison.Pair> pairs,
            Comparison.@Nullable Run ceiling,
            Comparison.Pair cold,
            List<WarmUp> warmUps,
            List<String> warnings) {}

    /** The same with {@code --light}. */
    record LightReport(MachineInfo machine, LoadSpec.KeySpec keys, List<PairedRatio> ratios, List<WarmUp> warmUps) {}

    @Override
    boolean measure() throws IOException, InterruptedException {
        if (kubernetes) {
            compareKubernetes();
            return true;
        }
        if (!furtherSystems.isEmpty()) {
            throw usage("--also needs --kubernetes: the other loads compare only --subject and --peer");
        }
        if (!crowds.isEmpty()) {
            return compareCrowds();
        }
        within("--pairs", pairs, 1, MAX_PAIRS);
        within("--first-warmup", firstWarmupSeconds, 0, LoadSpec.MAX_SECONDS);
        List<LoadSpec> loads = checked(() -> {
            if (manyKeys) {
                options.useManyKeys();
            }
            return light
                    ? options.loads(List.of(WorkloadMix.PUT.label()), List.of(1), 0, 0, 1)
                    : options.loads(mixes, clients, ratePerSecond, warmupSeconds, seconds);
        });
        SystemUnderTest subjectSystem = checked(() -> servers.named(subject));
        SystemUnderTest peerSystem = checked(() -> servers.named(peer));
        for (SystemUnderTest system : List.of(subjectSystem, peerSystem)) {
            if (followers && !system.hasFollowers()) {
                throw usage("--followers: " + system.label() + " does not report which members are followers");
            }
            if (light && !system.hasFollowers()) {
                throw usage("--light: " + system.label() + " does not name its leader; use --clients 1");
            }
        }
        requireWritable("--json", json);
        requireWritable("--html", html);
        List<SystemUnderTest> both = deployment.apply(List.of(subjectSystem, peerSystem), servers.folder(), this);
        CpuStealTime start = CpuStealTime.now();
        if (light) {
            compareLight(loads.get(0), both.get(0), both.get(1));
        } else {
            compare(loads, both.get(0), both.get(1));
        }
        printLine("%s", CpuStealTime.now().since(start));
        return true;
    }

    private boolean isGiven(String option) {
        return command.commandLine().getParseResult().hasMatchedOption(option);
    }

    private void rejectWith(String mode, List<String> others) {
        others.stream().filter(this::isGiven).findFirst().ifPresent(option -> {
            throw usage(mode + " has its own loads and its own table: leave out " + option);
        });
    }

    private void compareKubernetes() throws IOException, InterruptedException {
        rejectWith("--kubernetes", NOT_WITH_CROWDS_OR_KUBERNETES);
        rejectWith("--kubernetes", List.of("--crowds", "--clients", "--warmup"));
        int length = isGiven("--seconds") ? seconds : KubernetesComparison.DEFAULT_SECONDS;
        within("--seconds", length, 1, KubernetesComparison.MAX_SECONDS);
        List<SystemUnderTest> systems = Stream.concat(
                        peer.equals("none") ? Stream.of(subject) : Stream.of(peer, subject), furtherSystems.stream())
                .map(name -> realCluster("--kubernetes", name))
                .toList();
        CpuStealTime start = CpuStealTime.now();
        String report = new KubernetesComparison(length, servers.folder(), this::own, this::printNote)
                .run(deployment.apply(systems, servers.folder(), this));
        printLine("%s%n%s", report, CpuStealTime.now().since(start));
    }

    private boolean compareCrowds() throws IOException, InterruptedException {
        rejectWith("--crowds", NOT_WITH_CROWDS_OR_KUBERNETES);
        rejectWith("--crowds", List.of("--tls", "--millicores"));
        List<Integer> sizes = isGiven("--clients") ? clients : List.of(CROWD_CLIENTS);
        sizes.forEach(size -> within("--clients", size, 1, CrowdLoad.MAX_CLIENTS));
        within("--warmup", warmupSeconds, 0, MAX_CROWD_SECONDS);
        within("--seconds", seconds, 1, MAX_CROWD_SECONDS);
        CrowdComparison comparison =
                new CrowdComparison(checked(() -> CrowdLoad.named(crowds)), sizes, line -> printLine("%s", line));
        SystemUnderTest subjectSystem = realCluster("--crowds", subject);
        SystemUnderTest peerSystem = peer.equals("none") ? null : realCluster("--crowds", peer);
        boolean allServed = measureCrowds(comparison, subjectSystem);
        if (peerSystem != null) {
            measureCrowds(comparison, peerSystem);
        }
        printLine(comparison.table());
        return allServed;
    }

    private SystemUnderTest realCluster(String mode, String name) {
        SystemUnderTest system = checked(() -> servers.named(name));
        if (!system.hasFollowers()) {
            throw usage(mode + " can't measure " + system.label() + ": choose lockstep or etcd");
        }
        return system;
    }

    private boolean measureCrowds(CrowdComparison comparison, SystemUnderTest system)
            throws IOException, InterruptedException {
        int warmup = isGiven("--warmup") ? warmupSeconds : CROWD_SECONDS;
        int length = isGiven("--seconds") ? seconds : CROWD_SECONDS;
        try (CrowdRunner runner = new CrowdRunner(system, servers.folder(), warmup, length)) {
            return comparison.measure(system.label(), runner);
        }
    }

    private void compareLight(LoadSpec lone, SystemUnderTest subjectSystem, SystemUnderTest peerSystem)
            throws IOException, InterruptedException {
        rejectWith("--light", NOT_WITH_LIGHT);
        int count = isGiven("--pairs") ? pairs : LIGHT_PAIRS;
        LightLoadComparison.Result result = new LightLoadComparison(
                        lone, count, firstWarmupSeconds, servers.folder(), this::printNote)
                .run(subjectSystem, peerSystem);
        if (count < PAIRS_FOR_AN_INTERVAL) {
            printNote(
                    "with fewer than " + PAIRS_FOR_AN_INTERVAL + " pairs the intervals are too narrow: raise --pairs");
        }
        printLine(
                "cold%n%s",
                PairedRatio.table(subjectSystem.label(), peerSystem.label(), "range of the starts", result.cold()));
        printLine(
                "warm%n%s",
                PairedRatio.table(subjectSystem.label(), peerSystem.label(), "95 % interval", result.warm()));
        unfinished(result.warmUps()).forEach(line -> printLine("%s", line));
        if (json != null) {
            List<PairedRatio> ratios = Stream.concat(result.warm().stream(), result.cold().stream())
                    .toList();
            writeJson(json, new LightReport(MachineInfo.now(), lone.keys(), ratios, result.warmUps()));
        }
    }

    private void compare(List<LoadSpec> loads, SystemUnderTest subjectSystem, SystemUnderTest peerSystem)
            throws IOException, InterruptedException {
        int systems = noCeiling ? 2 : 3;
        int runs = 2 * pairs + systems;
        printLine(
                "pairs: %d, loads: %d, minutes: about %d, plus warm-ups and compactions",
                pairs, loads.size(), Math.max(1, runs * loads.size() * (seconds + warmupSeconds) / 60));
        Comparison comparison = new Comparison(loads, firstWarmupSeconds, followers, servers.folder(), this::printNote);
        Comparison.Run ceiling = noCeiling ? null : comparison.run(new SystemUnderTest.Null());
        Comparison.Result result = comparison.pairs(pairs, subjectSystem, peerSystem);
        report(result, ceiling, subjectSystem.label() + " / " + peerSystem.label());
    }

    private void report(Comparison.Result result, Comparison.@Nullable Run ceiling, String systems) throws IOException {
        List<Comparison.Pair> measured = result.warm();
        for (int pair = 0; pair < pairs; pair++) {
            printLine("pair %d of %d%n%s", pair + 1, pairs, CompareTable.pair(measured.get(pair)));
        }
        List<CompareTable.Ratio> ratios = CompareTable.ratios(measured, ceiling);
        printLine("%s, cold: the first run of each load%n%s", systems, CompareTable.of(List.of(result.cold()), null));
        printLine("%s, warm: medians (95 %% interval)%n%s", systems, CompareTable.of(measured, ceiling));
        MachineInfo machine = MachineInfo.now();
        List<String> warnings = new ArrayList<>(unfinished(result.warmUps()));
        warnings.addAll(CompareTable.generatorLimits(measured, machine.cores()));
        if (pairs < CompareTable.PAIRS_FOR_AN_INTERVAL) {
            warnings.add("intervals need --pairs " + CompareTable.PAIRS_FOR_AN_INTERVAL + " or more");
        }
        warnings.forEach(line -> printLine("%s", line));
        if (json != null) {
            writeJson(
                    json,
                    new CompareReport(
                            machine,
                            options.keySpec(),
                            warmupSeconds,
                            ratios,
                            measured,
                            ceiling,
                            result.cold(),
                            result.warmUps(),
                            warnings));
        }
        if (html != null) {
            Files.writeString(html, CompareHtmlReport.of(machine, warnings, measured, ceiling));
        }
    }

    private static List<String> unfinished(List<WarmUp> warmUps) {
        return warmUps.stream()
                .filter(warmUp -> !warmUp.rested())
                .map(WarmUp::summary)
                .toList();
    }
}
