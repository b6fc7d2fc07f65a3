package io.lockstep.cli.local;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.OptionalLong;

/**
 * The process operations of {@code kv up}. Each uses Linux's interfaces, and has a fallback for other systems such as
 * macOS. If a process exits meanwhile, the result is empty.
 */
final class Processes {
    private static final Path PROC = Path.of("/proc");

    private Processes() {}

    /**
     * Returns the first words of a command line whose process outlives the terminal. Where {@code setsid} is missing,
     * the process ignores the terminal's signals instead, and the JVM keeps ignoring them.
     */
    static List<String> detached() {
        return List.of(
                "/bin/sh",
                "-c",
                "command -v setsid > /dev/null && exec setsid \"$@\"; trap '' HUP INT TSTP; exec \"$@\"",
                "sh");
    }

    /**
     * Returns the process's start time. With the pid, it identifies the process. On Linux these are the clock ticks since
     * boot, because the time that Java reports there changes when the clock is set.
     */
    static OptionalLong startTicks(long pid) {
        if (!Files.isDirectory(PROC.resolve("self"))) {
            return ProcessHandle.of(pid).flatMap(process -> process.info().startInstant()).stream()
                    .mapToLong(Instant::toEpochMilli)
                    .findAny();
        }
        try {
            String[] fields = stat(pid);
            boolean zombie = fields[0].equals("Z") || fields[0].equals("X");
            return zombie ? OptionalLong.empty() : OptionalLong.of(Long.parseLong(fields[19])); // field 22
        } catch (IOException | RuntimeException gone) {
            return OptionalLong.empty();
        }
    }

    /** Returns the fields from the third on. The second is a name in parentheses that may contain spaces. */
    private static String[] stat(long pid) throws IOException {
        String stat = Files.readString(PROC.resolve(pid + "/stat"), StandardCharsets.ISO_8859_1);
        return stat.substring(stat.lastIndexOf(')') + 2).split(" ");
    }

    /** Whether a signal such as SIGSTOP has frozen the process. */
    static boolean isPaused(long pid) {
        try {
            return (Files.isDirectory(PROC.resolve("self")) ? stat(pid)[0] : shell("ps -o state= -p " + pid))
                    .startsWith("T");
        } catch (IOException | RuntimeException gone) {
            return false;
        }
    }

    static void setPaused(long pid, boolean paused) throws IOException {
        shell("kill -" + (paused ? "STOP " : "CONT ") + pid);
    }

    private static String shell(String command) throws IOException {
        Process process = new ProcessBuilder("/bin/sh", "-c", command)
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
        if (process.onExit().join().exitValue() != 0) {
            throw new IOException("\"" + command + "\" failed: " + output);
        }
        return output;
    }

    /** Returns the boot id, which changes at each reboot. Start times are comparable only within one boot. */
    static String bootId() {
        try {
            return Files.readString(PROC.resolve("sys/kernel/random/boot_id")).strip();
        } catch (IOException absent) {
            return "unknown";
        }
    }
}
