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
 * A library of ours, in C, that members are started with: it stands between them and the system's. With each member it shares
 * a file, mapped into memory, through which it is told what to do and tells what it did.
 */
public final class Preload {
    private static final int BYTES = 64;

    private final String name;
    private final Path folder;
    private final Path library;
    private final Map<String, ByteBuffer> shared = new HashMap<>();

    /** Compiles {@code name.c}, which finds the file's path in the environment as LOCKSTEP_TEST_ and its name. */
    public Preload(String name, Path folder) throws IOException {
        this.name = name;
        this.folder = folder;
        this.library = folder.resolve(name + ".so");
        Path source = folder.resolve(name + ".c");
        try (InputStream text = Objects.requireNonNull(Preload.class.getResourceAsStream(name + ".c"))) {
            Files.copy(text, source);
        }
        Shell.must("gcc", "-O2", "-shared", "-fPIC", "-o", library.toString(), source.toString(), "-ldl");
    }

    /** What a member's process must have in its environment to be under all of these. */
    public static Map<String, String> environment(List<Preload> libraries, String member) throws IOException {
        Map<String, String> environment = new HashMap<>();
        for (Preload each : libraries) {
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

    /** The memory that is shared with a member, all zero at first. */
    public ByteBuffer control(String member) {
        return Objects.requireNonNull(shared.get(member));
    }
}
