package io.lockstep.node.age;

/** One cost of a member. When aged, it may be twice that of a fresh member, plus a constant. */
enum CostMetric {
    REVISIONS("revisions kept", 1, 50),
    FILES("files", 1, 20),
    OPEN_FILES("open files", 1, 20),
    DISK("disk without the log, KiB", 1024, 2048),
    /** It is cut in whole segments, up to the snapshot before the newest. */
    LOG("Raft's log, KiB", 1024, 32 * 1024),
    HEAP("heap, KiB", 1024, 2048),
    NATIVE("native memory, KiB", 1024, 8192),
    THREADS("threads", 1, 10),
    WRITTEN("written in a day, KiB", 1024, 1024),
    ARCHIVE("archive's objects a day kept", 1, 10),
    BACKUP("backup, KiB", 1024, 1024),
    /** A start scans the newest segment of the log, and those with a change of leader. */
    RESTART("restart, KiB of I/O", 1024, 24 * 1024),
    GET("first get, KiB of I/O", 1024, 64),
    LIST("first list, KiB of I/O", 1024, 64),
    NEW_MEMBER("new member, KiB of I/O", 1024, 4096);

    final String title;
    final int unit;
    /** In units. */
    final int constant;

    CostMetric(String title, int unit, int constant) {
        this.title = title;
        this.unit = unit;
        this.constant = constant;
    }

    boolean allows(long aged, long fresh) {
        return aged <= 2 * fresh + (long) constant * unit;
    }
}
