package io.lockstep.harness.disk;

import io.lockstep.harness.process.PreloadLibrary;
import io.lockstep.harness.process.ProblemList;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;

/** Makes a member's fsync calls fail, or crash the process, through the library {@code sync.c}. */
public final class FsyncFaultInjector {
    private static final int FAILS = 0;
    /** The offset of the counter of calls that a fault has affected. */
    private static final int MET = 8;

    private static final int CRASH_AT = 16;
    private static final int RENAMED_TO = 24;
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

    /** Ends all faults of this member. Reports a problem if they affected no call. */
    public ProblemList restore(String member) {
        ByteBuffer control = library.control(member);
        control.putLong(FAILS, 0);
        control.putLong(CRASH_AT, 0);
        long met = control.getLong(MET);
        control.putLong(MET, 0);
        return ProblemList.unless(met > 0, member + " made no fsync call during the fault");
    }
}
