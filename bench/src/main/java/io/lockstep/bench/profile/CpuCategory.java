package io.lockstep.bench.profile;

import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A category of CPU time, derived from a stack trace. */
public enum CpuCategory {
    COMPILATION("compilation"),
    COLLECTION("garbage collection"),
    READING("reading files"),
    WRITING("writing files and synchronising them"),
    NETWORK("the kernel's network"),
    WAKING("threads put to sleep and woken"),
    ROCKSDB("RocksDB"),
    RPC("gRPC, Netty, protobuf"),
    JRAFT("JRaft"),
    LOCKSTEP("Lockstep"),
    OTHER("other");

    private record Sign(Pattern pattern, CpuCategory category) {
        Sign(String pattern, CpuCategory category) {
            this(Pattern.compile(pattern), category);
        }
    }

    /**
     * Patterns that match anywhere in a stack; the first match decides. File I/O comes before RocksDB and waiting,
     * because RocksDB writes the files, and a thread that sleeps inside a write is waiting for the disk.
     */
    private static final List<Sign> SIGNS = List.of(
            new Sign("^\\[C[12] Comp|CompileBroker::", COMPILATION),
            new Sign("^\\[(GC Thread|G1 |VM Thread)", COLLECTION),
            new Sign(
                    "ext4_file_read|filemap_(read|get_pages|fault)|xfs_file_read|btrfs_file_read|PosixRandomAccessFile",
                    READING),
            new Sign("fdatasync|fsync|ext4_|xfs_|btrfs_|PosixWritableFile", WRITING),
            new Sign("tcp_|sock_(write|read|send|recv)|inet_", NETWORK),
            new Sign("futex|epoll_|schedule|eventfd|pthread_cond|nanosleep|Unsafe\\.(un)?park|Object\\.wait", WAKING),
            new Sign("(?i)rocksdb", ROCKSDB));

    /** If no pattern matches, the innermost frame from one of these packages decides. */
    private static final Map<String, CpuCategory> OWNERS = Map.of(
            "io/lockstep/", LOCKSTEP,
            "com/alipay/", JRAFT,
            "com/lmax/", JRAFT,
            "io/grpc/", RPC,
            "io/netty/", RPC,
            "com/google/protobuf/", RPC);

    private static final Pattern LAST_OWNER = Pattern.compile(".*(" + String.join("|", OWNERS.keySet()) + ")");

    private final String words;

    CpuCategory(String words) {
        this.words = words;
    }

    /** @param stack the thread's name, then the frames from the outermost to the innermost */
    static CpuCategory of(String stack) {
        for (Sign sign : SIGNS) {
            if (sign.pattern.matcher(stack).find()) {
                return sign.category;
            }
        }
        Matcher owner = LAST_OWNER.matcher(stack);
        return owner.lookingAt() ? OWNERS.getOrDefault(owner.group(1), OTHER) : OTHER;
    }

    @Override
    public String toString() {
        return words;
    }
}
