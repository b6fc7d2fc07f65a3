package io.lockstep.harness.disk;

import io.lockstep.harness.process.Pause;
import io.lockstep.harness.process.RunFolder;
import io.lockstep.harness.process.Shell;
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
 * An ext4 file system in a file, which can lose power: its shutdown request stops all writing at once, without flushing
 * the journal, and what was not synchronised is gone after the next mount. A killed process alone loses nothing, because
 * the kernel keeps the pages. It can also fill up, stand still, and break, after which nothing can be written any more.
 *
 * <p>Two canaries prove each cut: a file that was synchronised before must survive, and one that was not must not.
 */
public final class LoopDisk implements Disk {
    /** Sparse: only what is written takes room. */
    private static final long SIZE_BYTES = 512L << 20;

    private static final long ROOM_BYTES = 64 << 10;
    private static final String TEXT = "canary";

    private static final String WAITED_FOR = "waited-for";
    private static final int FROZEN_MILLIS = 200;

    private final Path image;
    private final Path mount;
    /** The nemesis thread only. */
    private @Nullable Process waiting;

    private int cuts;

    public LoopDisk(Path folder, String name) {
        this.image = folder.resolve(name + ".img");
        this.mount = folder.resolve(name);
    }

    @Override
    public void create() throws IOException {
        Files.createDirectories(mount);
        try (RandomAccessFile file = new RandomAccessFile(image.toFile(), "rw")) {
            file.setLength(SIZE_BYTES);
        }
        Shell.must("mkfs.ext4", "-q", "-F", "-m", "0", image.toString());
        mountImage();
    }

    private void mountImage() {
        Shell.must("mount", "-o", "loop,errors=remount-ro", image.toString(), mount.toString());
    }

    @Override
    public Path dataFolder() {
        return mount.resolve("data");
    }

    /** Writes the canaries. Call while the node's process cannot run, or its next sync saves both. */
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
        Shell.must("xfs_io", "-x", "-c", "shutdown", mount.toString());
    }

    /**
     * Call after the node's process is gone. Mounts again, which replays the journal.
     *
     * @return what shows that the cut had no effect, or an empty text
     */
    public String restorePower() throws IOException {
        RunFolder.unmount(mount);
        mountImage();
        boolean saved = Files.exists(canary("saved"))
                && Files.readString(canary("saved")).equals(TEXT);
        boolean unsaved = Files.exists(canary("unsaved"))
                && Files.readString(canary("unsaved")).equals(TEXT);
        Files.deleteIfExists(canary("saved"));
        Files.deleteIfExists(canary("unsaved"));
        if (!saved) {
            return "a synchronised file is gone on " + mount.getFileName();
        }
        return unsaved ? "a file that was not synchronised survived on " + mount.getFileName() : "";
    }

    /** Leaves no room. Returns what shows that there is some, or an empty text. */
    public String fill() throws IOException {
        FileStore store = Files.getFileStore(mount);
        Shell.attempt("fallocate", "-l", String.valueOf(store.getUsableSpace()), filler(1));
        // What is left is too little for one piece: until the disk is full.
        Shell.attempt("dd", "if=/dev/zero", "of=" + filler(2), "bs=4096");
        return store.getUsableSpace() < ROOM_BYTES
                ? ""
                : "there is room on " + mount.getFileName() + ": " + store.getUsableSpace();
    }

    public void empty() throws IOException {
        Files.deleteIfExists(Path.of(filler(1)));
        Files.deleteIfExists(Path.of(filler(2)));
    }

    private String filler(int number) {
        return mount.resolve("filler-" + number).toString();
    }

    /** Whoever writes waits, as a process of ours does until {@link #thaw}. Returns what shows otherwise, or an empty text. */
    public String freeze() throws IOException {
        hang();
        waiting = new ProcessBuilder("touch", mount.resolve(WAITED_FOR).toString()).start();
        Pause.millis(FROZEN_MILLIS);
        return waiting.isAlive() ? "" : mount.getFileName() + " can still be written";
    }

    public void hang() {
        Shell.must("fsfreeze", "-f", mount.toString());
    }

    public void thaw() throws IOException {
        Shell.must("fsfreeze", "-u", mount.toString());
        if (waiting != null) {
            waiting.onExit().join();
            Files.deleteIfExists(mount.resolve(WAITED_FOR));
        }
    }

    /** The kernel finds an error on it and lets nobody write any more. Returns what shows otherwise, or an empty text. */
    public String breakDown() throws IOException {
        String device = Shell.must("findmnt", "-n", "-o", "SOURCE", mount.toString());
        Path trigger = Path.of("/sys/fs/ext4", Path.of(device).getFileName().toString(), "trigger_fs_error");
        Files.writeString(trigger, "1");
        try {
            Files.delete(Files.createFile(mount.resolve("writable")));
            return mount.getFileName() + " can still be written";
        } catch (IOException readOnly) {
            return "";
        }
    }

    /** Call after the node's process is gone. */
    public void repair() {
        RunFolder.unmount(mount);
        Shell.attempt("fsck.ext4", "-p", "-f", image.toString());
        mountImage();
    }
}
