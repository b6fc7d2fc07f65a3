package io.lockstep.cli.command;

import io.lockstep.cli.output.OutputBuffer;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.proto.file.PosixFiles;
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
 * The destination of a command's data: a file, a device or standard output.
 *
 * <p>A file is replaced only when its new content is completely on disk, so a failed transfer leaves the old file
 * intact. Symbolic links are followed, not replaced. A pipe or a device receives the bytes as they arrive.
 */
public final class OutputFile {
    private static final Set<String> STANDARD_OUTPUT = Set.of("-", "/dev/stdout", "/dev/fd/1", "/proc/self/fd/1");
    private static final int MAX_LINKS = 40; // the same limit as in Linux

    /** Writes all of the content, or throws. */
    public interface Content {
        void writeTo(OutputStream out) throws IOException;
    }

    /** Runs when the new content is completely on disk, just before it replaces a file that has content. */
    public interface BeforeReplacing {
        void run(Path replaced, Path replacement) throws IOException;
    }

    private final Path path;
    /** The standard output stream, if that is the destination; otherwise empty. */
    private final Optional<PrintStream> standard;

    private BeforeReplacing beforeReplacing = (replaced, replacement) -> {};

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

    /** Like {@link #named}, but for text, which may also go to a terminal. */
    public static OutputFile ofText(String name, Console console) {
        return STANDARD_OUTPUT.contains(name)
                ? new OutputFile(Path.of(name), Optional.of(console.out()))
                : new OutputFile(console.folder().resolve(name), Optional.empty());
    }

    public void beforeReplacing(BeforeReplacing step) {
        beforeReplacing = step;
    }

    public boolean isStandardOutput() {
        return standard.isPresent();
    }

    /** Whether this is a file with content, which would be replaced. */
    public boolean hasContent() {
        return !isStandardOutput() && Files.isRegularFile(path) && path.toFile().length() > 0;
    }

    /** Whether a write that fails leaves no trace. A pipe or a device can't take back what it has received. */
    public boolean isFile() {
        return !isStandardOutput() && (!Files.exists(path) || Files.isRegularFile(path));
    }

    /** Returns a folder for temporary data as large as the output: the file's own folder, if there is one. */
    public Path workFolder() {
        Path folder = path.toAbsolutePath().getParent();
        return isFile() && folder != null ? folder : Path.of(System.getProperty("java.io.tmpdir"));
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

    /** Resolves symbolic links. The final target need not exist. */
    private static Path followLinks(Path path) throws IOException {
        Path target = path;
        for (int links = 0; Files.isSymbolicLink(target); links++) {
            if (links == MAX_LINKS) {
                throw new FileSystemLoopException(path.toString());
            }
            Path next = target.resolveSibling(Files.readSymbolicLink(target));
            if (Files.exists(target) && !Files.exists(next)) {
                return target; // a link in /proc, whose target is not a real path
            }
            target = next;
        }
        return target;
    }

    private void replace(Path target, Content content) throws IOException {
        Path parent = target.toAbsolutePath().getParent();
        if (parent != null && Files.notExists(parent)) {
            throw new NoSuchFileException(parent.toString());
        }
        // The temporary file has a unique name, since two commands may write the same target. Only its owner may read
        // it, since a backup holds all keys and the password hashes.
        Path part =
                Files.createTempFile(target.toAbsolutePath().resolveSibling(""), target.getFileName() + ".", ".part");
        part.toFile().deleteOnExit();
        try {
            try (FileChannel channel = FileChannel.open(part, StandardOpenOption.WRITE)) {
                stream(content, Channels.newOutputStream(channel));
                channel.force(true);
            }
            if (hasContent()) {
                beforeReplacing.run(target, part);
            }
            Files.move(part, target, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
            PosixFiles.sync(target.resolveSibling("."));
        } finally {
            Files.deleteIfExists(part);
        }
    }

    /** Throws the errors that a PrintStream swallows. Otherwise a backup into a closed pipe would seem to succeed. */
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
                throw new IOException(OutputBuffer.LOST);
            }
        }
    }
}
