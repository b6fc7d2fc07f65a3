package io.lockstep.cli.local;

import io.lockstep.cli.command.Console;
import io.lockstep.cli.command.LocalClusterFile;
import io.lockstep.cli.command.LocalSite;
import io.lockstep.cli.command.ProgressIndicator;
import io.lockstep.cli.share.PrefixSharingSetup;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.cli.usage.DurationConverter;
import io.lockstep.client.ShareOptions;
import io.lockstep.client.SharedPrefix.Rule;
import io.lockstep.proto.fault.LinkFaults;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "up",
        description = "Starts a cluster on this machine, by default three nodes with their data in .lockstep.",
        footer = {
            "",
            "The client ports are 2379, 22379 and 32379, and with five nodes also 42379 and 52379. Each peer port is"
                    + " the client port plus one. If the cluster exists, the command starts its stopped nodes.",
            "",
            "With --site, the command starts a second cluster as a standby of the first, on free ports from 12379 up."
                    + " With --share, that cluster accepts writes instead, and shares a prefix with the first site and its peers.",
            "",
            "If the other site has authentication enabled, set LOCKSTEP_SITE_USER and LOCKSTEP_SITE_PASSWORD_FILE"
                    + " whenever you start the nodes. They take the place of --site-user and --site-password-file.",
            "",
            "Examples:",
            "  kv up",
            "  kv up --nodes 5",
            "  kv up --site b                         a standby; try: kv get greeting --site b --consistency stale",
            "  kv up --site b --share carts/          a second site that writes",
            "  kv up --client-ports 5000,5010,5020 --dir /tmp/other"
        })
final class UpCommand implements Callable<Integer> {
    private static final List<Integer> PORTS = List.of(2379, 22379, 32379, 42379, 52379);
    private static final int DEFAULT_NODES = 3;

    @Mixin
    ClusterOptions cluster = new ClusterOptions();

    @Option(names = "--nodes", paramLabel = "N", description = "The number of nodes: 1, 3 or 5. Default: 3.")
    @Nullable
    Integer nodes;

    @Option(
            names = "--client-ports",
            paramLabel = "PORT[,...]",
            split = ",",
            description = "The client port of each node. Its peer port is the next higher port.")
    @Nullable
    List<Integer> clientPorts;

    @Option(
            names = "--wait",
            paramLabel = "TIME",
            defaultValue = "3m",
            converter = DurationConverter.class,
            description = "How long to wait until every node serves requests. Default: 3m.")
    Duration timeout = Duration.ofMinutes(3);

    @Option(
            names = "--share",
            paramLabel = "PREFIX",
            description = "Make the site of --site share this prefix, instead of being a standby.")
    @Nullable
    String share;

    @Option(
            names = "--conflicts",
            paramLabel = "RULE",
            description =
                    "With --share: newest or keep, as for \"kv site share\". Default: the rule of the peers, or keep.")
    @Nullable
    Rule rule;

    @Option(
            names = "--archive",
            paramLabel = "URL",
            description =
                    "Archive all changes of this site from now on, in a folder or at s3://BUCKET/PREFIX. \"\" ends that.")
    @Nullable
    String archive;

    @Option(
            names = "--archive-key-file",
            paramLabel = "FILE",
            description = "Encrypt the archive with this key from now on. Default with --archive: the variable"
                    + " LOCKSTEP_ARCHIVE_KEY_FILE.")
    @Nullable
    String keyFile;

    private final Console console;

    UpCommand(Console console) {
        this.console = console;
    }

    @Override
    public Integer call() throws IOException {
        LocalSite site = cluster.site(console);
        checkShare(site);
        Optional<List<Integer>> wanted = wantedPorts(site);
        LocalArchiveSettings wantedArchive =
                LocalArchiveSettings.in(site.directory()).with(archive, keyFile, console);
        if (archive != null || keyFile != null) {
            wantedArchive.check(site);
        }
        boolean isNew = LocalClusterFile.read(site.directory()).isEmpty();
        if (isNew && !site.isFirst()) {
            StandbySiteSetup.requireSource(site, share == null ? "follow" : "share with", console);
        }
        List<Integer> usual = wanted.isEmpty() && isNew ? ports(site, DEFAULT_NODES) : List.of();
        try (LocalCluster local = LocalCluster.openOrCreate(site, wanted, usual, console)) {
            if (isNew && share != null) {
                new SharingSiteSetup(site, console).writeMarkerFile();
            }
            useArchive(wantedArchive, local);
            LinkFaults faults = local.faults().read();
            List<LocalNode> started = local.start(local.nodes());
            if (started.isEmpty()) {
                console.printLine("the cluster in " + site.directory() + " already runs");
            }
            try (ReadinessCheck readiness = ClusterOptions.readiness(local, console);
                    LinkFaultController links = new LinkFaultController(local, timeout, console);
                    ProgressIndicator _ = ProgressIndicator.of(console, "waiting for the nodes")) {
                links.awaitStarted(started.isEmpty() ? local.nodes() : started, faults);
            }
            console.printLine("");
            console.printLine(summary(local, faults));
            boolean isAsAsked = wantedArchive.url().isEmpty() || reportArchive(wantedArchive, local, faults);
            if (site.isFirst()) {
                console.printLine("Next: " + site.typedCall("put greeting hello", console) + "; "
                        + site.typedCall("get greeting", console) + "; " + site.typed("status") + "; "
                        + site.typed("down"));
            } else {
                connect(site);
            }
            console.printLine("See it in the browser: " + site.typed("console"));
            return isAsAsked ? CommandFailed.DONE : CommandFailed.FAILED;
        }
    }

