package io.lockstep.bench;

import io.lockstep.bench.compare.ServerSystem;
import io.lockstep.bench.compare.Spread;
import io.lockstep.bench.load.Caller;
import io.lockstep.bench.load.JavaClients;
import io.lockstep.bench.load.LoadGenerator;
import io.lockstep.bench.load.LoadResult;
import io.lockstep.bench.load.LoadSpec;
import io.lockstep.bench.load.Mix;
import io.lockstep.harness.cluster.LoopbackCluster;
import io.lockstep.text.TextTable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToDoubleFunction;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Compares the Java client on Lockstep with jetcd on etcd. */
@Command(
        name = "client",
        description = {
            "Measure the Java client next to jetcd on etcd.",
            "",
            "The loads take turns: puts with 1,000 in flight and with one, as numbered writes and as plain calls, and additions to one key by 50 clients. Exits with 1 if a call fails."
        },
        mixinStandardHelpOptions = true,
        sortOptions = false)
final class JavaClientCommand extends ClusterCommand {
    private static final int IN_FLIGHT = 1_000;
    private static final int ADDERS = 50;

    @Option(
            names = "--peer",
            defaultValue = "etcd",
            paramLabel = "SYSTEM",
            description = "System that jetcd uses. Default: ${DEFAULT-VALUE}.")
    String peer = "etcd";

    @Option(
            names = "--rounds",
            defaultValue = "5",
            paramLabel = "N",
            description = "Number of runs of each load. Default: ${DEFAULT-VALUE}.")
    int rounds;

    @Option(
            names = "--seconds",
            defaultValue = "3",
            paramLabel = "S",
            description = "Measured time of each run. Default: ${DEFAULT-VALUE}.")
    int seconds;

    @Option(
            names = "--first-warmup",
            defaultValue = "20",
            paramLabel = "S",
            description = "Unmeasured time of each load before the first round. Default: ${DEFAULT-VALUE}.")
    int warmupSeconds;

    @Mixin
    LoadOptions options = new LoadOptions();

    private record Load(String name, Caller caller, int inFlight, List<LoadResult> results) {
        Load(String name, Caller caller, int inFlight) {
            this(name, caller, inFlight, new ArrayList<>());
        }

        Spread of(ToDoubleFunction<LoadResult> figure) {
            return Spread.of(results.stream().map(figure::applyAsDouble).toList());
        }

        long failed() {
            return results.stream().mapToLong(LoadResult::failed).sum();
        }
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        within("--rounds", rounds, 1, 100);
        within("--seconds", seconds, 1, LoadSpec.MAX_SECONDS);
        within("--first-warmup", warmupSeconds, 0, LoadSpec.MAX_SECONDS);
        ServerSystem other = servers.named(peer, command);
        return measure(ours -> {
            try (LoopbackCluster theirs = LoopbackCluster.start(other, servers.folder());
                    Caller jetcd = JavaClients.jetcd(theirs.endpoints());
                    Caller numbered = JavaClients.lockstep(ours.endpoints(), true);
                    Caller plain = JavaClients.lockstep(ours.endpoints(), false);
                    Caller adders = JavaClients.adding(ours.endpoints(), ADDERS)) {
                List<Load> loads = List.of(
                        new Load("put, jetcd on " + other.label(), jetcd, IN_FLIGHT),
                        new Load("put, numbered", numbered, IN_FLIGHT),
                        new Load("put, plain", plain, IN_FLIGHT),
                        new Load("add, " + ADDERS + " clients", adders, ADDERS),
                        new Load("put, numbered", numbered, 1),
                        new Load("put, plain", plain, 1));
                run(loads, List.of(ours, theirs));
                say(table(loads));
                return loads.stream().allMatch(each -> each.failed() == 0);
            }
        });
    }

    private void run(List<Load> loads, List<LoopbackCluster> clusters) throws IOException, InterruptedException {
        for (int round = warmupSeconds > 0 ? 0 : 1; round <= rounds; round++) {
            for (Load each : loads) {
                LoadResult result = new LoadGenerator(each.caller())
                        .run(load(Mix.PUT, each.inFlight(), 0, 0, round == 0 ? warmupSeconds : seconds, options));
                if (round > 0) {
                    each.results().add(result);
                }
                for (LoopbackCluster cluster : clusters) {
                    cluster.settle();
                }
            }
        }
    }

    private TextTable table(List<Load> loads) {
        TextTable table = new TextTable(
                "median of " + rounds,
                "in flight",
                "a second",
                "lowest",
                "highest",
                "jetcd = 1",
                "p50 ms",
                "p99 ms",
                "failed");
        double ofJetcd = loads.get(0).of(LoadResult::perSecond).median();
        for (Load each : loads) {
            Spread rate = each.of(LoadResult::perSecond);
            table.row(
                    each.name(),
                    figure(each.inFlight()),
                    figure("%,.0f", rate.median()),
                    figure("%,.0f", rate.least()),
                    figure("%,.0f", rate.greatest()),
                    each.inFlight() == IN_FLIGHT ? figure("%.1f", rate.median() / ofJetcd) : "",
                    figure(
                            "%,.2f",
                            each.of(result -> result.latencyMicros().p50()).median() / 1_000),
                    figure(
                            "%,.2f",
                            each.of(result -> result.latencyMicros().p99()).median() / 1_000),
                    figure(each.failed()));
        }
        return table;
    }
}
