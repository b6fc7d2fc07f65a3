package io.lockstep.node.serve.members;

import io.lockstep.proto.failure.ExceptionMessages;
import io.lockstep.proto.file.DurableFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps the other members' heap sizes across restarts: a line for each, with its id in hexadecimal and its bytes. */
public final class MemberHeapFile {
    private static final Logger LOG = LoggerFactory.getLogger(MemberHeapFile.class);

    private final Path file;
    private final BooleanSupplier mayWrite;
    private final Executor thread;

    /** Set by the clock thread and cleared by the writing thread, so that at most one task is queued. */
    private volatile boolean writing;

    public MemberHeapFile(Path file, BooleanSupplier mayWrite, Executor thread) {
        this.file = file;
        this.mayWrite = mayWrite;
        this.thread = thread;
    }

    Map<Long, Long> read() {
        Map<Long, Long> heaps = new HashMap<>();
        try {
            for (String line : Files.exists(file) ? Files.readAllLines(file) : List.<String>of()) {
                int blank = Math.max(0, line.indexOf(' '));
                heaps.put(
                        Long.parseUnsignedLong(line.substring(0, blank), 16),
                        Long.parseLong(line.substring(blank + 1)));
            }
        } catch (IOException | NumberFormatException e) {
            LOG.warn(
                    "{} can't be read, so other members count as small until they answer: {}",
                    file,
                    ExceptionMessages.of(e));
        }
        return heaps;
    }

    /** Starts to replace the file in the background. Returns false if the caller must try again later. */
    boolean tryWrite(Map<Long, Long> heaps) {
        if (writing || !mayWrite.getAsBoolean()) {
            return false;
        }
        writing = true;
        thread.execute(() -> write(heaps));
        return true;
    }

    private void write(Map<Long, Long> heaps) {
        StringBuilder text = new StringBuilder();
        heaps.forEach((id, bytes) ->
                text.append(Long.toHexString(id)).append(' ').append(bytes).append('\n'));
        try {
            DurableFiles.write(file, text.toString().getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            if (!Thread.currentThread().isInterrupted()) {
                LOG.warn(
                        "{} can't be written, so a restart will forget the other members' sizes: {}",
                        file,
                        ExceptionMessages.of(e));
            }
        } finally {
            writing = false;
        }
    }
}
