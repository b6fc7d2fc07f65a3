package io.lockstep.cli.recover;

import io.lockstep.cli.archive.PointInTimeState;
import io.lockstep.cli.archive.ScratchDirectory;
import io.lockstep.cli.command.Console;
import io.lockstep.cli.command.LocalClusterFile;
import io.lockstep.cli.command.LocalSite;
import io.lockstep.cli.command.OutputFile;
import io.lockstep.cli.command.ProgressIndicator;
import io.lockstep.cli.local.LocalCluster;
import io.lockstep.cli.output.ControlCharEscaper;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.cli.usage.RawArgumentBytes;
import io.lockstep.node.config.ConfigException;
import io.lockstep.node.datadir.recover.ArchiveLocation;
import io.lockstep.node.datadir.recover.ArchiveRestoreMode;
import io.lockstep.node.datadir.recover.ClusterRecovery;
import io.lockstep.node.datadir.recover.LocalMemberDirectory;
import io.lockstep.proto.failure.ExceptionMessages;
import io.lockstep.proto.text.ShellQuoting;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Recovers from data directories, reports and backups. It is separate from {@link RecoverCommand} because it needs the
 * server's classes, and the shell loads that command without them.
 */
final class StoppedClusterRecovery implements ClusterRecovery.Operator {
    private final RecoverCommand command;
    private final Console console;

    /** The client ports of the cluster of {@code kv up} to create; empty if it exists, or if there is none. */
    private List<Integer> newPorts = List.of();

    StoppedClusterRecovery(RecoverCommand command) {
        this.command = command;
        this.console = command.console();
    }

    void recover() {
        List<Path> sources = command.sources.stream().map(command::path).toList();
        try (ProgressIndicator _ = ProgressIndicator.of(console, "reading and writing the data")) {
            List<LocalMemberDirectory> memberDirectories = memberDirectories(sources);
            List<Path> files =
                    sources.stream().filter(path -> !Files.isDirectory(path)).toList();
            if (command.report == null) {
                recover(memberDirectories, files);
            } else if (memberDirectories.size() == 1 && files.isEmpty()) {
                report(memberDirectories.get(0), command.report);
            } else {
                throw CommandFailed.usage("--report describes one member: name it with --config-file or --data-dir");
            }
        } catch (IOException failed) {
            throw new CommandFailed(ExceptionMessages.of(failed));
        } catch (ConfigException wrong) {
            throw CommandFailed.usage(ExceptionMessages.of(wrong));
        }
    }

    private void recover(List<LocalMemberDirectory> memberDirectories, List<Path> files) throws IOException {
        Set<String> lost = new TreeSet<>(command.lostNames());
        Optional<ArchiveRestoreMode> mode = chooseArchive(memberDirectories, files);
        String options = archiveWords() + (lost.isEmpty() ? "" : " --lost " + ShellQuoting.of(String.join(",", lost)));
        if (memberDirectories.isEmpty()
                && mode.filter(each -> each != ArchiveRestoreMode.FOUND).isEmpty()) {
            throw noMember();
        }
        try (ScratchDirectory scratch = new ScratchDirectory(command.folder(), console);
                ClusterRecovery recovery = new ClusterRecovery(scratch.path, this)) {
            mode.ifPresent(each -> recovery.add(new ClusterRecovery.Archive(each, this::saveArchived)));
            recovery.run(
                    memberDirectories.isEmpty() ? newLocalPlaces(recovery) : memberDirectories, files, lost, options);
        }
    }

    /** Completes the archive's options from the settings. Returns empty if no archive is to be read. */
    private Optional<ArchiveRestoreMode> chooseArchive(List<LocalMemberDirectory> memberDirectories, List<Path> files)
            throws IOException {
        ArchiveLocation location = ArchiveLocation.first(
                memberDirectories.stream().map(LocalMemberDirectory::archive).toList(), files);
        boolean hasOwnUrl = command.archive.isGiven();
        command.archive.inherit(location.url(), location.keyFile());
        boolean isFound = !hasOwnUrl && command.archive.isGiven();
        command.archive.choose("--at", isFound && command.at == null ? "latest" : command.at);
        if (!command.archive.isGiven()) {
            return Optional.empty();
        }
        return Optional.of(
                command.explicitOptions().anyOf("--at", "--run").isEmpty()
                        ? ArchiveRestoreMode.FOUND
                        : command.archive.isLatest() ? ArchiveRestoreMode.LATEST : ArchiveRestoreMode.EARLIER);
    }

