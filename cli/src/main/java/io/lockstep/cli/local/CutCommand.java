package io.lockstep.cli.local;

import io.lockstep.cli.command.Console;
import io.lockstep.cli.command.LocalSite;
import io.lockstep.cli.command.ProgressIndicator;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.cli.usage.DurationConverter;
import io.lockstep.proto.fault.LinkFaultFiles;
import io.lockstep.proto.fault.LinkFaultFormatter;
import io.lockstep.proto.fault.LinkFaults;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "cut",
        description = "Cuts nodes of the local cluster off from the others, to simulate a partition.",
        footer = {
            "",
            "The named nodes still reach each other, and clients reach all nodes. Cuts add up, and last until \"kv heal\" or"
                    + " \"kv down\". The command returns when the cut is in effect and the majority, if any, has a leader.",
            "",
            "Examples:",
            "  kv cut 3",
            "  kv cut leader",
            "  kv cut 4 5                             two of five nodes",
            "  kv cut 3 --delay 200ms                 slow links: a round trip takes 400 ms",
            "  kv heal                                ends all cuts and delays"
        })
final class CutCommand implements Callable<Integer> {
    @Mixin
    ClusterOptions cluster = new ClusterOptions();

    @Parameters(arity = "1..*", paramLabel = "NODE", description = "A node, such as 3 or node3, or \"leader\".")
    List<String> nodes = new ArrayList<>();

    @Option(
            names = "--delay",
            paramLabel = "TIME",
            converter = DurationConverter.class,
            description = "Delay each message by this time, from 1ms to 10s, instead of dropping it.")
    @Nullable
    Duration delay;

    private final Console console;

    CutCommand(Console console) {
        this.console = console;
    }

    @Override
    public Integer call() throws IOException {
        try (LocalCluster local = LocalCluster.open(cluster.site(console), console);
                LinkFaultController links =
                        new LinkFaultController(local, LinkFaultController.CHANGE_TIMEOUT, console)) {
            requireCuttable(local);
            if (!links.awaitOwnVoters()) {
                throw new CommandFailed(
                        "voters were added or removed, and only those of \"kv up\" can be cut, so nothing was cut: "
                                + howToRestoreVoters(local));
            }
            Set<Integer> named = new TreeSet<>();
            for (String word : nodes) {
                named.add(ClusterOptions.node(word, local, console).index());
            }
            LinkFaults before = local.faults().read();
            LinkFaults after = add(named, before, local.site());
            try (ProgressIndicator _ = ProgressIndicator.of(console, "waiting for the nodes")) {
                links.catchUp(before);
                links.change(after);
            }
            named.forEach(
                    node -> console.printLine(LinkFaultFiles.name(node) + " is " + LinkFaultFormatter.of(after, node)));
            console.printLine(
                    outcome(local, after) + "; undo with " + local.site().command("heal"));
        }
        return CommandFailed.DONE;
    }

    private static void requireCuttable(LocalCluster local) {
        LocalSite site = local.site();
        if (local.nodes().stream().allMatch(node -> node.pid().isEmpty())) {
            throw new CommandFailed("no node runs, so nothing was cut: " + site.command("up") + " starts the cluster");
        }
        for (LocalNode node : local.nodes()) {
            if (node.pid().isEmpty() && !FreePorts.isFree(local.file().peerPort(node.number()))) {
                throw new CommandFailed("a process that \"kv up\" did not start has the peer port of " + node.name()
                        + ", so nothing was cut: stop it, and run " + site.command("start " + node.number()));
            }
        }
    }

    private static String howToRestoreVoters(LocalCluster local) throws IOException {
        LocalSite site = local.site();
        return local.nodes().stream()
                .filter(node -> node.pid().isEmpty())
                .findFirst()
                .map(node -> "run " + site.command("start " + node.number()) + "; if " + node.name()
                        + " was removed and not replaced, " + site.command("recover --lost " + node.number())
                        + " adds it again")
                .orElse("undo that with \"kv member\"; as a last resort, " + site.removal()
                        + " deletes this cluster and all its data");
    }

    private LinkFaults add(Set<Integer> named, LinkFaults before, LocalSite site) {
        try {
            LinkFaults cut = before.cut(named);
            if (delay != null && cut.equals(before)) {
                throw new CommandFailed("the links of " + LinkFaultFormatter.names(List.copyOf(named))
                        + " are cut, so they can't be slow: run " + site.command("heal") + " first");
            }
            return delay == null ? cut : before.slow(named, delay);
        } catch (IllegalArgumentException impossible) {
            throw CommandFailed.usage(String.valueOf(impossible.getMessage()));
        }
    }

    private String outcome(LocalCluster local, LinkFaults faults) {
        List<Integer> majority = local.majority(faults);
        if (majority.isEmpty()) {
            return "no side has a majority, so only stale reads are answered";
        }
        if (!local.majority(faults.cuttingDelaysAbove(LinkFaultController.RELIABLE_DELAY))
                .equals(majority)) {
            return "links slower than " + LinkFaultController.RELIABLE_DELAY.toMillis()
                    + " ms may time out, and then act like a cut";
        }
        LinkFaults withoutSlowLinks = faults.cuttingDelaysAbove(Duration.ZERO);
        List<Integer> far = new ArrayList<>(faults.majority(any -> true));
        far.removeAll(withoutSlowLinks.majority(any -> true));
        if (delay == null || far.isEmpty()) {
            return LinkFaultFormatter.names(majority) + " have the majority and a leader";
        }
        String where = local.majority(withoutSlowLinks).isEmpty()
                ? "every node"
                : LinkFaultFormatter.names(far) + ", and elsewhere only while the leader is there";
        return "writes and linearizable reads wait for these links at " + where + "; stale reads do not";
    }
}
