package io.lockstep.node.datadir.recover;

import io.lockstep.node.config.ConfigException;
import io.lockstep.node.config.Founding;
import io.lockstep.node.config.HostPort;
import io.lockstep.node.datadir.backup.BackupReader;
import io.lockstep.node.datadir.backup.ReadProgressListener;
import io.lockstep.node.datadir.directory.NativeLibraries;
import io.lockstep.node.datadir.directory.OfflineMemberState;
import io.lockstep.node.datadir.identity.FirstStartIdentity;
import io.lockstep.node.raft.bootstrap.DataDirIdentity;
import io.lockstep.node.state.apply.RevisionJump;
import io.lockstep.node.state.apply.SiteRestoreRules;
import io.lockstep.node.state.apply.StateOpenException;
import io.lockstep.node.state.apply.StateRestorer;
import io.lockstep.node.state.storage.StorageException;
import io.lockstep.proto.backup.BackupManifest;
import io.lockstep.proto.backup.CopyReport;
import io.lockstep.proto.backup.FormerMember;
import io.lockstep.proto.backup.RecoveryPlan;
import io.lockstep.proto.failure.ExceptionMessages;
import io.lockstep.proto.file.DurableFiles;
import io.lockstep.proto.site.SiteRecord;
import io.lockstep.proto.text.ShellQuoting;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs {@code kv recover} on stopped members: disaster recovery after the loss of a majority. The machine with the best
 * copy makes a plan with a random token, and writes it into a backup for the other machines. So each recovery has its
 * own cluster id, and members of two recoveries refuse each other.
 */
public final class ClusterRecovery implements AutoCloseable {
    private static final String SCRATCH = "kv-recover";
    private static final String ARCHIVE = "the archive";
    private static final int CONNECT_TIMEOUT_MILLIS = 3_000;
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'-SSS", Locale.ROOT).withZone(ZoneOffset.UTC);

    /** The person who runs the command. */
    public interface Operator {
        void print(String line);

        /** Returns false to end the run without a change. */
        boolean confirm(String question) throws IOException;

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
    private final List<SurvivingReplica> replicas = new ArrayList<>();
    private @Nullable Archive archive;
    private @Nullable SurvivingReplica archived;
    private long archiveEndRevision;

    /** @param folder has space for a copy of the data; {@link #close} deletes what is written there */
    public ClusterRecovery(Path folder, Operator operator) throws IOException {
        this.scratch = Files.createTempDirectory(folder, SCRATCH);
        this.operator = operator;
    }

    /**
     * Examines a directory, and returns the text of its report.
     *
     * @throws IOException with a one-line message for a person
     */
    public String report(LocalMemberDirectory memberDirectory) throws IOException {
        try {
            SurvivingReplica replica = examine(memberDirectory);
            ReplicaSelector.requireStopped(
                    replica.report().getName(), replica.report().getPeerUrl(), ClusterRecovery::isListening);
            ReplicaSelector.requireAddress(replica.report());
            operator.print(RecoverySummary.describe(replica.report()));
            return replica.asText();
        } catch (ReplicaSelector.Refused | ConfigException | StateOpenException | StorageException e) {
            throw new IOException(ExceptionMessages.of(e), e);
        }
    }

    /** Whether the file is a report, which a newer one may replace. */
    public static boolean isReport(Path file) throws IOException {
        return SurvivingReplica.isReport(file);
    }

    /** Writes a state of an archive into a file, and returns the highest revision of the whole archive. */
    @FunctionalInterface
    public interface Backup {
        long saveAs(Path file) throws IOException;
    }

    /** An archive, which is only read if a choice has to be made. */
    public record Archive(ArchiveRestoreMode mode, Backup state) {}

    /** Makes a state from an archive one of the copies that {@link #run} chooses from. */
    public void add(Archive more) {
        archive = more;
    }

    /** Reads the archive, and returns the members of its state. */
    public List<FormerMember> archivedMembers() throws IOException {
        return read(Objects.requireNonNull(archive)).report().getMembersList();
    }