    private String archiveWords() {
        if (command.explicitOptions()
                .anyOf("--archive", "--at", "--run", "--archive-key-file")
                .isEmpty()) {
            return "";
        }
        return command.archive.isGiven() ? " " + command.archive.asTyped() : " --archive ''";
    }

    private long saveArchived(Path file) throws IOException {
        try {
            return PointInTimeState.save(command.archive, OutputFile.named(file.toString(), console), console);
        } catch (CommandFailed failed) {
            if (failed.exitCode() == CommandFailed.INTERRUPTED
                    || command.explicitOptions().anyOf("--at", "--run").isPresent()) {
                throw failed;
            }
            throw new IOException(failed.getMessage());
        }
    }

    /** If all of {@code .lockstep} is gone, the archive says which nodes it had. */
    private List<LocalMemberDirectory> newLocalPlaces(ClusterRecovery recovery) throws IOException {
        if (Files.exists(firstSite().directory().resolve(LocalClusterFile.FILE))
                || command.explicitOptions()
                        .anyOf("--endpoints", "--site", "--node")
                        .isPresent()) {
            throw noMember();
        }
        newPorts =
                LocalDataDirectories.portsOf(recovery.archivedMembers()).orElseThrow(StoppedClusterRecovery::noMember);
        print("The archive belongs to a cluster of \"kv up\", which is recreated in "
                + firstSite().directory() + ". To continue the archive, give \"kv up\" its options once more.");
        return LocalDataDirectories.in(firstSite().directory(), newPorts);
    }

    private LocalSite firstSite() {
        return new LocalSite(console.resolve(LocalClusterFile.FOLDER), LocalSite.FIRST);
    }

    private static CommandFailed noMember() {
        return CommandFailed.usage(
                "run this on a member's machine, and name that member with --config-file or --data-dir");
    }

    private void report(LocalMemberDirectory memberDirectory, String name) throws IOException {
        OutputFile file = OutputFile.ofText(RawArgumentBytes.text(name), console);
        if (file.hasContent() && !ClusterRecovery.isReport(command.path(name))) {
            throw CommandFailed.usage("--report would overwrite " + command.path(name)
                    + ", which is not a report: name a new file, or leave out --report to recover from this one");
        }
        try (ScratchDirectory scratch =
                        new ScratchDirectory(command.save.isEmpty() ? file.workFolder() : command.folder(), console);
                ClusterRecovery recovery = new ClusterRecovery(scratch.path, this)) {
            byte[] text = recovery.report(memberDirectory).getBytes(StandardCharsets.UTF_8);
            if (command.dryRun) {
                print("This was a dry run, so the report was not written.");
            } else {
                file.write(out -> out.write(text));
            }
        }
    }

    /**
     * Returns the members that the command line names, or else those of {@code kv up}, or else the one that the
     * environment variables name.
     */
    private List<LocalMemberDirectory> memberDirectories(List<Path> sources) throws IOException {
        List<Path> directories = sources.stream().filter(Files::isDirectory).toList();
        boolean isNamed = !command.settings().isEmpty();
        if (!isNamed && directories.isEmpty()) {
            Optional<LocalSite> site = command.localSite();
            if (site.isPresent()) {
                return LocalDataDirectories.in(
                        site.get().directory(), site.get().cluster().clientPorts());
            }
            isNamed = command.explicitOptions().anyOf("--endpoints").isEmpty()
                    && LocalMemberDirectory.isNamedBy(console.environment());
        }
        LocalMemberDirectory own =
                LocalMemberDirectory.ofSettings(command.settings(), console.environment(), console.folder());
        return Stream.concat(
                        isNamed ? Stream.of(own) : Stream.empty(),
                        directories.stream().map(directory -> LocalMemberDirectory.of(directory, own.archive())))
                .toList();
    }

    @Override
    public void print(String line) {
        try (ProgressIndicator _ = ProgressIndicator.paused(console)) {
            if (command.report == null) {
                console.printLine(ControlCharEscaper.line(line));
            } else {
                console.note(line);
            }
        }
    }

    @Override
    public boolean confirm(String question) throws IOException {
        boolean isAgreed = command.agrees(question);
        if (isAgreed && !newPorts.isEmpty()) {
            LocalCluster.openOrCreate(firstSite(), Optional.of(newPorts), newPorts, console)
                    .close();
        }
        return isAgreed;
    }

    @Override
    public boolean isDryRun() {
        return command.dryRun;
    }

    @Override
    public Path save(String name, ClusterRecovery.Content content) throws IOException {
        Path file = command.folder().resolve(name);
        OutputFile.named(file.toString(), console).write(content::writeTo);
        return file;
    }
}
