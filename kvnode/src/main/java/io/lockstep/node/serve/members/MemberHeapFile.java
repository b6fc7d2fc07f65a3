package io.lockstep.node.serve.members;

import io.lockstep.proto.failure.ExceptionMessages;
import io.lockstep.proto.file.DurableFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the memory sizes of the other members in a file, so that they survive a restart. The file has one line per
 * member, which contains the member's id in hexadecimal, its heap size and its memory limit.
 */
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

    Map<Long, MemberMemory> read() {
        Map<Long, MemberMemory> heaps = new HashMap<>();
        try {
            for (String line : Files.exists(file) ? Files.readAllLines(file) : List.<String>of()) {
                String[] fields = Arrays.copyOf(line.split(" "), 3);
                heaps.put(
                        Long.parseUnsignedLong(fields[0], 16),
                        new MemberMemory(Long.parseLong(fields[1]), Long.parseLong(fields[2])));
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
    boolean tryWrite(Map<Long, MemberMemory> heaps) {
        if (writing || !mayWrite.getAsBoolean()) {
            return false;
        }
        writing = true;
        thread.execute(() -> write(heaps));
        return true;
    }

    private void write(Map<Long, MemberMemory> heaps) {
        StringBuilder text = new StringBuilder();
        heaps.forEach((id, memory) ->
                text.append(Long.toHexString(id) + " " + memory.heapBytes() + " " + memory.limitBytes() + "\n"));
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
