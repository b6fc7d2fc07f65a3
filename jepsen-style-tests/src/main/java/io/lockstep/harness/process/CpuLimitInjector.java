package io.lockstep.harness.process;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Limits the CPU time of one member of any server, through the program {@code limit-cpu.c}. It needs neither root nor
 * cgroups. A limit outlasts a restart. A process that starts under it sees it as a container's; to one that runs
 * already, it is like a busy host.
 */
public final class CpuLimitInjector {
    private static final int MILLICORES = 0;
    private static final int PAUSED = 8;
    private static final int STOPPED = 16;
    private static final int LIMITED_PERIODS = 24;
    private static final int CONTROL_BYTES = 32;

    private static final Duration EFFECT = Duration.ofSeconds(10);
    private static final long POLL_MILLIS = 10;

    private final Path program;
    private final String member;
    private final Path controlFile;
    private final ByteBuffer control;

    private CpuLimitInjector(Path program, String member) throws IOException {
        this.program = program;
        this.member = member;
        this.controlFile = program.resolveSibling(member + ".limit-cpu");
        this.control = NativeCode.mapControlFile(controlFile, CONTROL_BYTES);
    }

    /** Returns one injector for each node, in their order. */
    public static List<CpuLimitInjector> install(Path folder, int nodes) throws IOException {
        Path program = NativeCode.compile("limit-cpu", folder.resolve("limit-cpu"));
        List<CpuLimitInjector> injectors = new ArrayList<>();
        for (int node = 1; node <= nodes; node++) {
            injectors.add(new CpuLimitInjector(program, "n" + node));
        }
        return injectors;
    }

    /** Returns the prefix for the member's next start. It execs the command, so the started process is the server. */
    public List<String> commandPrefix() throws IOException {
        List<String> prefix = new ArrayList<>();
        long millicores = control.getLong(MILLICORES);
        if (millicores > 0) {
            prefix.addAll(FakeCpuCgroup.commandPrefix(program.resolveSibling(member), millicores));
        }
        prefix.addAll(List.of(program.toString(), controlFile.toString()));
        return prefix;
    }

    public void limit(int millicores) {
        control.putLong(MILLICORES, millicores);
    }

    /** Waits until a period begins under the limit. Reports a problem if none does. */
    public ProblemList verify() {
        long before = control.getLong(LIMITED_PERIODS);
        return ProblemList.unless(
                Wait.until(EFFECT, POLL_MILLIS, () -> control.getLong(LIMITED_PERIODS) > before),
                "the CPU limit of " + member + " is not in effect");
    }

    /** Ends the limit of a member that is alive, and waits for that. Reports a problem if it stays throttled. */
    public ProblemList restore() {
        limit(0);
        return ProblemList.unless(
                Wait.until(EFFECT, POLL_MILLIS, () -> !isThrottled()), member + " is still throttled");
    }

    /** Keeps the limit from continuing a paused process. Call it before sending SIGSTOP or SIGCONT. */
    public void setPaused(boolean paused) {
        control.putLong(PAUSED, paused ? 1 : 0);
    }

    /** Returns whether the limit, and no pause, is the reason if the process is stopped now. */
    public boolean isThrottled() {
        return control.getLong(PAUSED) == 0 && (control.getLong(MILLICORES) > 0 || control.getLong(STOPPED) != 0);
    }
}
