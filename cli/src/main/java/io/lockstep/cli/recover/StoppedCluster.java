package io.lockstep.cli.recover;

import io.lockstep.cli.archive.ArchivedState;
import io.lockstep.cli.archive.Scratch;
import io.lockstep.cli.command.ClusterFile;
import io.lockstep.cli.command.Console;
import io.lockstep.cli.command.LocalSite;
import io.lockstep.cli.command.OutputFile;
import io.lockstep.cli.command.Progress;
import io.lockstep.cli.local.LocalCluster;
import io.lockstep.cli.output.Shown;
import io.lockstep.cli.usage.Bytes;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.node.config.ConfigException;
import io.lockstep.node.datadir.recover.ArchiveSetting;
import io.lockstep.node.datadir.recover.ArchiveUse;
import io.lockstep.node.datadir.recover.Place;
import io.lockstep.node.datadir.recover.RecoveryRun;
import io.lockstep.proto.failure.Reason;
import io.lockstep.proto.text.ShellWord;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Recovers from data directories, reports and backups. It is separate from {@link RecoverCommand} because it needs the
 * server's classes, and the shell loads that command without them.
 */
final class StoppedCluster implements RecoveryRun.Operator {
    private final RecoverCommand command;
    private final Console console;

    /** The client ports of the cluster of {@code kv up} to create; empty if it exists, or if there is none. */
    private List<Integer> newPorts = List.of();

    StoppedCluster(RecoverCommand command) {
        this.command = command;
        this.console = command.console();
    }

    void recover() {
        List<Path> sources = command.sources.stream().map(command::path).toList();
        try (Progress unused = Progress.of(console, "reading and writing the data")) {
            List<Place> places = places(sources);
            List<Path> files =
                    sources.stream().filter(path -> !Files.isDirectory(path)).toList();
            if (command.report == null) {
                recover(places, files);
            } else if (places.size() == 1 && files.isEmpty()) {
                report(places.get(0), command.report);
            } else {
                throw CommandFailed.usage("--report describes one member: name it with --config-file or --data-dir");
            }
        } catch (IOException failed) {
            throw new CommandFailed(Reason.of(failed));
        } catch (ConfigException wrong) {
            throw CommandFailed.usage(Reason.of(wrong));
        }
    }

    private void recover(List<Place> places, List<Path> files) throws IOException {
        Set<String> lost = command.lost.stream().map(Bytes::text).collect(Collectors.toCollection(TreeSet::new));
        Optional<ArchiveUse> use = chooseArchive(places, files);
        String options = archiveWords() + (lost.isEmpty() ? "" : " --lost " + ShellWord.of(String.join(",", lost)));
        if (places.isEmpty() && use.filter(each -> each != ArchiveUse.FOUND).isEmpty()) {
            throw noMember();
        }
        try (Scratch scratch = new Scratch(command.folder(), console);
                RecoveryRun recovery = new RecoveryRun(scratch.path, this)) {
            use.ifPresent(each -> recovery.add(new RecoveryRun.Archive(each, this::saveArchived)));
            recovery.run(places.isEmpty() ? newLocalPlaces(recovery) : places, files, lost, options);
        }
    }

    /** Completes the archive's options from the settings. Returns empty if no archive is to be read. */
    private Optional<ArchiveUse> chooseArchive(List<Place> places, List<Path> files) throws IOException {
        ArchiveSetting setting =
                ArchiveSetting.first(places.stream().map(Place::archive).toList(), files);
        boolean hasOwnUrl = command.archive.isGiven();
        command.archive.inherit(setting.url(), setting.keyFile());
        boolean isFound = !hasOwnUrl && command.archive.isGiven();
        command.archive.choose("--at", isFound && command.at == null ? "latest" : command.at);
        if (!command.archive.isGiven()) {
            return Optional.empty();
        }
        return Optional.of(
                command.typed().anyOf("--at", "--run").isEmpty()
                        ? ArchiveUse.FOUND
                        : command.archive.isLatest() ? ArchiveUse.LATEST : ArchiveUse.EARLIER);
    }

