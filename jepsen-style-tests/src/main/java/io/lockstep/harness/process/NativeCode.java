package io.lockstep.harness.process;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** Compiles the C files among this package's resources, and maps the files through which a test controls them. */
public final class NativeCode {
    private NativeCode() {}

    /** Compiles {@code name.c} with these options of gcc, and returns {@code output}. */
    public static Path compile(String name, Path output, String... options) throws IOException {
        Path source = output.resolveSibling(name + ".c");
        try (InputStream text = Objects.requireNonNull(NativeCode.class.getResourceAsStream(name + ".c"))) {
            Files.copy(text, source);
        }
        List<String> command = new ArrayList<>(List.of("gcc", "-O2", "-o", output.toString(), source.toString()));
        command.addAll(List.of(options));
        Shell.run(command.toArray(String[]::new));
        return output;
    }

    /** Maps a file in the machine's byte order. A new file is all zero. */
    public static ByteBuffer mapControlFile(Path file, int bytes) throws IOException {
        try (FileChannel channel = FileChannel.open(file, CREATE, READ, WRITE)) {
            return channel.map(FileChannel.MapMode.READ_WRITE, 0, bytes).order(ByteOrder.nativeOrder());
        }
    }
}
