package io.lockstep.node.raft.bootstrap;

import io.lockstep.node.base.layout.DataDirEntry;
import io.lockstep.node.base.layout.DataDirState;
import io.lockstep.node.raft.RaftConfig;
import io.lockstep.node.raft.RaftStartException;
import io.lockstep.node.raft.log.StartupLogChecks;
import io.lockstep.proto.failure.ExceptionMessages;
import io.lockstep.proto.file.DurableFiles;
import io.lockstep.proto.file.PosixFiles;
import io.lockstep.proto.peer.FoundingRecord;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Optional;
import java.util.Properties;

/**
 * Reads and writes the FORMAT file, which records which member owns a data directory and which versions of Lockstep can
 * read the directory.
 *
 * <p><b>Problem.</b> A data directory may belong to another member, or it may have lost a part that was stored on a
 * separate disk. A member that starts with such a directory may vote twice in one term, or be counted as a replica of
 * entries that it doesn't have.
 *
 * <p><b>Rule.</b> On its first start, a member writes the bootstrap record of {@link BootstrapProtocol}, then the
 * FORMAT file, and only then any other data. On later starts, both files must exist, and the stored ids must be this
 * member's own.
 *
 * <p><b>Why this is enough.</b> A crash during the first start can leave the bootstrap record without the FORMAT file,
 * but no Raft data exists at that point. No crash can explain the other incomplete states. If the FORMAT file exists
 * without the bootstrap record, the Raft data has been lost. If Raft data exists without the FORMAT file, somebody has
 * removed that file.
 */
public final class DataDirIdentity {
    private static final int FORMAT = 1;

    private DataDirIdentity() {}

    /** Claims an empty directory for this member, or checks that the directory belongs to it. */
    public static void claim(RaftConfig config) throws RaftStartException {
        Path file = DataDirEntry.FORMAT.in(config.directory());
        try {
            Files.createDirectories(config.directory());
            Optional<String> refusal = refusal(config.directory());
            if (refusal.isPresent()) {
                throw RaftStartException.permanent(
                        config.withRescueAdvice(refusal.get()) + ". An earlier start found this; to check it again,"
                                + " delete " + DataDirEntry.REFUSED.in(config.directory()));
            }
            if (Files.exists(file)) {
                check(config, file);
            } else if (new DataDirState(config.directory()).hasRaftData()) {
                throw RaftStartException.permanent("the data directory " + config.directory()
                        + " has Raft data but no FORMAT file: put the file back. " + StartupLogChecks.RESTORE);
            } else {
                BootstrapProtocol.open(config);
                write(
                        config.directory(),
                        new Owner(
                                config.cluster().id(),
                                config.me().memberId(),
                                config.me().address().incarnation()),
                        config.productVersion());
            }
        } catch (IOException e) {
            throw new RaftStartException(
                    "the data directory " + config.directory() + " can't be used: " + ExceptionMessages.of(e)
                            + "; check that it exists, is writable and has free space",
                    e);
        }
    }

    /** Returns a random number that identifies a disk or a member. It is never 0, which means "none". */
    public static long newNonce() {
        SecureRandom random = new SecureRandom();
        long nonce = 0;
        while (nonce == 0) {
            nonce = random.nextLong();
        }
        return nonce;
    }

    /** The member that owns a data directory, according to the FORMAT file. */
    public record Owner(long clusterId, long memberId, int incarnation) {}

    /**
     * Whether the directory's member may have voted or acknowledged an entry. Until it has, no other member relies on
     * its data.
     */
    public static boolean hasParticipated(Path directory) throws IOException, RaftStartException {
        return new DataDirState(directory).hasRaftData()
                || BootstrapProtocol.stored(directory)
                        .map(FoundingRecord::getFounded)
                        .orElse(DataDirEntry.FORMAT.isIn(directory));
    }

    /** Frees a directory for another owner. Its member must not have {@linkplain #hasParticipated taken part}. */
    public static void release(Path directory) throws IOException {
        Files.deleteIfExists(DataDirEntry.FORMAT.in(directory));
        PosixFiles.sync(directory);
        BootstrapProtocol.deleteRecord(directory);
    }

    /**
     * Turns the directory into that of a single-member cluster with an empty log. The vote file stays so that the term
     * never decreases, because some clients treat a member with a lower term as stale. Safe to repeat after a crash.
     */
    public static void bootstrapAlone(Path directory, Owner owner, String productVersion) throws IOException {
        for (DataDirEntry part : DataDirEntry.with(DataDirEntry.Trait.OF_THE_LOG)) {
            DurableFiles.delete(part.in(directory));
        }
        JoinProcedure.deleteRecord(directory);
        BootstrapProtocol.bootstrapAlone(directory);
        write(directory, owner, productVersion);
    }

