package io.lockstep.node.datadir.recover;

import com.google.protobuf.TextFormat;
import io.lockstep.api.AlarmType;
import io.lockstep.node.base.layout.DataDirEntry;
import io.lockstep.node.config.HostPort;
import io.lockstep.node.datadir.backup.EtcdDataReader;
import io.lockstep.node.datadir.backup.ReadProgressListener;
import io.lockstep.node.datadir.directory.NativeLibraries;
import io.lockstep.node.datadir.directory.OfflineMemberState;
import io.lockstep.node.datadir.directory.TwoStores;
import io.lockstep.node.datadir.restore.BackupSstVerifier;
import io.lockstep.node.datadir.restore.EtcdImport;
import io.lockstep.node.raft.bootstrap.DataDirIdentity;
import io.lockstep.node.raft.group.OfflineLogReplay;
import io.lockstep.node.state.apply.ReplicatedState;
import io.lockstep.node.state.apply.StateOpenException;
import io.lockstep.proto.backup.BackupManifest;
import io.lockstep.proto.backup.CopyReport;
import io.lockstep.proto.backup.CopyReport.Kind;
import io.lockstep.proto.backup.FormerMember;
import io.lockstep.proto.failure.ExceptionMessages;
import io.lockstep.proto.peer.FoundingRecord;
import io.lockstep.proto.peer.RunRecord;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * One surviving copy of a cluster's data: a data directory, a backup, or the report of a directory on another machine.
 * The caller that reads a copy must close its data.
 *
 * @param memberDirectory the directory, if it is on this machine
 * @param data the state with the whole log applied, if it is on this machine and readable
 */