    private String archiveWords() {
        if (command.typed()
                .anyOf("--archive", "--at", "--run", "--archive-key-file")
                .isEmpty()) {
            return "";
        }
        return command.archive.isGiven() ? " " + command.archive.words() : " --archive ''";
    }

    private long saveArchived(Path file) throws IOException {
        try {
            return ArchivedState.save(command.archive, OutputFile.named(file.toString(), console), console);
        } catch (CommandFailed failed) {
            if (failed.exitCode() == CommandFailed.INTERRUPTED
                    || command.typed().anyOf("--at", "--run").isPresent()) {
                throw failed;
            }
            throw new IOException(failed.getMessage());
        }
    }

    /** If all of {@code .lockstep} is gone, the archive says which nodes it had. */
    private List<Place> newLocalPlaces(RecoveryRun recovery) throws IOException {
        if (Files.exists(firstSite().directory().resolve(ClusterFile.FILE))
                || command.typed().anyOf("--endpoints", "--site").isPresent()) {
            throw noMember();
        }
        newPorts = LocalPlaces.portsOf(recovery.archivedMembers()).orElseThrow(StoppedCluster::noMember);
        say("The archive belongs to a cluster of \"kv up\", which is recreated in "
                + firstSite().directory() + ". To continue the archive, give \"kv up\" its options once more.");
        return LocalPlaces.in(firstSite().directory(), newPorts);
    }

    private LocalSite firstSite() {
        return new LocalSite(console.resolve(ClusterFile.FOLDER), LocalSite.FIRST);
    }

    private static CommandFailed noMember() {
        return CommandFailed.usage(
                "run this on a member's machine, and name that member with --config-file or --data-dir");
    }

    private void report(Place place, String name) throws IOException {
        OutputFile file = OutputFile.ofText(Bytes.text(name), console);
        if (file.hasContent() && !RecoveryRun.isReport(command.path(name))) {
            throw CommandFailed.usage("--report would overwrite " + command.path(name)
                    + ", which is not a report: name a new file, or leave out --report to recover from this one");
        }
        try (Scratch scratch = new Scratch(command.save.isEmpty() ? file.workFolder() : command.folder(), console);
                RecoveryRun recovery = new RecoveryRun(scratch.path, this)) {
            byte[] text = recovery.report(place).getBytes(StandardCharsets.UTF_8);
            if (command.dryRun) {
                say("This was a dry run, so the report was not written.");
            } else {
                file.write(out -> out.write(text));
            }
        }
    }

    /** Takes the members on the command line, or else those of {@code kv up}, or else the one that the variables name. */
    private List<Place> places(List<Path> sources) throws IOException {
        List<Path> directories = sources.stream().filter(Files::isDirectory).toList();
        boolean isNamed = !command.settings().isEmpty();
        if (!isNamed && directories.isEmpty()) {
            Optional<LocalSite> site = command.localSite();
            if (site.isPresent()) {
                return LocalPlaces.in(
                        site.get().directory(), site.get().cluster().clientPorts());
            }
            isNamed = command.typed().anyOf("--endpoints").isEmpty() && Place.isNamedBy(console.environment());
        }
        Place own = Place.ofSettings(command.settings(), console.environment(), console.folder());
        return Stream.concat(
                        isNamed ? Stream.of(own) : Stream.empty(),
                        directories.stream().map(directory -> Place.of(directory, own.archive())))
                .toList();
    }

    @Override
    public void say(String line) {
        try (Progress unused = Progress.paused(console)) {
            if (command.report == null) {
                console.say(Shown.line(line));
            } else {
                console.note(line);
            }
        }
    }

    @Override
    public boolean agrees(String question) throws IOException {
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
    public Path save(String name, RecoveryRun.Content content) throws IOException {
        Path file = command.folder().resolve(name);
        OutputFile.named(file.toString(), console).write(content::writeTo);
        return file;
    }
}