    /**
     * Records that the directory's member has forced a new cluster, which clears any {@link #refusal} of the old
     * member.
     *
     * @param formerPeers one host and port per line
     */
    public static void recordForcedCluster(Path directory, byte[] formerPeers) throws IOException {
        Files.deleteIfExists(DataDirEntry.REFUSED.in(directory));
        DurableFiles.write(DataDirEntry.FORMER.in(directory), formerPeers);
    }

    /**
     * Records why the directory's member must not start again. The method is synchronized because several event loops
     * may call it at once, and they would use the same temporary file.
     */
    static synchronized void refuse(Path directory, String why) throws IOException {
        DurableFiles.write(DataDirEntry.REFUSED.in(directory), why.getBytes(StandardCharsets.UTF_8));
    }

    /** Returns why the directory's member has stopped permanently, as one line for an operator; empty if it has not. */
    public static Optional<String> refusal(Path directory) throws IOException {
        Path file = DataDirEntry.REFUSED.in(directory);
        return Files.exists(file) ? Optional.of(Files.readString(file)) : Optional.empty();
    }

    /** Returns the owner of a data directory; empty if the directory has no FORMAT file. */
    public static Optional<Owner> owner(Path directory) throws IOException, RaftStartException {
        Path file = DataDirEntry.FORMAT.in(directory);
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        Properties found = read(file);
        try {
            return Optional.of(new Owner(
                    Long.parseUnsignedLong(found.getProperty("cluster-id", ""), 16),
                    Long.parseUnsignedLong(found.getProperty("member-id", ""), 16),
                    Integer.parseInt(found.getProperty("incarnation", ""))));
        } catch (NumberFormatException e) {
            throw damaged(file);
        }
    }

    private static Properties read(Path file) throws IOException {
        Properties found = new Properties();
        found.load(new StringReader(Files.readString(file)));
        return found;
    }

    private static RaftStartException damaged(Path file) {
        return RaftStartException.permanent(
                file + " is damaged: restore an intact copy of it. " + StartupLogChecks.RESTORE);
    }

    private static void check(RaftConfig config, Path file) throws IOException, RaftStartException {
        Properties found = read(file);
        int format = formatIn(found);
        if (format < 1) {
            throw damaged(file);
        }
        if (format > FORMAT) {
            throw new RaftStartException("the data directory " + config.directory() + " has format " + format
                    + " (written by version " + found.getProperty("product-version", "?") + "), this version "
                    + config.productVersion() + " reads up to " + FORMAT + ": start the newer version");
        }
        expect(config, found, "cluster-id", Long.toHexString(config.cluster().id()));
        expect(config, found, "member-id", config.me().idText());
        expect(
                config,
                found,
                "incarnation",
                Integer.toString(config.me().address().incarnation()));
        if (!BootstrapProtocol.isRecorded(config)) {
            // The folder may have a disk of its own that is mounted late, so the start may be tried again.
            throw new RaftStartException("the data directory " + config.directory() + " has lost "
                    + config.raftDirectory() + ", and with it this member's votes and acknowledged entries. "
                    + StartupLogChecks.RESTORE);
        }
    }

    private static int formatIn(Properties found) {
        try {
            return Integer.parseInt(found.getProperty("format", "0"));
        } catch (NumberFormatException e) {
            return 0;
        }
    }

    private static void expect(RaftConfig config, Properties found, String key, String wanted)
            throws RaftStartException {
        String has = found.getProperty(key, "");
        if (!has.equals(wanted)) {
            throw new RaftStartException("the data directory " + config.directory() + " belongs to " + key + " " + has
                    + ", but this member has " + key + " " + wanted
                    + ": it mixes files of two members; put this member's own back, or see docs/operate/recovery.md");
        }
    }

    private static void write(Path directory, Owner owner, String productVersion) throws IOException {
        String text = "format=" + FORMAT + "\n"
                + "cluster-id=" + Long.toHexString(owner.clusterId()) + "\n"
                + "member-id=" + Long.toHexString(owner.memberId()) + "\n"
                + "incarnation=" + owner.incarnation() + "\n"
                + "product-version=" + productVersion + "\n";
        DurableFiles.write(DataDirEntry.FORMAT.in(directory), text.getBytes(StandardCharsets.UTF_8));
    }
}
