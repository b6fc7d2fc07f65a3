package io.lockstep.cli.recover;

import io.lockstep.cli.archive.ArchiveOptions;
import io.lockstep.cli.command.ClientCommand;
import io.lockstep.cli.command.ConfirmationPrompt;
import io.lockstep.cli.command.Console;
import io.lockstep.cli.command.ExplicitOptions;
import io.lockstep.cli.command.LocalClusterFile;
import io.lockstep.cli.command.LocalSite;
import io.lockstep.cli.command.OtherSiteOptions;
import io.lockstep.cli.local.LocalCluster;
import io.lockstep.cli.output.Format;
import io.lockstep.cli.output.OutputBuffer;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.cli.usage.RawArgumentBytes;
import io.lockstep.client.KvClient;
import io.lockstep.proto.fault.LinkFaultFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
        name = "recover",
        description =
                "Recovers a cluster that has lost a disk, its majority or all of its data, or a site that was replaced.",
        footer = {
            "",
            "Without a directory, it examines the running cluster. With this machine's member and the --endpoints of"
                    + " the running cluster, it replaces that member. With the directories and reports of the stopped"
                    + " members, it chooses the best copy, and makes them the members of a new cluster. The archive in"
                    + " their settings counts as a copy, unless you give --archive ''. It asks before"
                    + " anything is lost, deletes no old data, and can be repeated after an interruption.",
            "",
            "Examples:",
            "  kv recover --endpoints 10.0.0.1:2379",
            "  kv recover --config-file lockstep.yaml --endpoints 10.0.0.1:2379",
            "  kv recover --config-file lockstep.yaml --report n2.report",
            "  kv recover --config-file lockstep.yaml n2.report --lost n3,n4,n5",
            "  kv recover --config-file lockstep.yaml --at 14:05 --lost n1,n2,n3",
            "  kv recover --data-dir /var/lib/lockstep --archive s3://backups/prod --at latest",
            "  kv recover --lost node3                replaces a node in the running cluster of \"kv up\"",
            "  kv recover backup.db                   restores the stopped cluster of \"kv up\""
        })
final class RecoverCommand extends ClientCommand {
    private static final String[] CHOOSING = {"--lost", "--archive", "--at", "--run", "--archive-key-file"};

    @Parameters(
            paramLabel = "FILE",
            description = "Reports of other members, a backup, or the file that a recovery has written for this"
                    + " machine. Also data directories on this machine, of Lockstep or etcd.")
    List<String> sources = new ArrayList<>();

    @Option(names = "--config-file", paramLabel = "FILE", description = "The settings file of this machine's member.")
    @Nullable
    String settingsFile;

    @Option(names = "--data-dir", paramLabel = "DIR", description = "The data directory of this machine's member.")
    @Nullable
    String dataDirectory;

    @Option(
            names = "--initial-advertise-peer-urls",
            paramLabel = "URL",
            description = "That member's peer address, if it is new or the directory is empty.")
    @Nullable
    String peerUrl;

    @Option(names = "--report", paramLabel = "FILE", description = "Only write a report of this machine's member.")
    @Nullable
    String report;

    @Option(
            names = "--lost",
            paramLabel = "NAME",
            split = ",",
            description = "The members that are gone for good, or whose data must not be used.")
    List<String> lost = new ArrayList<>();

    @Option(
            names = "--save",
            paramLabel = "DIR",
            description =
                    "The folder for temporary files, and for those that the command names itself. Default: the current folder.")
    String save = "";

    @Option(names = "--dry-run", description = "Only say what would happen.")
    boolean dryRun;

    @Option(names = "--yes", description = "Don't ask for confirmation. It is required without a terminal.")
    boolean yes;

    @Mixin
    ArchiveOptions archive = new ArchiveOptions();

    @Option(names = "--at", paramLabel = "TIME", description = ArchiveOptions.AT)
    @Nullable
    String at;

    @Mixin
    OtherSiteOptions other = new OtherSiteOptions();

    @Spec
    @Nullable
    CommandSpec spec;

    private boolean replaces;

    RecoverCommand(Console console) {
        super(console);
    }

    @Override
    public Integer call() throws IOException {
        if (!Files.isDirectory(folder())) {
            throw CommandFailed.usage("--save needs a folder, but " + folder() + " is not one");
        }
        if (output.hex || (output.given != null && output.given != Format.simple)) {
            throw CommandFailed.usage(
                    (output.hex ? "--hex" : "--write-out") + " has no effect: this command prints only text");
        }
        replaces = namesRunningClusterAndMember();
        if (replaces) {
            refuseOtherSite("replaces a member");
            return super.call();
        }
        boolean isOffline = choosesData() || !sources.isEmpty() || !settings().isEmpty() || report != null;
        if (!isOffline && !isLocalAndDown()) {
            return super.call();
        }
        checkOffline();
        new StoppedClusterRecovery(this).recover();
        return CommandFailed.DONE;
    }

