package io.lockstep.cli.local;

import io.lockstep.cli.command.Console;
import io.lockstep.cli.command.LocalSite;
import io.lockstep.cli.command.ProgressIndicator;
import io.lockstep.cli.usage.CommandFailed;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "down",
        description = "Stops the local cluster, and keeps its data.",
        footer = {
            "",
            "Without --site, all local sites are stopped. The cuts of \"kv cut\" end.",
            "",
            "Examples:",
            "  kv down",
            "  kv down --site b                       stops only site b",
            "  kv down --wipe                         also removes the data"
        })
final class DownCommand implements Callable<Integer> {
    @Mixin
    ClusterOptions cluster = new ClusterOptions();

    @Option(names = "--wipe", description = "Remove the data too.")
    boolean wipe;

    private final Console console;

    DownCommand(Console console) {
        this.console = console;
    }

    @Override
    public Integer call() throws IOException {
        List<LocalSite> sites = new ArrayList<>(cluster.namedOrAll(console));
        Collections.reverse(sites); // standbys stop before their source
        if (sites.size() == 1) {
            stopOne(sites.get(0));
        } else {
            stopAll(sites);
        }
        return CommandFailed.DONE;
    }

    private void stopOne(LocalSite site) throws IOException {
        int stopped = stop(site);
        if (wipe) {
            console.printLine("stopped " + nodes(stopped) + (stopped == 1 ? "; its" : "; their") + " data is removed");
        } else if (stopped == 0) {
            console.printLine(
                    "no node runs; the data is in " + site.directory() + " (" + site.removal() + " removes it)");
        } else {
            console.printLine("stopped " + nodes(stopped) + "; the data stays in " + site.directory() + " ("
                    + site.command("up") + " starts again, " + site.removal() + " removes it)");
        }
    }

    private void stopAll(List<LocalSite> sites) throws IOException {
        for (LocalSite site : sites) {
            console.printLine("site " + site.name() + ": stopped " + nodes(stop(site)));
        }
        console.printLine(
                wipe
                        ? "their data is removed"
                        : "the data stays in " + cluster.directory(console) + " ("
                                + String.join(
                                        " and ",
                                        sites.stream()
                                                .map(site -> site.command("up"))
                                                .sorted()
                                                .toList())
                                + " start again, " + cluster.first(console).command("down --wipe") + " removes all)");
    }

    private static String nodes(int count) {
        return count + (count == 1 ? " node" : " nodes");
    }

    private int stop(LocalSite site) throws IOException {
        try (LocalCluster local = LocalCluster.open(site, console);
                ProgressIndicator _ = ProgressIndicator.of(console, "waiting for the nodes to stop")) {
            int stopped = local.stop();
            local.unarchived()
                    .ifPresent(line -> console.note(wipe ? LocalCluster.UNARCHIVED + ", which --wipe removes" : line));
            if (wipe) {
                local.wipe();
            }
            return stopped;
        }
    }
}