    private SurvivingReplica read(Archive source) throws IOException {
        if (archived == null) {
            Path file = scratch.resolve("archive.db");
            try {
                archiveEndRevision = source.state().saveAs(file);
                archived = SurvivingReplica.of(file, scratch).named(ARCHIVE);
                Files.delete(file);
            } catch (IOException e) {
                if (source.mode() != ArchiveRestoreMode.FOUND) {
                    throw e;
                }
                archived = SurvivingReplica.unreadable(ExceptionMessages.of(e)).named(ARCHIVE);
            }
        }
        return archived;
    }

    /**
     * Recovers the members in these directories, of which there is at least one.
     *
     * @param files reports, backups, or the file of a recovery that has begun on another machine
     * @param options the command-line options that choose among the copies, each after a space; empty for none
     * @throws IOException with a one-line message for a person
     */
    public void run(List<LocalMemberDirectory> memberDirectories, List<Path> files, Set<String> lost, String options)
            throws IOException {
        try {
            if (memberDirectories.size() == 1 && join(memberDirectories.get(0), files, options)) {
                return;
            }
            for (LocalMemberDirectory memberDirectory : memberDirectories) {
                examine(memberDirectory);
            }
            for (Path file : files) {
                add(SurvivingReplica.of(file, scratch));
            }
            ReplicaSelector selector = choose(lost);
            new RecoverySummary(selector).lines().forEach(operator::print);
            if (selector.isArchive(selector.best())
                    && archiveEndRevision > selector.best().getRevision()) {
                operator.print("The archive has other states, up to revision " + archiveEndRevision + ".");
            }
            execute(selector, bestData(selector, files, options));
        } catch (ReplicaSelector.Refused
                | ConfigException
                | StateOpenException
                | StorageException
                | UncheckedIOException e) {
            throw new IOException(ExceptionMessages.of(e), e);
        }
    }

    private ReplicaSelector choose(Set<String> lost) throws IOException {
        List<CopyReport> reports =
                replicas.stream().map(SurvivingReplica::report).toList();
        if (archive == null) {
            return new ReplicaSelector(reports, null, lost, ClusterRecovery::isListening);
        }
        // Reading the archive may take long.
        reports.forEach(copy ->
                ReplicaSelector.requireStopped(copy.getName(), copy.getPeerUrl(), ClusterRecovery::isListening));
        return new ReplicaSelector(
                reports,
                new ReplicaSelector.Archived(read(archive).report(), archive.mode()),
                lost,
                ClusterRecovery::isListening);
    }

    /** A report of a directory on this machine adds nothing, unless it is outdated. */
    private SurvivingReplica add(SurvivingReplica replica) {
        boolean isKnown = replicas.stream().anyMatch(other -> content(other).equals(content(replica)));
        if (!isKnown || replica.data().isPresent()) {
            replicas.add(replica);
        }
        return replica;
    }

    private static CopyReport content(SurvivingReplica replica) {
        return replica.report().toBuilder()
                .clearArguments()
                .clearSetAside()
                .clearArchive()
                .clearArchiveKeyFile()
                .build();
    }

    private SurvivingReplica examine(LocalMemberDirectory memberDirectory) throws IOException {
        if (Files.notExists(memberDirectory.directory())) {
            operator.print("Warning: " + memberDirectory.directory()
                    + " does not exist. If this member still has data, correct the path.");
        }
        return add(SurvivingReplica.of(memberDirectory, scratch));
    }

    private List<SurvivingReplica> all() {
        return Stream.concat(replicas.stream(), Stream.ofNullable(archived)).toList();
    }

    private OfflineMemberState bestData(ReplicaSelector selector, List<Path> files, String options) throws IOException {
        for (SurvivingReplica replica : all()) {
            if (replica.report().equals(selector.best()) && replica.data().isPresent()) {
                return replica.data().get();
            }
        }
        List<String> names =
                new ArrayList<>(files.stream().map(ShellQuoting::of).toList());
        StringBuilder steps = new StringBuilder();
        for (CopyReport own : unreported(files)) {
            names.add(ShellQuoting.of(own.getName() + ".report"));
            steps.append("run \"" + command(own, "--report " + names.get(names.size() - 1)) + "\" here, ");
        }
        throw new ReplicaSelector.Refused("nothing was changed, since the best copy is on another machine: " + steps
                + "copy the reports of all other members to " + selector.best().getName() + ", and run there \""
                + command(selector.best(), String.join(" ", names) + options) + "\"");
    }

