package io.lockstep.harness.process;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;

/**
 * A C library that is loaded into members with {@code LD_PRELOAD}, to intercept their calls to libc. The test controls
 * the library, and reads its counters, through a memory-mapped file for each member.
 */
public final class PreloadLibrary {
    private static final int BYTES = 64;

    private final String name;
    private final Path folder;
    private final Path library;
    private final Map<String, ByteBuffer> shared = new HashMap<>();

    /**
     * Compiles {@code name.c}. The library finds its control file through the variable {@code LOCKSTEP_TEST_<NAME>}.
     */
    public PreloadLibrary(String name, Path folder) throws IOException {
        this.name = name;
        this.folder = folder;
        this.library = folder.resolve(name + ".so");
        Path source = folder.resolve(name + ".c");
        try (InputStream text = Objects.requireNonNull(PreloadLibrary.class.getResourceAsStream(name + ".c"))) {
            Files.copy(text, source);
        }
        Shell.run("gcc", "-O2", "-shared", "-fPIC", "-o", library.toString(), source.toString(), "-ldl");
    }

    /** Returns the environment variables that load these libraries into a member's process. */
    public static Map<String, String> environment(List<PreloadLibrary> libraries, String member) throws IOException {
        Map<String, String> environment = new HashMap<>();
        for (PreloadLibrary each : libraries) {
            environment.put("LOCKSTEP_TEST_" + each.name.toUpperCase(Locale.ROOT), each.share(member));
        }
        if (!libraries.isEmpty()) {
            environment.put(
                    "LD_PRELOAD",
                    libraries.stream().map(each -> each.library.toString()).collect(Collectors.joining(":")));
        }
        return environment;
    }

    private String share(String member) throws IOException {
        Path file = folder.resolve(member + "." + name);
        try (FileChannel channel =
                FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            MappedByteBuffer mapped = channel.map(FileChannel.MapMode.READ_WRITE, 0, BYTES);
            mapped.order(ByteOrder.nativeOrder());
            shared.put(member, mapped);
        }
        return file.toString();
    }

    /** Returns the memory that is shared with a member's process. It is all zero at first. */
    public ByteBuffer control(String member) {
        return Objects.requireNonNull(shared.get(member));
    }
}
