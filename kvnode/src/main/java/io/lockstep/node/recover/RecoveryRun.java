package io.lockstep.node.recover;

import io.lockstep.node.apply.RestoredSite;
import io.lockstep.node.apply.RestoredState;
import io.lockstep.node.apply.StateOpenException;
import io.lockstep.node.backup.BackupReader;
import io.lockstep.node.backup.EtcdStore;
import io.lockstep.node.backup.ReadListener;
import io.lockstep.node.config.ConfigException;
import io.lockstep.node.config.Founding;
import io.lockstep.node.config.HostPort;
import io.lockstep.node.directory.NativeCode;
import io.lockstep.node.directory.StoppedMember;
import io.lockstep.node.identity.FirstIdentity;
import io.lockstep.node.raft.DurableFiles;
import io.lockstep.node.storage.StorageException;
import io.lockstep.proto.backup.BackupManifest;
import io.lockstep.proto.backup.CopyReport;
import io.lockstep.proto.backup.RecoveryPlan;
import io.lockstep.proto.failure.Reason;
import io.lockstep.proto.site.SiteRecord;
import io.lockstep.proto.text.ShellWord;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * One run of {@code kv recover} on stopped members. The machine with the best copy makes a plan with a random token,
 * and writes it into a backup for the other machines. So each recovery has its own cluster id, and members of two
 * recoveries refuse each other.
 */
public final class RecoveryRun implements AutoCloseable {
    private static final String SCRATCH = "kv-recover";
    private static final int CONNECT_TIMEOUT_MILLIS = 3_000;
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'-SSS", Locale.ROOT).withZone(ZoneOffset.UTC);

    /** The person who runs the command. */
    public interface Operator {
        void say(String line);

        /** Returns false to end the run without a change. */
        boolean agrees(String question);

        boolean isDryRun();

        /** Writes a file whole or not at all, and returns its path. */
        Path save(String name, Content content) throws IOException;
    }

    /** The bytes of a file. */
    @FunctionalInterface
    public interface Content {
        void writeTo(OutputStream out) throws IOException;
    }

    private final Path scratch;
    private final Operator operator;
    private final List<DataCopy> copies = new ArrayList<>();
    private @Nullable DataCopy archive;
    private String archiveOptions = "";

    /** @param folder has space for a copy of the data; {@link #close} deletes what is written there */
    public RecoveryRun(Path folder, Operator operator) throws IOException {
        try (DirectoryStream<Path> left = Files.newDirectoryStream(folder, SCRATCH + "[0-9]*")) {
            // Machines may share the folder, so this one can't tell whether that run is over.
            left.forEach(old -> operator.say("Note: " + old + " holds temporary files of another run. If that was"
                    + " interrupted, delete it."));
        }
        this.scratch = Files.createTempDirectory(folder, SCRATCH);
        this.operator = operator;
    }

    /**
     * Examines a directory, and returns the text of its report.
     *
     * @throws IOException with a one-line message for a person
     */
    public String report(Place place) throws IOException {
        try {
            DataCopy copy = examine(place);
            Choice.requireStopped(copy.report().getName(), copy.report().getPeerUrl(), RecoveryRun::answers);
            Choice.requireAddress(copy.report());
            operator.say(Choice.describe(copy.report()));
            return copy.asText();
        } catch (Choice.Refused | ConfigException | StateOpenException | StorageException e) {
            throw new IOException(Reason.of(e), e);
        }
    }

    /** Whether the file is a report, which a newer one may replace. */
    public static boolean isReport(Path file) throws IOException {
        return DataCopy.isReport(file);
    }

    /** Writes a backup into a file. */
    @FunctionalInterface
    public interface Backup {
        void saveAs(Path file) throws IOException;
    }

    /**
     * Makes a state from an archive one of the copies that {@link #run} chooses from.
     *
     * @param options name it on a command line
     */
    public void addArchive(String options, Backup backup) throws IOException {
        Path file = scratch.resolve("archive.db");
        backup.saveAs(file);
        DataCopy copy = DataCopy.of(file, scratch);
        Files.delete(file);
        archive = new DataCopy(copy.report().toBuilder().setName("the archive").build(), copy.place(), copy.data());
        archiveOptions = " " + options;
    }

