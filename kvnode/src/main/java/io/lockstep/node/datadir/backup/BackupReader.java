package io.lockstep.node.datadir.backup;

import com.google.protobuf.InvalidProtocolBufferException;
import io.lockstep.proto.backup.BackupFile;
import io.lockstep.proto.backup.BackupManifest;
import io.lockstep.proto.file.PosixFiles;
import io.lockstep.proto.text.ShellQuoting;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.function.LongConsumer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/** Reads a backup file and verifies all its checksums. Any defect in the file causes a {@link BackupException}. */
public final class BackupReader {
    private static final int BUFFER_BYTES = 64 << 10;

    /**
     * The description of a verified backup.
     *
     * @param digest the SHA-256 of the whole content, which identifies the backup and its copies
     */
    public record Backup(BackupManifest manifest, byte[] digest, long sizeBytes) {}

    /** Inspects a file of a backup that has just been unpacked, and may delete it. */
    @FunctionalInterface
    public interface Unpacked {
        void accept(Path file) throws IOException;
    }

    private record Target(Path directory, Unpacked then) {}

    private final Path file;
    private final InputStream in;
    private final MessageDigest digest = Digests.sha256();
    private final byte[] buffer = new byte[BUFFER_BYTES];
    private final LongConsumer progress;
    private long left;

    private BackupReader(Path file, InputStream in, long contentBytes, LongConsumer progress) {
        this.progress = progress;
        this.file = file;
        this.in = in;
        this.left = contentBytes;
    }

    /** Verifies the whole backup without unpacking it. */
    public static Backup check(Path file, boolean digestMayBeWrong) throws IOException {
        return check(file, digestMayBeWrong, ReadProgressListener.NONE);
    }

    public static Backup check(Path file, boolean digestMayBeWrong, ReadProgressListener listener) throws IOException {
        return read(file, null, digestMayBeWrong, listener);
    }

    /**
     * Verifies the backup, unpacks its files into the directory, and syncs them. A failure may leave some files behind.
     */
    public static Backup unpack(Path file, Path directory, boolean digestMayBeWrong, ReadProgressListener listener)
            throws IOException {
        return read(file, new Target(directory, PosixFiles::sync), digestMayBeWrong, listener);
    }

    /** Verifies the backup, and passes its files on as they are unpacked. */
    public static Backup unpackEach(Path file, Path directory, Unpacked then, ReadProgressListener listener)
            throws IOException {
        return read(file, new Target(directory, then), false, listener);
    }

    private static Backup read(
            Path file, @Nullable Target target, boolean digestMayBeWrong, ReadProgressListener listener)
            throws IOException {
        long size;
        try {
            size = Files.size(file);
        } catch (NoSuchFileException e) {
            throw new BackupException(file + " does not exist");
        }
        if (Files.isDirectory(file)) {
            throw new BackupException(file
                    + " is a directory without data of etcd: if it belongs to a Lockstep member, make"
                    + " a backup of it with \"kv snapshot save backup.db --data-dir " + ShellQuoting.of(file) + "\"");
        }
        if (!Files.isRegularFile(file)) {
            throw new BackupException(file + " is not a regular file: a backup is read twice, so save it to one first");
        }
        try (InputStream in = new BufferedInputStream(Files.newInputStream(file), BUFFER_BYTES)) {
            String step = target == null ? "checking the file" : "unpacking the file";
            BackupReader reader = new BackupReader(
                    file, in, size - BackupFormat.DIGEST_BYTES, left -> listener.progress(step, size - left, size));
            BackupManifest manifest = reader.head();
            for (BackupFile each : manifest.getFilesList()) {
                reader.content(each, target);
            }
            reader.padding();
            return new Backup(manifest, reader.digest(digestMayBeWrong), size);
        }
    }

