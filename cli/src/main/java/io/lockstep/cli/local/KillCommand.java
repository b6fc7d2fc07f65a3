package io.lockstep.cli.local;

import io.lockstep.cli.command.Console;
import io.lockstep.cli.command.Progress;
import io.lockstep.cli.usage.CommandFailed;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
        name = "kill",
        description = "Kills a node of the local cluster with SIGKILL, to simulate a crash.",
        footer = {
            "",
            "Examples:",
            "  kv kill 2",
            "  kv kill leader",
            "  kv start 2                             starts node 2 again"
        })
final class KillCommand implements Callable<Integer> {
    private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(10);

    @Mixin
    ClusterOptions cluster = new ClusterOptions();

    @Parameters(index = "0", paramLabel = "NODE", description = "The number of the node, or \"leader\".")
    String node = "";

    private final Console console;

    KillCommand(Console console) {
        this.console = console;
    }

    @Override
    public Integer call() throws IOException {
        try (LocalCluster local = LocalCluster.open(cluster.site(console), console)) {
            LocalNode target = node.equals("leader") ? leader(local) : local.node(node);
            Optional<Long> pid = target.kill();
            if (pid.isEmpty()) {
                throw new CommandFailed(target.name() + " does not run: " + back(local, target) + " starts it");
            }
            console.say("killed " + target.name() + " (pid " + pid.get() + "); back with " + back(local, target));
        }
        return CommandFailed.DONE;
    }

    private static String back(LocalCluster local, LocalNode node) {
        return local.site().command("start " + node.number());
    }

    private LocalNode leader(LocalCluster local) {
        OptionalInt leader;
        try (Readiness readiness = ClusterOptions.readiness(local, console);
                Progress unused = Progress.of(console, "waiting for a leader")) {
            leader = readiness.awaitLeader(ELECTION_TIMEOUT);
        }
        return local.node(Integer.toString(leader.orElseThrow(
                () -> new CommandFailed("no node leads: see " + local.site().command("status") + ", or name a node"))));
    }
}