    /**
     * Recovers the members in these places, of which there is at least one.
     *
     * @param files reports, backups, or the file of a recovery that has begun on another machine
     * @throws IOException with a one-line message for a person
     */
    public void run(List<Place> places, List<Path> files, Set<String> lost) throws IOException {
        try {
            if (places.size() == 1 && join(places.get(0), files)) {
                return;
            }
            for (Place place : places) {
                examine(place);
            }
            for (Path file : files) {
                add(DataCopy.of(file, scratch));
            }
            if (archive != null) {
                add(archive);
            }
            Choice choice = new Choice(copies.stream().map(DataCopy::report).toList(), lost, RecoveryRun::answers);
            choice.story().forEach(operator::say);
            carryOut(choice, bestData(choice, files, lost));
        } catch (Choice.Refused | ConfigException | StateOpenException | StorageException | UncheckedIOException e) {
            throw new IOException(Reason.of(e), e);
        }
    }

    /** A report of a directory on this machine adds nothing, unless it is outdated. */
    private DataCopy add(DataCopy copy) {
        boolean isKnown = copies.stream().anyMatch(other -> content(other).equals(content(copy)));
        if (!isKnown || copy.data().isPresent()) {
            copies.add(copy);
        }
        return copy;
    }

    private static CopyReport content(DataCopy copy) {
        return copy.report().toBuilder().clearArguments().clearSetAside().build();
    }

    private DataCopy examine(Place place) throws IOException {
        if (Files.notExists(place.directory())) {
            operator.say("Warning: " + place.directory()
                    + " does not exist. If this member still has data, correct the path.");
        }
        return add(DataCopy.of(place, scratch));
    }

    private StoppedMember bestData(Choice choice, List<Path> files, Set<String> lost) {
        String same = files.stream().map(ShellWord::of).collect(Collectors.joining(" "))
                + archiveOptions
                + (lost.isEmpty() ? "" : " --lost " + ShellWord.of(String.join(",", new TreeSet<>(lost))));
        return copies.stream()
                .filter(copy -> copy.report().equals(choice.best()))
                .flatMap(copy -> copy.data().stream())
                .findFirst()
                .orElseThrow(() -> new Choice.Refused("nothing was changed, since the best copy is on another machine:"
                        + " copy the reports of all other members to "
                        + choice.best().getName() + ", and run there \""
                        + command(choice.best(), same) + "\""));
    }

    private void carryOut(Choice choice, StoppedMember data) throws IOException {
        RecoveryPlan plan = plan(choice, data.site());
        String names = choice.places().stream().map(CopyReport::getName).collect(Collectors.joining(", "));
        operator.say("The recovered cluster has a new id, and the members " + names + ".");
        Consequences.of(data, plan, copies.get(0).place().orElseThrow().quotaBytes())
                .forEach(operator::say);
        if (!operator.agrees("Recover the cluster from " + choice.best().getName() + "?")) {
            return;
        }
        boolean isRepeated = false;
        for (DataCopy copy : copies) {
            if (copy.place().isPresent()) {
                isRepeated |= new DirectorySwap(copy.place().get().directory()).isPending();
                install(copy.place().get(), copy.report(), plan, data::copyInto);
            }
        }
        if (plan.getWaitingCount() > 0) {
            BackupManifest more = BackupManifest.newBuilder().setRecovery(plan).build();
            Path file = operator.save("recovery-" + plan.getToken() + ".db", out -> data.writeTo(out, more));
            operator.say("Copy " + file + " to the other machines"
                    + (isRepeated ? ", also to those that got the file of an earlier attempt" : "")
                    + ", and run there:");
            plan.getWaitingList()
                    .forEach(other -> operator.say("  " + other.getName() + ": " + command(other, ShellWord.of(file))));
        }
        operator.say("Now start " + names + "."
                + (choice.places().size() == 1 ? "" : " The cluster serves once all of them have started."));
    }

    private RecoveryPlan plan(Choice choice, SiteRecord site) {
        Instant now = Instant.now();
        RecoveryPlan.Builder plan =
                RecoveryPlan.newBuilder().setToken(TIME.format(now) + "-" + Long.toHexString(DurableFiles.newNonce()));
        choice.places().forEach(place -> plan.addPeerUrls(place.getPeerUrl()));
        copies.stream()
                .filter(copy -> copy.place().isEmpty() && copy.data().isEmpty())
                .forEach(copy -> plan.addWaiting(copy.report()));
        // An etcd that loses nothing is only converted, so its clients can resume their watches.
        boolean isConversion = choice.best().getKind() == CopyReport.Kind.ETCD && choice.losesNothing();
        if (RestoredSite.maySkip(site) && !isConversion) {
            plan.setSkippedRevisions(RestoredSite.skippedByForce(
                    choice.best().getRevision(), site.getEpoch(), TimeUnit.MILLISECONDS.toMicros(now.toEpochMilli())));
        }
        return plan.build();
    }

