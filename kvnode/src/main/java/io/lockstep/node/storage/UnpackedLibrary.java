package io.lockstep.node.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * RocksDB unpacks its native code into the temporary folder and removes it when the JVM ends in good order. A node that is
 * killed would leave its 17 MB there, each time. Once it is loaded nothing needs its name any more.
 */
final class UnpackedLibrary {
    /** The address, and more, come first. */
    private static final Pattern MAPPED = Pattern.compile("(/\\S*/librocksdbjni\\d+\\.so)$");

    private UnpackedLibrary() {}

    static void remove() {
        Path maps = Path.of("/proc/self/maps");
        if (!Files.isReadable(maps)) {
            return; // not on Linux: there a mapped file may have to stay
        }
        try (Stream<String> lines = Files.lines(maps)) {
            for (String file : lines.filter(line -> line.contains("rocksdb")) // much quicker than the pattern
                    .map(MAPPED::matcher)
                    .filter(Matcher::find)
                    .map(match -> match.group(1))
                    .distinct()
                    .toList()) {
                Files.deleteIfExists(Path.of(file));
            }
        } catch (IOException e) {
            // Then it goes with the JVM.
        }
    }
}
