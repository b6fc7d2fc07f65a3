package io.lockstep.bench;

import static io.lockstep.bench.compare.NumberFormatting.figure;

import io.lockstep.bench.compare.MinMedianMax;
import io.lockstep.bench.compare.RoundResults;
import io.lockstep.bench.compare.SystemUnderTest;
import io.lockstep.bench.load.LoadFailedException;
import io.lockstep.bench.slow.Outcome;
import io.lockstep.bench.slow.RunSize;
import io.lockstep.bench.slow.Situation;
import io.lockstep.bench.slow.SituationRunner;
import io.lockstep.bench.slow.SituationTable;
import io.lockstep.harness.cluster.LoopbackCluster;
import io.lockstep.harness.cluster.ProbeLoad;
import io.lockstep.text.TextTable;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Visibility;
import picocli.CommandLine.Option;

/** Kills the leader repeatedly, and measures how long writes fail. It also runs the {@link Situation}s. */
@Command(
        name = "failover",
        description = {
            "Kill the leader repeatedly (SIGKILL), and measure how long writes fail.",
            "",
            "Exits with 1 if an acknowledged write is lost, or the median time is above --wanted.",
            "",
            "With --situations, measure kills, routine operations, slow disks, far or broken links, CPU limits or a"
                    + " crowd of clients instead, next to --peer."
                    + " All but kill, freeze, routine and crowd need root, and have their data in the temporary folder."
                    + " --dir keeps the members' logs."
                    + " Exits with 1 if --system misses a requirement or can't be measured; aims are only shown."
        })
final class FailoverCommand extends ClusterBenchCommand {
    private static final long TIMEOUT_SECONDS = 60;
    private static final long QUIET_MILLIS = 2_000;

    @Option(
            names = "--rounds",
            paramLabel = "N",
            description = "Number of times that the leader is killed, or a link breaks.")
    int rounds = 20;

    @Option(names = "--wanted", paramLabel = "MILLIS", description = "Highest acceptable median time without writes.")
    int wantedMillis = 2_000;

    @Option(
            names = "--situations",
            paramLabel = "NAME",
            split = ",",
            showDefaultValue = Visibility.NEVER,
            completionCandidates = SituationNames.class,
            description = "Situations to measure: all, a group such as leases, or some of ${COMPLETION-CANDIDATES}.")
    List<String> situations = new ArrayList<>();

    @Option(names = "--peer", paramLabel = "SYSTEM", description = "System to compare with in the situations, or none.")
    String peer = "etcd";

    @Option(
            names = "--seconds",
            paramLabel = "N",
            description = "Duration of a situation's measured load. The group cpu uses multiples of it.")
    int seconds = 10;

    @Option(
            names = "--steady-seconds",
            paramLabel = "N",
            description = "Duration of each situation of the group steady.")
    int steadySeconds = 600;

    @Option(
            names = "--backlog",
            paramLabel = "MIB",
            description = "Data that a member has missed in the group catchup, or is stored in routine.")
    int backlogMiB = 30;

    @Option(names = "--clients", paramLabel = "N", description = "Number of clients in the situation crowd.")
    int clients = 5_000;

    @Option(names = "--millicores", paramLabel = "N", description = "CPU limit of a member in the group cpu.")
    int millicores = 250;

    @Option(
            names = "--members",
            paramLabel = "N",
            description = "Number of members in the situations kill, freeze and routine.")
    int members = 3;

    @Option(names = "--tls", description = "Use TLS on both ports in the situations kill, freeze and routine.")
    boolean tls;

    @Option(
            names = "--upgrade-from",
            paramLabel = "SYSTEM",
            description = "Release that the situation routine starts with: installed=FOLDER, or none.")
    String upgradeFrom = "none";

    static final class SituationNames implements Iterable<String> {
        @Override
        public Iterator<String> iterator() {
            return Situation.labels().iterator();
        }
    }

