package io.lockstep.harness.disk;

import io.lockstep.harness.process.ProblemList;
import io.lockstep.harness.process.RunResources;
import io.lockstep.harness.process.Shell;
import io.lockstep.harness.process.Wait;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;

/**
 * An ext4 file system in an image file, which can simulate a power cut: ext4's shutdown request stops all writing at
 * once without flushing the journal, so data that was not synced is gone after the next mount. Killing a process would
 * lose nothing, because the kernel keeps the pages. The disk can also fill up, freeze, or turn read-only.
 *
 * <p>Two canary files verify each power cut: the one that was synced must survive, and the other one must not.
 */
public final class LoopDeviceDisk implements NodeDisk {
    /** The size of the disk. Its image is a sparse file, so only written blocks take space. */
    private static final long SIZE_BYTES = 512L << 20;

    private static final long MAX_FREE_BYTES = 64 << 10;
    private static final String TEXT = "canary";

    private static final String WAITED_FOR = "waited-for";
    private static final int FROZEN_MILLIS = 200;

    private final Path image;
    private final Path mount;
    /** A process that is blocked on the frozen disk. Only the thread that injects faults uses this field. */
    private @Nullable Process waiting;

    private int cuts;

    public LoopDeviceDisk(Path folder, String name) {
        this.image = folder.resolve(name + ".img");
        this.mount = folder.resolve(name);
    }

    @Override
    public void create() throws IOException {
        Files.createDirectories(mount);
        try (RandomAccessFile file = new RandomAccessFile(image.toFile(), "rw")) {
            file.setLength(SIZE_BYTES);
        }
        Shell.run("mkfs.ext4", "-q", "-F", "-m", "0", image.toString());
        mountImage();
    }

    private void mountImage() {
        Shell.run("mount", "-o", "loop,errors=remount-ro", image.toString(), mount.toString());
    }

    @Override
    public Path dataFolder() {
        return mount.resolve("data");
    }

    /** Writes the canary files. The node's process must be paused, or its next sync would save both files. */
    public void beforeCut() throws IOException {
        cuts++;
        try (FileChannel saved =
                FileChannel.open(canary("saved"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            saved.write(StandardCharsets.UTF_8.encode(TEXT));
            saved.force(true);
        }
        Files.writeString(canary("unsaved"), TEXT);
    }

    private Path canary(String name) {
        return mount.resolve(name + "-" + cuts);
    }

    public void cutPower() {
        Shell.run("xfs_io", "-x", "-c", "shutdown", mount.toString());
    }

    /**
     * Mounts the disk again, which replays the journal. The node's process must have ended.
     *
     * @return a problem if the canary files show that the power cut did not work
     */
    public ProblemList restorePower() throws IOException {
        RunResources.unmount(mount);
        mountImage();
        boolean saved = Files.exists(canary("saved"))
                && Files.readString(canary("saved")).equals(TEXT);
        boolean unsaved = Files.exists(canary("unsaved"))
                && Files.readString(canary("unsaved")).equals(TEXT);
        Files.deleteIfExists(canary("saved"));
        Files.deleteIfExists(canary("unsaved"));
        if (!saved) {
            return ProblemList.of("a synchronised file is gone on " + mount.getFileName());
        }
        return ProblemList.unless(!unsaved, "a file that was not synchronised survived on " + mount.getFileName());
    }

    /** Fills the disk. Reports a problem if space is left. */
    public ProblemList fill() throws IOException {
        FileStore store = Files.getFileStore(mount);
        Shell.attempt("fallocate", "-l", String.valueOf(store.getUsableSpace()), filler(1));
        // fallocate leaves a few blocks, so write until the disk is full.
        Shell.attempt("dd", "if=/dev/zero", "of=" + filler(2), "bs=4096");
        long freeBytes = store.getUsableSpace();
        return ProblemList.unless(
                freeBytes < MAX_FREE_BYTES, "there is still space on " + mount.getFileName() + ": " + freeBytes);
    }

    public void freeSpace() throws IOException {
        Files.deleteIfExists(Path.of(filler(1)));
        Files.deleteIfExists(Path.of(filler(2)));
    }

    private String filler(int number) {
        return mount.resolve("filler-" + number).toString();
    }

    /** Blocks all writes until {@link #thaw}. Reports a problem if a test write does not block. */
    public ProblemList freeze() throws IOException {
        hang();
        waiting = new ProcessBuilder("touch", mount.resolve(WAITED_FOR).toString()).start();
        Wait.millis(FROZEN_MILLIS);
        return ProblemList.unless(waiting.isAlive(), mount.getFileName() + " can still be written");
    }

    public void hang() {
        Shell.run("fsfreeze", "-f", mount.toString());
    }

    public void thaw() throws IOException {
        Shell.run("fsfreeze", "-u", mount.toString());
        if (waiting != null) {
            waiting.onExit().join();
            Files.deleteIfExists(mount.resolve(WAITED_FOR));
        }
    }

    /** Triggers a file system error, so the kernel makes the disk read-only. Reports a problem if it does not. */
    public ProblemList makeReadOnly() throws IOException {
        String device = Shell.run("findmnt", "-n", "-o", "SOURCE", mount.toString());
        Path trigger = Path.of("/sys/fs/ext4", Path.of(device).getFileName().toString(), "trigger_fs_error");
        Files.writeString(trigger, "1");
        try {
            Files.delete(Files.createFile(mount.resolve("writable")));
            return ProblemList.of(mount.getFileName() + " can still be written");
        } catch (IOException readOnly) {
            return ProblemList.NONE;
        }
    }

    /** Repairs the file system and mounts it again. The node's process must have ended. */
    public void repair() {
        RunResources.unmount(mount);
        Shell.attempt("fsck.ext4", "-p", "-f", image.toString());
        mountImage();
    }
}