    /** Returns the members on this machine whose reports are not among the files. */
    private List<CopyReport> unreported(List<Path> files) throws IOException {
        List<SurvivingReplica> own = new ArrayList<>(replicas);
        own.removeIf(replica -> replica.memberDirectory().isEmpty());
        for (Path file : files) {
            if (SurvivingReplica.isReport(file)) {
                String url = SurvivingReplica.parse(file).getPeerUrl();
                own.removeIf(replica -> replica.report().getPeerUrl().equals(url));
            }
        }
        return own.stream().map(SurvivingReplica::report).toList();
    }

    private void execute(ReplicaSelector selector, OfflineMemberState data) throws IOException {
        RecoveryPlan plan = plan(selector, data.site());
        String names = selector.newMembers().stream().map(CopyReport::getName).collect(Collectors.joining(", "));
        operator.print("The recovered cluster has a new id, and the members " + names + ".");
        RecoveryImpactNotes.of(
                        data,
                        plan,
                        replicas.get(0).memberDirectory().orElseThrow().quotaBytes())
                .forEach(operator::print);
        if (archive != null
                && archive.mode() == ArchiveRestoreMode.EARLIER
                && data.site().getRole() == SiteRecord.Role.FOLLOWS) {
            operator.print(
                    "Warning: it gets the later changes again as soon as it reaches that source. For a cluster that"
                            + " keeps this state, use \"kv snapshot save FILE --archive URL --at TIME\" and \"kv snapshot restore\".");
        }
        if (!operator.confirm("Recover the cluster from " + selector.best().getName() + "?")) {
            return;
        }
        boolean isRepeated = false;
        for (SurvivingReplica replica : replicas) {
            if (replica.memberDirectory().isPresent()) {
                isRepeated |= new DirectorySwap(replica.memberDirectory().get().directory()).isPending();
                install(replica.memberDirectory().get(), replica.report(), plan, data::copyInto);
            }
        }
        if (plan.getWaitingCount() > 0) {
            BackupManifest more = BackupManifest.newBuilder().setRecovery(plan).build();
            Path file = operator.save("recovery-" + plan.getToken() + ".db", out -> data.writeTo(out, more));
            operator.print("Copy " + file + " to the other machines"
                    + (isRepeated ? ", also to those that got the file of an earlier attempt" : "")
                    + ", and run there:");
            plan.getWaitingList()
                    .forEach(other ->
                            operator.print("  " + other.getName() + ": " + command(other, ShellQuoting.of(file))));
        }
        operator.print("Now start " + names + "."
                + (selector.newMembers().size() == 1 ? "" : " The cluster serves once all of them have started."));
    }

    static String newToken(Instant now) {
        return TIME.format(now) + "-" + Long.toHexString(DataDirIdentity.newNonce());
    }

    private RecoveryPlan plan(ReplicaSelector selector, SiteRecord site) {
        Instant now = Instant.now();
        RecoveryPlan.Builder plan = RecoveryPlan.newBuilder().setToken(newToken(now));
        selector.newMembers().forEach(place -> plan.addPeerUrls(place.getPeerUrl()));
        replicas.stream()
                .filter(replica ->
                        replica.memberDirectory().isEmpty() && replica.data().isEmpty())
                .forEach(replica -> plan.addWaiting(
                        replica.report().toBuilder().clearHistory().clearCommitted()));
        if (SiteRestoreRules.maySkip(site)) {
            // Clients have seen the revisions of the unused copies too, which may be ahead of this machine's clock.
            long seen = selector.copies().stream()
                    .mapToLong(CopyReport::getRevision)
                    .reduce(archiveEndRevision, Math::max);
            RevisionJump jump = new RevisionJump(site, seen, now.toEpochMilli());
            // Even a complete directory of etcd may have been restored from an old snapshot.
            CopyReport.Kind kind = selector.best().getKind();
            long start = kind == CopyReport.Kind.BACKUP || kind == CopyReport.Kind.ETCD
                    ? jump.ofRestore()
                    : jump.ofRecovery();
            plan.setSkippedRevisions(start - selector.best().getRevision());
        }
        return plan.build();
    }

