package io.lockstep.cli.local;

import io.lockstep.cli.command.Console;
import io.lockstep.cli.command.LocalSite;
import io.lockstep.cli.command.ProgressIndicator;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.proto.fault.LinkFaultFormatter;
import io.lockstep.proto.fault.LinkFaults;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
        name = "heal",
        description = "Ends all cuts and delays of the local cluster.",
        footer = {
            "",
            "Without --site, all local sites are healed. The command returns when the running nodes have caught up.",
            "",
            "Examples:",
            "  kv heal",
            "  kv heal --site b"
        })
final class HealCommand implements Callable<Integer> {
    @Mixin
    ClusterOptions cluster = new ClusterOptions();

    private final Console console;

    HealCommand(Console console) {
        this.console = console;
    }

    @Override
    public Integer call() throws IOException {
        List<LocalSite> sites = cluster.namedOrAll(console);
        for (LocalSite site : sites) {
            try (LocalCluster local = LocalCluster.open(site, console)) {
                console.printLine((sites.size() > 1 ? "site " + site.name() + ": " : "") + heal(local) + absent(local));
            }
        }
        if (cluster.all(console).size() > 1) {
            console.note("this leaves the links between sites as they are: \"kv site heal\" ends a \"kv site cut\"");
        }
        return CommandFailed.DONE;
    }

    private String heal(LocalCluster local) throws IOException {
        if (isHealthy(local)) {
            return "nothing to heal: no link between the nodes is cut or slow";
        }
        try (LinkFaultController links = new LinkFaultController(local, LinkFaultController.CHANGE_TIMEOUT, console);
                ProgressIndicator _ = ProgressIndicator.of(console, "waiting for the nodes")) {
            links.change(LinkFaults.none(local.file().size()));
        }
        return "healed: the nodes reach each other again";
    }

    private static boolean isHealthy(LocalCluster local) {
        try {
            return local.faults().read().isEmpty();
        } catch (IOException damaged) {
            return false; // healing removes the file
        }
    }

    private static String absent(LocalCluster local) {
        List<Integer> absent = local.nodes().stream()
                .filter(node -> !node.isUp())
                .map(LocalNode::index)
                .toList();
        return absent.isEmpty()
                ? ""
                : "; " + local.site().command("start all") + " brings back " + LinkFaultFormatter.names(absent);
    }
}
