package io.lockstep.cli.command;

import io.lockstep.cli.output.Text;
import io.lockstep.cli.usage.CommandFailed;
import java.io.BufferedOutputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemLoopException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.Set;

/**
 * Where data goes that the user wants in a file.
 *
 * <p>A file is replaced once all of its new content is on disk, so that a broken transfer leaves the old one. It is the file
 * that is replaced, never a link to it. What is no file, as a pipe or a device, gets the bytes as they come.
 */
public final class OutputFile {
    private static final Set<String> STANDARD_OUTPUT = Set.of("-", "/dev/stdout", "/dev/fd/1", "/proc/self/fd/1");
    private static final int MAX_LINKS = 40; // as Linux

    /** Writes all of the content, or throws. */
    public interface Content {
        void writeTo(OutputStream out) throws IOException;
    }

    private final Path path;
    /** Only for standard output. */
    private final Optional<PrintStream> standard;

    private OutputFile(Path path, Optional<PrintStream> standard) {
        this.path = path;
        this.standard = standard;
    }

    public static OutputFile named(String name, Console console) {
        if (STANDARD_OUTPUT.contains(name) && console.terminal()) {
            throw CommandFailed.usage(
                    "this is binary data, and standard output is a terminal: redirect it, or name a file");
        }
        return ofText(name, console);
    }

    /** For text, which may also go to a terminal. */
    public static OutputFile ofText(String name, Console console) {
        return STANDARD_OUTPUT.contains(name)
                ? new OutputFile(Path.of(name), Optional.of(console.out()))
                : new OutputFile(console.folder().resolve(name), Optional.empty());
    }

    public boolean isStandardOutput() {
        return standard.isPresent();
    }

    /** Whether this is a file with content, which would be replaced. */
    public boolean hasContent() {
        return !isStandardOutput() && Files.isRegularFile(path) && path.toFile().length() > 0;
    }

    /** A folder for as much data as the file will take: the file's own, if it is a file. */
    public Path workFolder() {
        Path folder = path.toAbsolutePath().getParent();
        boolean isFile = !isStandardOutput() && (!Files.exists(path) || Files.isRegularFile(path));
        return isFile && folder != null ? folder : Path.of(System.getProperty("java.io.tmpdir"));
    }

    public void write(Content content) throws IOException {
        if (standard.isPresent()) {
            stream(content, new Checked(standard.get()));
            return;
        }
        Path target = followLinks(path);
        if (Files.isDirectory(target)) {
            throw new IOException(path + " is a folder");
        }
        if (!Files.exists(target) || Files.isRegularFile(target)) {
            replace(target, content);
            return;
        }
        try (OutputStream out = Files.newOutputStream(target, StandardOpenOption.WRITE)) {
            stream(content, out);
        }
    }

    private static void stream(Content content, OutputStream out) throws IOException {
        OutputStream buffered = new BufferedOutputStream(out, 64 << 10);
        content.writeTo(buffered);
        buffered.flush();
    }

    /** The file that a link names need not exist. */
    private static Path followLinks(Path path) throws IOException {
        Path target = path;
        for (int links = 0; Files.isSymbolicLink(target); links++) {
            if (links == MAX_LINKS) {
                throw new FileSystemLoopException(path.toString());
            }
            Path next = target.resolveSibling(Files.readSymbolicLink(target));
            if (Files.exists(target) && !Files.exists(next)) {
                return target; // below /proc, where a link's text is no path
            }
            target = next;
        }
        return target;
    }

    private static void replace(Path target, Content content) throws IOException {
        Path parent = target.toAbsolutePath().getParent();
        if (parent != null && Files.notExists(parent)) {
            throw new NoSuchFileException(parent.toString());
        }
        // Its name is unique, since two commands may write the same file. Nobody else may read it: a backup has all
        // keys, and the
        // users' passwords, if only as hashes.
        Path part =
                Files.createTempFile(target.toAbsolutePath().resolveSibling(""), target.getFileName() + ".", ".part");
        part.toFile().deleteOnExit();
        try {
            try (FileChannel channel = FileChannel.open(part, StandardOpenOption.WRITE)) {
                stream(content, Channels.newOutputStream(channel));
                channel.force(true);
            }
            Files.move(part, target, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
            try (FileChannel folder = FileChannel.open(target.resolveSibling("."), StandardOpenOption.READ)) {
                folder.force(true);
            }
        } finally {
            Files.deleteIfExists(part);
        }
    }

    /** A PrintStream keeps its failures to itself: a backup into a closed pipe would seem to be saved. */
    private static final class Checked extends FilterOutputStream {
        private final PrintStream stream;

        Checked(PrintStream stream) {
            super(stream);
            this.stream = stream;
        }

        @Override
        public void write(byte[] bytes, int from, int length) throws IOException {
            stream.write(bytes, from, length);
            check();
        }

        @Override
        public void flush() throws IOException {
            check();
        }

        private void check() throws IOException {
            if (stream.checkError()) {
                throw new IOException(Text.LOST);
            }
        }
    }
}
