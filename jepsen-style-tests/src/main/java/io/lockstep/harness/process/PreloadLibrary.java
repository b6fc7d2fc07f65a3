package io.lockstep.harness.process;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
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
        this.library = NativeCode.compile(name, folder.resolve(name + ".so"), "-shared", "-fPIC", "-ldl");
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
        shared.put(member, NativeCode.mapControlFile(file, BYTES));
        return file.toString();
    }

    /** Returns the memory that is shared with a member's process. It is all zero at first. */
    public ByteBuffer control(String member) {
        return Objects.requireNonNull(shared.get(member));
    }
}