    private BackupManifest head() throws IOException {
        if (left < BackupFormat.MAGIC.length + 2 * Integer.BYTES) {
            throw new BackupException(
                    file + " is too short for a backup: " + (left + BackupFormat.DIGEST_BYTES) + " bytes");
        }
        CRC32C crc = new CRC32C();
        byte[] fixed = take(BackupFormat.MAGIC.length + 2 * Integer.BYTES);
        crc.update(fixed);
        ByteBuffer numbers = ByteBuffer.wrap(fixed).position(BackupFormat.MAGIC.length);
        if (!Arrays.equals(fixed, 0, BackupFormat.MAGIC.length, BackupFormat.MAGIC, 0, BackupFormat.MAGIC.length)) {
            boolean isPacked = (fixed[0] == 0x1F && fixed[1] == (byte) 0x8B) || (fixed[0] == 'P' && fixed[1] == 'K');
            throw new BackupException(file + " is neither a Lockstep backup nor an etcd snapshot: "
                    + (isPacked ? "it is compressed, so unpack it first" : "it does not begin like one"));
        }
        int version = numbers.getInt();
        if (version != BackupFormat.VERSION) {
            throw new BackupException(file + " is a backup of format " + Integer.toUnsignedString(version)
                    + ", this software reads format " + BackupFormat.VERSION + ": use the software that made it");
        }
        int length = numbers.getInt();
        if (length < 0 || length > BackupFormat.MAX_MANIFEST_BYTES) {
            throw damaged("the length of its manifest");
        }
        byte[] body = take(length);
        crc.update(body);
        if (ByteBuffer.wrap(take(BackupFormat.CRC_BYTES)).getInt() != (int) crc.getValue()) {
            throw damaged("its manifest");
        }
        try {
            return BackupManifest.parseFrom(body);
        } catch (InvalidProtocolBufferException e) {
            throw damaged("its manifest");
        }
    }

    private void content(BackupFile entry, @Nullable Target into) throws IOException {
        if (into == null) {
            copy(entry, OutputStream.nullOutputStream());
            return;
        }
        Path directory = into.directory();
        String name = entry.getName();
        if (!name.matches("[A-Za-z0-9_.-]{1,255}") || name.startsWith(".") || Files.exists(directory.resolve(name))) {
            throw damaged("the name of a file in it");
        }
        Path target = directory.resolve(name);
        try (OutputStream out = Files.newOutputStream(target, StandardOpenOption.CREATE_NEW)) {
            copy(entry, out);
        }
        into.then().accept(target);
    }

    private void copy(BackupFile entry, OutputStream out) throws IOException {
        CRC32C crc = new CRC32C();
        long leftOfFile = entry.getSizeBytes();
        require(leftOfFile);
        while (leftOfFile > 0) {
            int count = fill((int) Math.min(buffer.length, leftOfFile));
            crc.update(buffer, 0, count);
            out.write(buffer, 0, count);
            leftOfFile -= count;
        }
        if (ByteBuffer.wrap(take(BackupFormat.CRC_BYTES)).getInt() != (int) crc.getValue()) {
            throw damaged("its part " + entry.getName());
        }
    }

    private void padding() throws IOException {
        if (left >= BackupFormat.BLOCK_BYTES) {
            throw new BackupException(file + " is longer than its manifest says: it is damaged");
        }
        for (byte zero : take((int) left)) {
            if (zero != 0) {
                throw damaged("its end");
            }
        }
    }

    private byte[] digest(boolean mayBeWrong) throws IOException {
        byte[] actual = digest.digest();
        byte[] stored = in.readNBytes(BackupFormat.DIGEST_BYTES);
        if (!mayBeWrong && !Arrays.equals(stored, actual)) {
            throw damaged("its SHA-256");
        }
        return actual;
    }

    private byte[] take(int bytes) throws IOException {
        require(bytes);
        byte[] taken = in.readNBytes(bytes);
        counted(taken, taken.length, bytes);
        return taken;
    }

    private int fill(int bytes) throws IOException {
        int count = in.readNBytes(buffer, 0, bytes);
        counted(buffer, count, bytes);
        return count;
    }

    private void counted(byte[] taken, int count, int wanted) throws IOException {
        if (count < wanted) {
            throw cut();
        }
        digest.update(taken, 0, count);
        left -= count;
        progress.accept(left);
    }

    private void require(long bytes) throws IOException {
        if (bytes < 0 || bytes > left) {
            throw cut();
        }
    }

    private BackupException cut() {
        return new BackupException(file + " is cut off: it is shorter than its manifest says");
    }

    private BackupException damaged(String what) {
        return new BackupException(file + " is damaged: " + what + " does not match");
    }
}