    private static String summary(LocalCluster local, LinkFaults faults) {
        int size = local.file().size();
        String where = " on " + String.join(", ", local.file().endpoints());
        return faults.isEmpty()
                ? (size == 1 ? "1 node serves" : size + " nodes serve") + where + "."
                : size + " nodes run" + where + ", with cut or slow links until "
                        + local.site().command("heal") + ".";
    }

    private void useArchive(LocalArchiveSettings wanted, LocalCluster local) throws IOException {
        LocalArchiveSettings present = LocalArchiveSettings.in(local.site().directory());
        if (wanted.equals(present)) {
            return;
        }
        if (local.nodes().stream().anyMatch(node -> node.pid().isPresent())) {
            throw new CommandFailed((wanted.url().equals(present.url()) ? "another key file" : "--archive")
                    + " takes effect when the nodes start: run " + local.site().command("down") + " first");
        }
        wanted.write(local.site().directory());
    }

    /** Returns false if the archive that this command has asked for fails. The nodes run either way. */
    private boolean reportArchive(LocalArchiveSettings used, LocalCluster local, LinkFaults faults) {
        ArchiveUploadWaiter.Outcome outcome;
        String problem;
        try (ReadinessCheck readiness = ClusterOptions.readiness(local, console);
                ProgressIndicator _ = ProgressIndicator.of(console, "waiting for the archive")) {
            ArchiveUploadWaiter upload = new ArchiveUploadWaiter(local, readiness);
            outcome = upload.await(faults.isEmpty() ? timeout : Duration.ZERO);
            problem = upload.problem(outcome);
        }
        if (!problem.isEmpty()) {
            console.error(problem);
            return archive == null && keyFile == null;
        }
        if (outcome == ArchiveUploadWaiter.Outcome.WRITTEN) {
            console.printLine(
                    "It archives to " + used.url() + (used.keyFile().isEmpty() ? ", without a key." : ", encrypted."));
        } else {
            console.note("the archive has no base yet: see " + local.site().command("status"));
        }
        return true;
    }

    private void checkShare(LocalSite site) {
        if (share == null && rule != null) {
            throw CommandFailed.usage("--conflicts needs --share PREFIX");
        }
        if (share != null && site.isFirst()) {
            throw CommandFailed.usage(
                    "--share starts a further site, which shares with the first: name it, as in --site b");
        }
        if (share != null) {
            PrefixSharingSetup.prefix(share);
        }
    }

    /** Connects a further site with the first one, as a peer or as a standby. */
    private void connect(LocalSite site) throws IOException {
        SharingSiteSetup sharingSetup = new SharingSiteSetup(site, console);
        if (share != null) {
            ShareOptions options = ShareOptions.DEFAULT.withTimeout(timeout);
            sharingSetup.share(PrefixSharingSetup.prefix(share), rule == null ? options : options.withRule(rule));
        } else if (sharingSetup.hasMarkerFile()) {
            sharingSetup.describe();
        } else {
            try (ProgressIndicator _ = ProgressIndicator.of(console, "copying the keys")) {
                new StandbySiteSetup(site, console).follow(timeout);
            }
        }
    }

    private static List<Integer> ports(LocalSite site, int count) throws IOException {
        return site.isFirst() ? PORTS.subList(0, count) : FreePorts.of(site.root(), count);
    }

    private Optional<List<Integer>> wantedPorts(LocalSite site) throws IOException {
        if (clientPorts != null) {
            checkPorts(clientPorts);
            return Optional.of(List.copyOf(clientPorts));
        }
        if (nodes == null) {
            return Optional.empty();
        }
        if (nodes != 1 && nodes != 3 && nodes != 5) {
            throw CommandFailed.usage("--nodes is " + nodes + "; it must be 1, 3 or 5: an even number survives no more"
                    + " failures than the odd one below");
        }
        Optional<LocalClusterFile> present = LocalClusterFile.read(site.directory());
        return present.isPresent() && present.get().size() == nodes
                ? Optional.empty()
                : Optional.of(ports(site, nodes));
    }

    private void checkPorts(List<Integer> ports) {
        int count = ports.size();
        if ((count != 1 && count != 3 && count != 5) || (nodes != null && nodes != count)) {
            throw CommandFailed.usage("--client-ports has " + count + " ports; give one for each of "
                    + (nodes == null ? "1, 3 or 5" : nodes) + " nodes");
        }
        Set<Integer> used = new HashSet<>();
        for (int port : ports) {
            if (port < 1 || port > 65534) {
                throw CommandFailed.usage("--client-ports: " + port + " is not between 1 and 65534");
            }
            if (!used.add(port) || !used.add(port + 1)) {
                throw CommandFailed.usage(
                        "--client-ports: " + port + " is used twice; each node takes its port and the" + " one above");
            }
        }
    }
}