    private boolean namesRunningClusterAndMember() throws IOException {
        if (!sources.isEmpty()
                || explicitOptions()
                        .anyOf("--report", "--archive", "--at", "--run", "--archive-key-file")
                        .isPresent()) {
            return false;
        }
        return settings().isEmpty()
                ? !lost.isEmpty() && localSite().isPresent() && !isLocalAndDown()
                : explicitOptions().anyOf("--endpoints", "--site", "--node").isPresent();
    }

    private void refuseOtherSite(String purpose) {
        explicitOptions()
                .refuse(
                        "is for a site that runs and was replaced, and this command line " + purpose,
                        "--other-endpoints",
                        "--other-user",
                        "--other-cacert",
                        "--other-cert",
                        "--other-key");
    }

    private void checkOffline() {
        ExplicitOptions explicitOptions = explicitOptions();
        refuseOtherSite("recovers stopped members");
        if (report != null) {
            explicitOptions.refuse(
                    "can't be combined with --report, which only describes this member: give it in the next step",
                    CHOOSING);
        }
        if (hasDirectories() || !settings().isEmpty()) {
            explicitOptions.refuse(
                    "selects a running cluster, and the other arguments recover a stopped one: give one of them",
                    "--endpoints",
                    "--site",
                    "--node");
        }
        if (hasDirectories() && settingsFile == null && dataDirectory == null) {
            explicitOptions.refuse(
                    "is for one member: name its directory with --data-dir", "--initial-advertise-peer-urls");
        }
    }

    ExplicitOptions explicitOptions() {
        return new ExplicitOptions(Objects.requireNonNull(spec));
    }

    private boolean choosesData() {
        return explicitOptions().anyOf(CHOOSING).isPresent();
    }

    @Override
    public int run(KvClient client, OutputBuffer out) {
        RunningClusterDiagnosis cluster = new RunningClusterDiagnosis(this, client);
        if (!replaces) {
            return cluster.recover();
        }
        new MemberReplacement(this, client, cluster).replace();
        return CommandFailed.DONE;
    }

    Path path(String argument) {
        return console().resolve(RawArgumentBytes.text(argument));
    }

    Path folder() {
        return path(save);
    }

    /** The options that name this machine's member, as a node takes them. */
    List<String> settings() {
        List<String> words = new ArrayList<>();
        if (settingsFile != null) {
            words.addAll(List.of("--config-file", path(settingsFile).toString()));
        }
        if (dataDirectory != null) {
            words.addAll(List.of("--data-dir", path(dataDirectory).toString()));
        }
        if (peerUrl != null) {
            words.addAll(List.of("--initial-advertise-peer-urls", peerUrl));
        }
        return words;
    }

    /** The cluster of {@code kv up} that the command addresses, if any. */
    Optional<LocalSite> localSite() {
        return LocalSite.nameOf(List.copyOf(connection.endpoints(console()).values()), console())
                .map(name -> LocalSite.named(console().resolve(LocalClusterFile.FOLDER), name));
    }

    /** Returns the names of {@code --lost}. In a cluster of {@code kv up}, {@code 3} and {@code n3} mean {@code node3}. */
    List<String> lostNames() {
        boolean isLocal = !lost.isEmpty()
                && settings().isEmpty()
                && !hasDirectories()
                && localSite().isPresent();
        return lost.stream()
                .map(RawArgumentBytes::text)
                .map(name -> isLocal ? LinkFaultFiles.fullName(name) : name)
                .toList();
    }

    private boolean hasDirectories() {
        return sources.stream().map(this::path).anyMatch(Files::isDirectory);
    }

    private boolean isLocalAndDown() throws IOException {
        Optional<LocalSite> site = localSite();
        if (site.isEmpty()) {
            return false;
        }
        try (LocalCluster cluster = LocalCluster.openReadOnly(site.get(), console())) {
            return cluster.nodes().stream().allMatch(node -> node.pid().isEmpty());
        }
    }

    /** Returns false for a dry run. Unlike most commands, this one requires --yes without a terminal. */
    boolean agrees(String question) {
        if (dryRun) {
            console().printLine("This was a dry run, so nothing was changed.");
            return false;
        }
        if (!yes && !console().isInteractive()) {
            throw new CommandFailed(
                    "nothing was changed: there is no terminal to ask for confirmation, so add --yes to go ahead");
        }
        if (!yes && !ConfirmationPrompt.confirm(question, console())) {
            throw new CommandFailed("nothing was changed");
        }
        return true;
    }
}