    /** A file that a recovery has written for the other machines. */
    private record Result(Path file, RecoveryPlan plan) {}

    /** A recovery that is repeated replaces the earlier ones, whose files a wildcard finds too. */
    private static Optional<Result> newestResult(List<Path> files) throws IOException {
        List<Result> results = new ArrayList<>();
        for (Path file : files) {
            if (!DataCopy.isReport(file) && !EtcdStore.isAt(file)) {
                results.add(new Result(
                        file, BackupReader.check(file, false).manifest().getRecovery()));
            }
        }
        results.removeIf(result -> result.plan().getWaitingCount() == 0);
        if (!results.isEmpty() && results.size() < files.size()) {
            throw new Choice.Refused(results.get(0).file() + " is the result of a recovery, and goes with no report or"
                    + " backup: name only the file that \"kv recover\" has printed last");
        }
        return results.stream().max(Comparator.comparing(result -> result.plan().getToken()));
    }

    /** Carries out the plan of another machine. Returns false if the files hold no plan that includes this place. */
    private boolean join(Place place, List<Path> files) throws IOException {
        Optional<Result> newest = newestResult(files);
        if (newest.isEmpty()) {
            return false;
        }
        Path file = newest.get().file();
        RecoveryPlan plan = newest.get().plan();
        if (files.size() > 1) {
            operator.say("The newest of these files is " + file + "; the others are not used.");
        }
        DirectorySwap directory = new DirectorySwap(place.directory());
        if (directory.isRecoveredBy(plan.getToken())) {
            operator.say(place.directory() + " was already recovered from this file, so nothing was changed.");
            return true;
        }
        long fingerprint = DirectorySwap.fingerprint(directory.data());
        Optional<CopyReport> own = plan.getWaitingList().stream()
                .filter(report -> place.peerUrl().isEmpty()
                        ? fingerprint != 0 && report.getFingerprint() == fingerprint
                        : report.getPeerUrl().equals(place.peerUrl()))
                .findAny();
        if (own.isPresent()) {
            Choice.requireStopped(own.get().getName(), own.get().getPeerUrl(), RecoveryRun::answers);
            operator.say("According to its report, " + Choice.describe(own.get()) + ".");
            if (operator.isDryRun()) {
                directory.requireUnchanged(directory.data(), own.get().getFingerprint());
                operator.say("This was a dry run, so nothing was changed.");
            } else {
                NativeCode.load(scratch);
                install(place, own.get(), plan, into -> BackupReader.unpack(file, into, false, ReadListener.NONE));
                operator.say("Now start " + own.get().getName() + ".");
            }
        }
        return own.isPresent();
    }

    private void install(Place place, CopyReport report, RecoveryPlan plan, RestoredState.Unpacking state)
            throws IOException {
        Map<String, HostPort> members = plan.getPeerUrlsList().stream()
                .collect(Collectors.toMap(url -> url, url -> HostPort.parse("peer-urls", url)));
        Founding founders = Founding.of(members, plan.getToken());
        long skipped = plan.getSkippedRevisions();
        // Like a forced start, and unlike a restore, a recovery keeps the site's role and the sites that it knows.
        RestoredState.Changes changes = new RestoredState.Changes(
                founders.clusterId(),
                FirstIdentity.recordsOf(founders),
                skipped,
                skipped > 0,
                List.of(),
                RestoredState.Cause.FORCED);
        Path old =
                new DirectorySwap(place.directory()).replace(report.getFingerprint(), plan.getToken(), state, changes);
        operator.say(report.getName() + " is recovered in " + place.directory()
                + (report.getKind() == CopyReport.Kind.EMPTY ? "." : "; its old data is in " + old));
    }

    private static String command(CopyReport place, String files) {
        return place.getArgumentsList().stream()
                .map(ShellWord::of)
                .collect(Collectors.joining(" ", "kv recover " + files + " ", ""));
    }

    /** A plain connection needs no certificate, and finds an etcd too. */
    private static boolean answers(String peerUrl) {
        HostPort peer = HostPort.parse("peer-urls", peerUrl);
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(peer.host(), peer.port()), CONNECT_TIMEOUT_MILLIS);
            return true;
        } catch (IOException silent) {
            return false;
        }
    }

    @Override
    public void close() throws IOException {
        if (archive != null && !copies.contains(archive)) {
            copies.add(archive);
        }
        for (DataCopy copy : copies) {
            if (copy.data().isPresent()) {
                copy.data().get().close();
            }
        }
        DurableFiles.delete(scratch);
    }
}