    /** Executes the plan of another machine. Returns false if the files hold no plan that includes this directory. */
    private boolean join(LocalMemberDirectory memberDirectory, List<Path> files, String options) throws IOException {
        Optional<RecoveryPlanFile> newest = RecoveryPlanFile.newest(files);
        if (newest.isEmpty()) {
            return false;
        }
        Path file = newest.get().file();
        RecoveryPlan plan = newest.get().plan();
        if (files.size() > 1) {
            operator.print("The newest of these files is " + file + "; the others are not used.");
        }
        DirectorySwap directory = new DirectorySwap(memberDirectory.directory());
        if (directory.isRecoveredBy(plan.getToken())) {
            requireNoChoice(file, options);
            operator.print(
                    memberDirectory.directory() + " was already recovered from this file, so nothing was changed.");
            return true;
        }
        long fingerprint = DirectorySwap.fingerprint(directory.data());
        Optional<CopyReport> own = plan.getWaitingList().stream()
                .filter(report -> memberDirectory.peerUrl().isEmpty()
                        ? fingerprint != 0 && report.getFingerprint() == fingerprint
                        : report.getPeerUrl().equals(memberDirectory.peerUrl()))
                .findAny();
        if (own.isPresent()) {
            requireNoChoice(file, options);
            ReplicaSelector.requireStopped(own.get().getName(), own.get().getPeerUrl(), ClusterRecovery::isListening);
            operator.print("According to its report, " + RecoverySummary.describe(own.get()) + ".");
            if (operator.isDryRun()) {
                directory.requireUnchanged(directory.data(), own.get().getFingerprint());
                operator.print("This was a dry run, so nothing was changed.");
            } else {
                NativeLibraries.load(scratch);
                install(
                        memberDirectory,
                        own.get(),
                        plan,
                        into -> BackupReader.unpack(file, into, false, ReadProgressListener.NONE));
                operator.print("Now start " + own.get().getName() + ".");
            }
        }
        return own.isPresent();
    }

    private static void requireNoChoice(Path file, String options) {
        if (!options.isEmpty()) {
            throw new ReplicaSelector.Refused(
                    file + " is the result of a recovery, which has made its choice: leave out" + options);
        }
    }

    private void install(
            LocalMemberDirectory memberDirectory, CopyReport report, RecoveryPlan plan, StateRestorer.Unpacker state)
            throws IOException {
        Map<String, HostPort> members = plan.getPeerUrlsList().stream()
                .collect(Collectors.toMap(url -> url, url -> HostPort.parse("peer-urls", url)));
        Founding bootstrap = Founding.of(members, plan.getToken());
        // Like a forced start, and unlike a restore, a recovery keeps the site's role and the sites that it knows.
        StateRestorer.Changes changes = new StateRestorer.Changes(
                bootstrap.clusterId(),
                FirstStartIdentity.recordsOf(bootstrap),
                plan.getSkippedRevisions(),
                StateRestorer.Jump.KEEPS_HISTORY,
                List.of(),
                StateRestorer.Cause.FORCED);
        Path old = new DirectorySwap(memberDirectory.directory())
                .replace(report.getFingerprint(), plan.getToken(), state, changes);
        operator.print(report.getName() + " is recovered in " + memberDirectory.directory()
                + (report.getKind() == CopyReport.Kind.EMPTY ? "." : "; its old data is in " + old));
    }

    private static String command(CopyReport place, String files) {
        return place.getArgumentsList().stream()
                .map(ShellQuoting::of)
                .collect(Collectors.joining(" ", "kv recover " + files + " ", ""));
    }

    /** Whether something listens at the URL. A plain TCP connection needs no certificate, and also detects an etcd. */
    public static boolean isListening(String peerUrl) {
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
        for (SurvivingReplica replica : all()) {
            if (replica.data().isPresent()) {
                replica.data().get().close();
            }
        }
        DurableFiles.delete(scratch);
    }
}
