package io.lockstep.harness.disk;

import io.lockstep.harness.process.Preload;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;

/** What becomes of a member's requests to bring files to disk ({@code sync.c}): they fail, take long, or are its last. */
public final class Syncs {
    /** The delay of a disk that hangs. */
    public static final long UNTIL_RESTORED = -1;

    private static final int FAILS = 0;
    private static final int DELAY_MILLIS = 8;
    /** How many were met by any of it. */
    private static final int MET = 16;

    private static final int CRASH_AT = 24;
    private static final int RENAMED_TO = 32;
    private static final int MAX_ENDING = 32;

    /** Where a process can be made to die, to the instruction. */
    public enum Point {
        BEFORE_SYNC,
        AFTER_SYNC,
        BEFORE_RENAME,
        AFTER_RENAME
    }

    private final Preload library;

    public Syncs(Path folder) throws IOException {
        this.library = new Preload("sync", folder);
    }

    public Preload library() {
        return library;
    }

    public void fail(String member) {
        library.control(member).putLong(FAILS, 1);
    }

    public void delay(String member, long millis) {
        library.control(member).putLong(DELAY_MILLIS, millis);
    }

    /** The process kills itself when it comes there next. */
    public void crash(String member, Point point) {
        crash(member, point, "");
    }

    /** @param renamedTo how the new name of the file must end, for the points around a rename */
    public void crash(String member, Point point, String renamedTo) {
        ByteBuffer control = library.control(member);
        byte[] ending = renamedTo.getBytes(StandardCharsets.US_ASCII);
        control.put(RENAMED_TO, Arrays.copyOf(ending, MAX_ENDING));
        control.putLong(CRASH_AT, 1 + point.ordinal());
    }

    /** All is well again. Returns an empty text if some requests had been met by the fault. */
    public String restore(String member) {
        ByteBuffer control = library.control(member);
        control.putLong(FAILS, 0);
        control.putLong(DELAY_MILLIS, 0);
        control.putLong(CRASH_AT, 0);
        long met = control.getLong(MET);
        control.putLong(MET, 0);
        return met > 0 ? "" : member + " synchronised nothing meanwhile";
    }
}
