package io.lockstep.cli.local;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Optional;

/**
 * Identifies a node's process. After a crash or a reboot the pid may belong to another process, which must not be
 * killed. So the file also holds the process's start time and the machine's boot id.
 */
record PidFile(long pid, long startTicks, String bootId) {
    /** Describes a newly started process. If it has already exited, the start time is 0, which matches no process. */
    static PidFile of(long pid) {
        return new PidFile(pid, Processes.startTicks(pid).orElse(0), Processes.bootId());
    }

    static Optional<PidFile> read(Path file) {
        try {
            String[] fields = Files.readString(file).strip().split(" ");
            return Optional.of(new PidFile(Long.parseLong(fields[0]), Long.parseLong(fields[1]), fields[2]));
        } catch (IOException | RuntimeException absentOrDamaged) {
            return Optional.empty();
        }
    }

    void write(Path file) throws IOException {
        Path temporary = file.resolveSibling(file.getFileName() + ".tmp");
        Files.writeString(temporary, pid + " " + startTicks + " " + bootId + "\n");
        Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    }

    /** Whether this exact process is still running. */
    boolean isAlive() {
        return bootId.equals(Processes.bootId())
                && startTicks != 0
                && Processes.startTicks(pid).orElse(-1) == startTicks;
    }
}
