package io.lockstep.bench;

import io.lockstep.bench.load.GrpcConnections;
import io.lockstep.bench.load.LoadGenerator;
import io.lockstep.bench.load.LoadResult;
import io.lockstep.bench.load.LoadSpec;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Visibility;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Measures a server that is already running. */
@Command(
        name = "load",
        description = {
            "Send a load to a running server of the etcd v3 API, and measure throughput and latency. The server must"
                    + " allow calls without a password.",
            "",
            "Every load overwrites keys below bench/, even one that only reads. They stay until you run"
                    + " \"kv del bench/ --prefix\".",
            "",
            "Failed calls are a part of the result. The exit code is 1 only if no call of a load succeeds."
        })
final class LoadCommand extends MeasurementCommand {

    @Option(
            names = "--endpoints",
            split = ",",
            defaultValue = "127.0.0.1:2379",
            paramLabel = "HOST:PORT",
            description =
                    "Client addresses of the servers; the load is spread over all of them. Or name a node of \"kv up\" with --node.")
    List<String> endpoints = List.of();

    @Option(
            names = "--mix",
            split = ",",
            defaultValue = "put",
            paramLabel = "MIX",
            description =
                    "Loads to run: put, get, stale-get, txn-cas, range-100, stale-range-100, mixed, txn-100, txn-spread, put-4k, put-100k, list-500 or connect.")
    List<String> mixes = List.of();

    @Option(
            names = "--clients",
            split = ",",
            defaultValue = "64",
            paramLabel = "N",
            description = "Numbers of calls in flight; each number is a separate load.")
    List<Integer> clients = List.of();

    @Option(
            names = "--rate",
            paramLabel = "N",
            description = "Start this many calls a second without waiting for responses (open loop). Latency counts"
                    + " from a call's scheduled start. --clients is then ignored.")
    int ratePerSecond = 0;

    @Option(names = "--seconds", paramLabel = "S", description = "Measured time of each load.")
    int seconds = 10;

    @Option(names = "--warmup", paramLabel = "S", description = "Unmeasured time before each load.")
    int warmupSeconds = 3;

    @Option(
            names = "--connections",
            paramLabel = "N",
            showDefaultValue = Visibility.NEVER,
            description = "Total number of connections. Default: one for each client, with at least 1 and at most 4"
                    + " for each endpoint.")
    @Nullable
    Integer connections;

    @Mixin
    TlsFileOptions tls = new TlsFileOptions();

    @Mixin
    LoadOptions options = new LoadOptions();

    @Option(
            names = "--no-preload",
            description = "Do not write the keys before a load that reads them, for example at a standby. An earlier"
                    + " load must have written them, or the reads find nothing.")
    boolean noPreload;

    @Option(
            names = "--json",
            paramLabel = "FILE",
            showDefaultValue = Visibility.NEVER,
            description = "Also write the results to this file as JSON.")
    @Nullable
    Path json;

    /** The content of the JSON file. */
    record LoadReport(MachineInfo machine, List<String> endpoints, LoadSpec.KeySpec keys, List<LoadResult> results) {}

    @Override
    boolean measure() throws IOException, InterruptedException {
        List<LoadSpec> specs = checked(() -> options.loads(mixes, clients, ratePerSecond, warmupSeconds, seconds));
        specs.forEach(spec -> checked(spec.mix()::requirePlain));
        LoadSpec.Target target = checked(() -> target(specs));
        requireWritable("--json", json);
        LoadGenerator generator = new LoadGenerator(own(new GrpcConnections(target)));
        List<LoadSpec> reading =
                specs.stream().filter(spec -> spec.mix().reads()).toList();
        if (!noPreload && !reading.isEmpty()) {
            printLine("writing %d keys below bench/", options.keys);
            generator.preload(reading);
        }
        List<LoadResult> results = new ArrayList<>();
        for (LoadSpec spec : specs) {
            results.add(generator.run(spec));
        }
        printLine(LoadTable.of(results));
        results.stream()
                .filter(result -> result.failed() > 0)
                .forEach(result -> printNote(result.mix() + ": " + result.failed() + " calls failed, the first with "
                        + result.firstError()));
        results.stream()
                .filter(result -> result.operations() == 0 && result.failed() == 0)
                .forEach(result -> printNote(result.mix() + ": no call ended in time; raise --seconds"));
        if (results.stream()
                .anyMatch(result -> result.operations() == 0 && result.errors().containsKey("UNAVAILABLE"))) {
            printNote("check --endpoints, and --cacert, --cert and --key if the servers use TLS");
        }
        if (json != null) {
            writeJson(json, new LoadReport(MachineInfo.now(), target.endpoints(), options.keySpec(), results));
        }
        return results.stream().allMatch(result -> result.operations() > 0);
    }

    private LoadSpec.Target target(List<LoadSpec> specs) {
        int most = specs.stream().mapToInt(LoadSpec::mostOutstanding).max().orElse(1);
        int count = connections == null ? LoadSpec.Target.connectionsFor(endpoints, most) : connections;
        return new LoadSpec.Target(endpoints, count, tls.contextFor(endpoints));
    }
}
