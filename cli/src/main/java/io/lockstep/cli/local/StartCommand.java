package io.lockstep.cli.local;

import io.lockstep.cli.command.Console;
import io.lockstep.cli.command.ProgressIndicator;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.cli.usage.DurationConverter;
import io.lockstep.proto.fault.LinkFaults;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "start",
        description = "Restarts one stopped or paused node of the local cluster, or all of them.",
        footer = {"", "Examples:", "  kv start 2", "  kv start all"})
final class StartCommand implements Callable<Integer> {
    @Mixin
    ClusterOptions cluster = new ClusterOptions();

    @Parameters(index = "0", paramLabel = "NODE", description = "A node, such as 3 or node3, or \"all\".")
    String node = "";

    @Option(
            names = "--wait",
            paramLabel = "TIME",
            defaultValue = "3m",
            converter = DurationConverter.class,
            description = "How long to wait until the node serves requests. Default: 3m.")
    Duration timeout = Duration.ofMinutes(3);

    private final Console console;

    StartCommand(Console console) {
        this.console = console;
    }

    @Override
    public Integer call() throws IOException {
        try (LocalCluster local = LocalCluster.open(cluster.site(console), console)) {
            List<LocalNode> wanted = node.equals("all") ? local.nodes() : List.of(local.node(node));
            LinkFaults faults = local.faults().read();
            List<LocalNode> started = local.start(wanted);
            if (started.isEmpty()) {
                console.printLine(
                        node.equals("all")
                                ? "all nodes run already"
                                : wanted.get(0).name() + " runs already");
            }
            long running = local.nodes().stream().filter(LocalNode::isUp).count();
            if (running * 2 <= local.nodes().size()) {
                console.printLine(running + " of " + local.nodes().size() + " nodes run: no quorum, so only stale reads"
                        + " are answered; " + local.site().command("start all") + " starts the rest");
                return CommandFailed.DONE;
            }
            try (LinkFaultController links = new LinkFaultController(local, timeout, console);
                    ProgressIndicator _ = ProgressIndicator.of(console, "waiting for the nodes")) {
                links.awaitStarted(started, faults);
            }
        }
        return CommandFailed.DONE;
    }
}