record SurvivingReplica(
        CopyReport report, Optional<LocalMemberDirectory> memberDirectory, Optional<OfflineMemberState> data) {
    private static final String HEADING = "# A report of \"kv recover\"";
    private static final int MAX_REPORT_BYTES = 1 << 20;

    /** @param scratch a folder with space for a copy of the data */
    static SurvivingReplica of(LocalMemberDirectory memberDirectory, Path scratch) throws IOException {
        Path folder = new DirectorySwap(memberDirectory.directory()).data();
        CopyReport.Builder report = CopyReport.newBuilder()
                .addAllArguments(memberDirectory.arguments())
                .setFingerprint(DirectorySwap.fingerprint(folder))
                .setSetAside(!folder.equals(memberDirectory.directory()))
                .setArchive(memberDirectory.archive().url())
                .setArchiveKeyFile(memberDirectory.archive().keyFile())
                .setComplete(true);
        Optional<OfflineMemberState> data = Optional.empty();
        try {
            TwoStores.refuse(folder);
            if (!DirectorySwap.isEmpty(folder)) {
                data = Optional.of(
                        EtcdDataReader.isAt(folder) ? etcd(folder, scratch, report) : member(folder, scratch, report));
            }
        } catch (IOException e) {
            report.setKind(Kind.UNREADABLE).setProblem(ExceptionMessages.of(e));
        }
        FormerMember self = report.getMembersList().stream()
                .filter(member -> member.getId() == report.getMemberId())
                .findAny()
                .orElse(FormerMember.getDefaultInstance());
        String url = memberDirectory.peerUrl().isEmpty() ? self.getPeerUrl() : memberDirectory.peerUrl();
        String name = self.getName().isEmpty() ? memberDirectory.name() : self.getName();
        report.setPeerUrl(url)
                .setName(name.isEmpty() ? memberDirectory.directory().toString() : name);
        return new SurvivingReplica(report.build(), Optional.of(memberDirectory), data);
    }

    private static OfflineMemberState member(Path folder, Path scratch, CopyReport.Builder report) throws IOException {
        Path bootstrapFile = DataDirEntry.FOUNDING.in(folder);
        FoundingRecord disks =
                FoundingRecord.parseFrom(Files.exists(bootstrapFile) ? Files.readAllBytes(bootstrapFile) : new byte[0]);
        Optional<String> refusal = DataDirIdentity.refusal(folder);
        Optional<RunRecord> runs = OfflineLogReplay.bootsIn(folder);
        boolean hasLostRaft = DataDirEntry.FORMAT.isIn(folder) && Files.notExists(bootstrapFile);
        OfflineMemberState member = OfflineMemberState.read(folder, scratch);
        describe(member, report.setKind(member.hasLog() ? Kind.MEMBER : Kind.WITHOUT_LOG));
        report.setRuns(runs.orElse(RunRecord.getDefaultInstance()))
                .setRefusesToStart(member.refusesToStart() || refusal.isPresent() || runs.isEmpty() || hasLostRaft)
                .setProblem(refusal.orElse("").split("\\. ", 2)[0].strip())
                .setCorrupt(isCorrupt(member));
        if (disks.getFounded()) {
            report.putAllFoundingNonces(disks.getSeenNoncesMap())
                    .putFoundingNonces(member.memberId(), disks.getNonce());
        }
        return member;
    }

    private static boolean isCorrupt(OfflineMemberState member) {
        return member.memberId() != 0
                && member.state().alarms().stream()
                        .anyMatch(alarm ->
                                alarm.getAlarm() == AlarmType.CORRUPT && alarm.getMemberID() == member.memberId());
    }

    private static void describe(OfflineMemberState member, CopyReport.Builder report) {
        report.setClusterId(member.clusterId())
                .setMemberId(member.memberId())
                .setTerm(member.end().term())
                .setIndex(member.end().index())
                .setRevision(member.revision())
                .setHistory(member.history());
        if (!member.committedHistory().equals(member.history())) {
            report.setCommitted(member.committedHistory());
        }
        member.members().forEach(m -> add(report, m.getMemberId(), m.getName(), m.getPeerUrlsList(), m.getLearner()));
    }

    /** A member whose name is missing or already in use is named by its id. An invalid URL counts as none. */
    private static void add(CopyReport.Builder report, long id, String name, List<String> urls, boolean learner) {
        boolean isTaken =
                report.getMembersList().stream().anyMatch(m -> m.getName().equals(name));
        report.addMembers(FormerMember.newBuilder()
                .setId(id)
                .setName(name.isEmpty() || isTaken ? Long.toHexString(id) : name)
                .setPeerUrl(urls.stream()
                        .filter(url -> HostPort.tryParse(url).isPresent())
                        .findFirst()
                        .orElse(""))
                .setLearner(learner));
    }

    private static OfflineMemberState etcd(Path path, Path scratch, CopyReport.Builder report) throws IOException {
        Path own = Files.createTempDirectory(scratch, "etcd");
        NativeLibraries.load(own);
        try (EtcdDataReader reader =
                EtcdDataReader.open(path, EtcdDataReader.Digest.REQUIRED, ReadProgressListener.NONE)) {
            EtcdImport converted = EtcdImport.of(reader, own.resolve("converted"), ReadProgressListener.NONE);
            reader.database()
                    .members()
                    .forEach(m -> add(report, m.getID(), m.getName(), m.getPeerURLsList(), m.getIsLearner()));
            report.setClusterId(reader.clusterId())
                    .setRevision(converted.manifest().getRevision());
            if (Files.isDirectory(path)) {
                report.setKind(Kind.ETCD)
                        .setMemberId(reader.memberId())
                        .setTerm(reader.logEnd().term())
                        .setIndex(reader.logEnd().index());
            }
            return OfflineMemberState.ofBackup(converted.files(), reader.clusterId(), own);
        }
    }

    /** Reads a report, a backup, or a snapshot file of etcd. */
    static SurvivingReplica of(Path file, Path scratch) throws IOException {
        if (isReport(file)) {
            return new SurvivingReplica(parse(file), Optional.empty(), Optional.empty());
        }
        CopyReport.Builder report = CopyReport.newBuilder().setKind(Kind.BACKUP).setName(file.toString());
        OfflineMemberState data =
                EtcdDataReader.isAt(file) ? etcd(file, scratch, report) : backup(file, scratch, report);
        return new SurvivingReplica(report.build(), Optional.empty(), Optional.of(data));
    }

    private static OfflineMemberState backup(Path file, Path scratch, CopyReport.Builder report) throws IOException {
        Path own = Files.createTempDirectory(scratch, "backup");
        NativeLibraries.load(own);
        Path files = Files.createDirectory(own.resolve("unpacked"));
        BackupManifest manifest = BackupSstVerifier.unpack(file, files, false, ReadProgressListener.NONE)
                .manifest();
        try {
            ReplicatedState.requireFormat(manifest.getStateFormat(), "the state in " + file);
        } catch (StateOpenException e) {
            throw new IOException(e.getMessage(), e);
        }
        OfflineMemberState member = OfflineMemberState.ofBackup(files, manifest.getClusterId(), own);
        describe(member, report);
        return member;
    }

    static SurvivingReplica unreadable(String problem) {
        CopyReport report = CopyReport.newBuilder()
                .setKind(Kind.UNREADABLE)
                .setProblem(problem)
                .build();
        return new SurvivingReplica(report, Optional.empty(), Optional.empty());
    }

    SurvivingReplica named(String name) {
        return new SurvivingReplica(report.toBuilder().setName(name).build(), memberDirectory, data);
    }

    static boolean isReport(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return new String(in.readNBytes(HEADING.length()), StandardCharsets.UTF_8).equals(HEADING);
        }
    }

    static CopyReport parse(Path file) throws IOException {
        CopyReport.Builder report = CopyReport.newBuilder();
        try (InputStream in = Files.newInputStream(file)) {
            TextFormat.merge(new String(in.readNBytes(MAX_REPORT_BYTES), StandardCharsets.UTF_8), report);
        } catch (TextFormat.ParseException e) {
            report.clear();
        }
        if (!report.getComplete()) {
            throw new IOException("the report " + file + " is cut off or damaged: make it again with --report");
        }
        return report.build();
    }

    String asText() {
        return HEADING + "\n" + TextFormat.printer().printToString(report);
    }
}
