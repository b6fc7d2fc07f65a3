package io.lockstep.cli.recover;

import io.lockstep.cli.archive.ArchivedState;
import io.lockstep.cli.command.ClusterFile;
import io.lockstep.cli.command.Console;
import io.lockstep.cli.command.LocalSite;
import io.lockstep.cli.command.OutputFile;
import io.lockstep.cli.command.Progress;
import io.lockstep.cli.output.Shown;
import io.lockstep.cli.usage.Bytes;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.node.config.ConfigException;
import io.lockstep.node.recover.Place;
import io.lockstep.node.recover.RecoveryRun;
import io.lockstep.proto.failure.Reason;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Recovers from data directories, reports and backups. It is separate from {@link RecoverCommand} because it needs the
 * server's classes, and the shell loads that command without them.
 */
final class StoppedCluster implements RecoveryRun.Operator {
    private final RecoverCommand command;
    private final Console console;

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
                Set<String> lost = command.lost.stream().map(Bytes::text).collect(Collectors.toSet());
                try (RecoveryRun recovery = new RecoveryRun(command.folder(), this)) {
                    if (command.archive.isGiven()) {
                        recovery.addArchive(
                                command.archive.words(),
                                file -> ArchivedState.save(
                                        command.archive, OutputFile.named(file.toString(), console), console));
                    }
                    recovery.run(places, files, lost);
                }
            } else if (places.size() == 1 && files.isEmpty() && !command.archive.isGiven()) {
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

    private void report(Place place, String name) throws IOException {
        OutputFile file = OutputFile.ofText(Bytes.text(name), console);
        if (file.hasContent() && !RecoveryRun.isReport(command.path(name))) {
            throw CommandFailed.usage("--report would overwrite " + command.path(name)
                    + ", which is no report: name a new file, or leave out --report to recover from this one");
        }
        try (RecoveryRun recovery = new RecoveryRun(file.workFolder(), this)) {
            byte[] text = recovery.report(place).getBytes(StandardCharsets.UTF_8);
            if (command.dryRun) {
                say("This was a dry run, so the report was not written.");
            } else {
                file.write(out -> out.write(text));
            }
        }
    }

    private List<Place> places(List<Path> sources) throws IOException {
        List<Place> places = new ArrayList<>();
        if (!command.settings().isEmpty()) {
            places.add(Place.ofSettings(command.settings(), console.environment(), console.folder()));
        }
        sources.stream().filter(Files::isDirectory).map(Place::of).forEach(places::add);
        if (places.isEmpty()) {
            LocalSite site = command.localSite()
                    .orElseThrow(() -> CommandFailed.usage(
                            "run this on a member's machine, and name that member with --config-file or --data-dir"));
            ClusterFile cluster = site.cluster();
            for (int node = 1; node <= cluster.size(); node++) {
                Path data = site.directory().resolve("node" + node).resolve("data");
                places.add(new Place(data, "node" + node, "http://127.0.0.1:" + cluster.peerPort(node), List.of(), 0));
            }
        }
        return places;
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
    public boolean agrees(String question) {
        return command.agrees(question);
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
