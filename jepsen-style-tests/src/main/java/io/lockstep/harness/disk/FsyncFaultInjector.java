package io.lockstep.harness.disk;

import io.lockstep.harness.process.PreloadLibrary;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;

/** Makes a member's fsync calls fail, take long, or crash the process, through the library {@code sync.c}. */
public final class FsyncFaultInjector {
    /** The delay that makes each fsync hang until {@link #restore}. */
    public static final long UNTIL_RESTORED = -1;

    private static final int FAILS = 0;
    private static final int DELAY_MILLIS = 8;
    /** The offset of the counter of calls that a fault has affected. */
    private static final int MET = 16;

    private static final int CRASH_AT = 24;
    private static final int RENAMED_TO = 32;
    private static final int MAX_ENDING = 32;

    /** The exact points at which a process can be made to crash. */
    public enum CrashPoint {
        BEFORE_SYNC,
        AFTER_SYNC,
        BEFORE_RENAME,
        AFTER_RENAME
    }

    private final PreloadLibrary library;

    public FsyncFaultInjector(Path folder) throws IOException {
        this.library = new PreloadLibrary("sync", folder);
    }

    public PreloadLibrary library() {
        return library;
    }

    public void fail(String member) {
        library.control(member).putLong(FAILS, 1);
    }

    public void delay(String member, long millis) {
        library.control(member).putLong(DELAY_MILLIS, millis);
    }

    /** Makes the member's process kill itself when it next reaches this point. */
    public void crash(String member, CrashPoint point) {
        crash(member, point, "");
    }

    /** @param renamedTo for the points around a rename, the suffix that the file's new name must have */
    public void crash(String member, CrashPoint point, String renamedTo) {
        ByteBuffer control = library.control(member);
        byte[] ending = renamedTo.getBytes(StandardCharsets.US_ASCII);
        control.put(RENAMED_TO, Arrays.copyOf(ending, MAX_ENDING));
        control.putLong(CRASH_AT, 1 + point.ordinal());
    }

    /** Ends all faults of this member. Returns an empty string, or a problem if they affected no call. */
    public String restore(String member) {
        ByteBuffer control = library.control(member);
        control.putLong(FAILS, 0);
        control.putLong(DELAY_MILLIS, 0);
        control.putLong(CRASH_AT, 0);
        long met = control.getLong(MET);
        control.putLong(MET, 0);
        return met > 0 ? "" : member + " made no fsync call during the fault";
    }
}
