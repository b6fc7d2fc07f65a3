package io.lockstep.node.state.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Deletes RocksDB's unpacked native library once it is loaded. RocksDB itself deletes it from the temporary folder only
 * when the JVM exits normally, so each killed node would leave 17 MB behind.
 */
final class NativeLibraryCleanup {
    /** Matches the library's path at the end of a line of {@code /proc/self/maps}. */
    private static final Pattern MAPPED = Pattern.compile("(/\\S*/librocksdbjni\\d+\\.so)$");

    /** Static, since a JVM loads the library once. Any thread that opens a database sets it. */
    private static final AtomicBoolean REMOVED = new AtomicBoolean();

    private NativeLibraryCleanup() {}

    /** Only the first call acts, because reading the mappings of a JVM with many threads is slow. */
    static void remove() {
        if (REMOVED.getAndSet(true)) {
            return;
        }
        Path maps = Path.of("/proc/self/maps");
        if (!Files.isReadable(maps)) {
            return; // other systems than Linux may not allow deleting a mapped file
        }
        try (Stream<String> lines = Files.lines(maps)) {
            for (String file : lines.filter(line -> line.contains("rocksdb")) // a cheap filter before the pattern
                    .map(MAPPED::matcher)
                    .filter(Matcher::find)
                    .map(match -> match.group(1))
                    .distinct()
                    .toList()) {
                Files.deleteIfExists(Path.of(file));
            }
        } catch (IOException e) {
            // RocksDB still deletes the file when the JVM exits normally.
        }
    }
}