    @Override
    boolean measure() throws IOException, InterruptedException {
        within("--rounds", rounds, 1, 1_000);
        if (situations.isEmpty()) {
            reject(
                    "needs --situations",
                    "--peer",
                    "--seconds",
                    "--steady-seconds",
                    "--backlog",
                    "--clients",
                    "--millicores",
                    "--members",
                    "--tls",
                    "--upgrade-from");
            return measureKills();
        }
        reject("does not apply to --situations, which have their own limits", "--wanted");
        return measureSituations();
    }

    private void reject(String reason, String... options) {
        for (String option : options) {
            if (command.commandLine().getParseResult().hasMatchedOption(option)) {
                throw usage(option + " " + reason);
            }
        }
    }

    private boolean measureSituations() throws IOException, InterruptedException {
        List<Situation> chosen = checked(() -> Situation.named(situations));
        RunSize size = checked(
                () -> new RunSize(rounds, seconds, steadySeconds, backlogMiB, clients, millicores, members, tls));
        if (!chosen.stream().allMatch(Situation::takesAnyCluster)) {
            reject("applies only to the situations kill, freeze and routine", "--members", "--tls");
        }
        if (!chosen.contains(Situation.ROUTINE)) {
            reject("needs the situation routine", "--upgrade-from");
        }
        SystemUnderTest older = upgradeFrom.equals("none") ? null : named(upgradeFrom);
        List<SystemUnderTest> systems = peer.equals("none") ? List.of(system()) : List.of(system(), named(peer));
        List<SituationRunner> runners = systems.stream()
                .map(system -> own(checked(() -> new SituationRunner(system, older, size, servers.folder()))))
                .toList();
        if (chosen.stream().anyMatch(Situation::needsSlowCluster)) {
            SituationRunner.requireMachine();
        }
        SituationTable table =
                new SituationTable(systems.stream().map(SystemUnderTest::label).toList());
        for (Situation situation : chosen) {
            long beginNanos = System.nanoTime();
            printLine("%s: %s", situation.label(), situation.description());
            List<Outcome> outcomes = new ArrayList<>();
            for (SituationRunner runner : runners) {
                Outcome outcome = runner.run(situation, line -> printLine("    %s, %s", runner.label(), line));
                printLine("  %s: %s", runner.label(), outcome.text());
                outcomes.add(outcome);
            }
            printLine("  %s (took %.0f s)%n", table.add(situation, outcomes), (System.nanoTime() - beginNanos) / 1e9);
        }
        printLine(table.text());
        return table.allMet();
    }

    private boolean measureKills() throws IOException, InterruptedException {
        LoopbackCluster cluster = start(system());
        ProbeLoad writer = own(ProbeLoad.start(connect(cluster, 1).channels(), ProbeLoad.Spec.STEADY_PUTS));
        RoundResults<Double> gaps = RoundResults.of(rounds, cluster, (same, round) -> {
            TimeUnit.MILLISECONDS.sleep(QUIET_MILLIS);
            int leader = cluster.leader();
            long killNanos = System.nanoTime();
            cluster.kill(leader);
            Duration pause = writer.awaitWriteSince(killNanos, Duration.ofSeconds(TIMEOUT_SECONDS))
                    .orElseThrow(() -> new LoadFailedException("no write has succeeded for " + TIMEOUT_SECONDS + " s"));
            double millis = pause.toNanos() / 1e6;
            printLine("%2d: killed the leader n%d; writes resumed after %,.0f ms", round, leader + 1, millis);
            cluster.restart(leader);
            cluster.awaitReady();
            return millis;
        });
        return verdict(MinMedianMax.of(gaps.results()), writer.stopAndVerify());
    }

    private boolean verdict(MinMedianMax gaps, ProbeLoad.Result written) {
        printLine(new TextTable("killed", "least ms", "median ms", "longest ms", "acknowledged", "unknown", "lost")
                .row(
                        (long) rounds,
                        figure("%,.0f", gaps.least()),
                        figure("%,.0f", gaps.median()),
                        figure("%,.0f", gaps.greatest()),
                        written.calls() - written.failed(),
                        written.failed(),
                        written.wrong()));
        return written.wrong() == 0 && gaps.median() <= wantedMillis;
    }
}
