package io.lockstep.cli.local;

import io.lockstep.cli.command.Console;
import io.lockstep.cli.usage.CommandFailed;
import java.io.IOException;
import java.util.Optional;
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
    @Mixin
    ClusterOptions cluster = new ClusterOptions();

    @Parameters(index = "0", paramLabel = "NODE", description = "A node, such as 3 or node3, or \"leader\".")
    String node = "";

    private final Console console;

    KillCommand(Console console) {
        this.console = console;
    }

    @Override
    public Integer call() throws IOException {
        try (LocalCluster local = LocalCluster.open(cluster.site(console), console)) {
            LocalNode target = ClusterOptions.node(node, local, console);
            Optional<Long> pid = target.kill();
            if (pid.isEmpty()) {
                throw new CommandFailed(target.name() + " does not run: " + back(local, target) + " starts it");
            }
            console.printLine(
                    "killed " + target.name() + " (pid " + pid.get() + "); restart it with " + back(local, target));
        }
        return CommandFailed.DONE;
    }

    private static String back(LocalCluster local, LocalNode node) {
        return local.site().command("start " + node.number());
    }
}
