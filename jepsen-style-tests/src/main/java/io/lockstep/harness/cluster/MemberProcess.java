package io.lockstep.harness.cluster;

import io.lockstep.harness.disk.NodeDisk;
import io.lockstep.harness.process.CpuLimitInjector;
import io.lockstep.harness.process.ProcessUsage;
import io.lockstep.harness.process.ServerProcess;
import io.lockstep.harness.process.Shell;
import io.lockstep.harness.process.Wait;
import io.lockstep.harness.server.ServerKind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One member under test, whose server process is killed, paused and restarted many times in a run.
 *
 * <p>The lock orders the thread that injects faults, the thread that owns the cluster, and the JVM's shutdown hook. The
 * state of the process can be read without the lock.
 */
final class MemberProcess {
    private static final Duration SIGNAL_EFFECT = Duration.ofSeconds(5);
    /** The timeout for a clean stop, in which the server flushes its data and transfers the leadership. */
    private static final Duration STOP = Duration.ofSeconds(30);

    private final ServerKind.Address address;
    private final List<String> hostPrefix;
    private final Map<String, String> environment;
    private final @Nullable CpuLimitInjector cpuLimit;
    private final Path log;
    final NodeDisk disk;

    private List<String> command;
    private volatile @Nullable ServerProcess server;
    private boolean expectedDown = true;
    private boolean retired;
    private final List<String> unexpectedExits = new ArrayList<>();
    private final List<ProcessLifetime> lifetimes = new ArrayList<>();

    /**
     * The command that starts a member.
     *
     * @param hostPrefix the prefix that runs a command on the member's host
     * @param environment variables to add to this JVM's environment
     */
    record Program(
            List<String> hostPrefix,
            List<String> command,
            Map<String, String> environment,
            @Nullable CpuLimitInjector cpuLimit) {
        Program {
            hostPrefix = List.copyOf(hostPrefix);
            command = List.copyOf(command);
            environment = Map.copyOf(environment);
        }
    }

    MemberProcess(ServerKind.Address address, Program program, Path log, NodeDisk disk) {
        this.address = address;
        this.hostPrefix = program.hostPrefix();
        this.command = program.command();
        this.environment = program.environment();
        this.cpuLimit = program.cpuLimit();
        this.log = log;
        this.disk = disk;
    }

    ServerKind.Address address() {
        return address;
    }

    Path log() {
        return log;
    }

    /** Replaces the server's command from the next start on. */
    synchronized void setCommand(List<String> next) {
        command = List.copyOf(next);
    }

    /** Starts the process if it does not run. */
    void start() throws IOException {
        start(Map.of());
    }

    /**
     * Starts the process, if it does not run, with other values for some flags. The values apply to this start only.
     */
    synchronized void start(Map<String, String> settings) throws IOException {
        if (isAlive() || retired) {
            return;
        }
        recordUnexpectedExit();
        List<String> full = new ArrayList<>(hostPrefix);
        if (cpuLimit != null) {
            full.addAll(cpuLimit.commandPrefix());
        }
        full.addAll(commandWith(settings));
        ProcessBuilder builder = ServerProcess.withoutUserSettings(Shell.process(full));
        builder.environment().remove("JAVA_TOOL_OPTIONS");
        builder.environment().putAll(environment);
        lifetimes.add(ProcessLifetime.since(System.nanoTime()));
        server = ServerProcess.start(builder, log);
        expectedDown = false;
    }

    private List<String> commandWith(Map<String, String> settings) {
        List<String> changed = new ArrayList<>(command);
        settings.forEach((flag, value) -> {
            int at = changed.indexOf(flag);
            if (at < 0) {
                changed.add(flag + "=" + value);
            } else {
                changed.set(at + 1, value);
            }
        });
        return changed;
    }

    /** Sends SIGTERM, and waits for the end. Returns false if the process did not run, or does not end. */
    synchronized boolean stop() {
        return end(ProcessHandle::destroy, running -> running.stop(STOP));
    }

    /** Sends SIGKILL, and waits for the end. Returns false if the process did not run, or does not end. */
    synchronized boolean kill() {
        return end(ProcessHandle::destroyForcibly, ServerProcess::kill);
    }

    /** Kills the process for good. A fault that is in progress can't start it again. */
    synchronized void retire() {
        retired = true;
        kill();
    }

    private boolean end(Consumer<ProcessHandle> signal, Predicate<ServerProcess> way) {
        if (server == null || !server.isAlive()) {
            return false;
        }
        expectedDown = true;
        server.handle().descendants().forEach(signal); // the server may be a child of its launcher
        return way.test(server);
    }

    /** Allows the process to exit before its next start, without being reported by {@link #unexpectedExits}. */
    synchronized void allowExit() {
        recordUnexpectedExit();
        expectedDown = true;
    }

    private void recordUnexpectedExit() {
        if (server != null && !server.isAlive() && !expectedDown) {
            unexpectedExits.add(address.name() + " ended by itself with code " + server.exitCode());
        }
    }

    /** Returns a message for each time that the process exited unexpectedly. */
    synchronized List<String> unexpectedExits() {
        recordUnexpectedExit();
        expectedDown |= server != null && !server.isAlive();
        return List.copyOf(unexpectedExits);
    }

    boolean isAlive() {
        return pid() != 0;
    }

    /** Returns the process id, or 0 if the process does not run. */
    long pid() {
        ServerProcess started = server;
        return started != null && started.isAlive() ? started.handle().pid() : 0;
    }

    /** Returns the usage of the process itself, without its children. */
    ProcessUsage usage() {
        ServerProcess started = server;
        return started == null ? ProcessUsage.NONE : ProcessUsage.of(started.handle());
    }

    /**
     * Returns the lifetimes of the member's processes, oldest first. Each begins just before the process was started.
     */
    synchronized List<ProcessLifetime> lifetimes() {
        return List.copyOf(lifetimes);
    }

    /** Records that the member may have been removed from the cluster since this time. */
    synchronized void recordRemoval(long sinceNanos) {
        if (!lifetimes.isEmpty()) {
            ProcessLifetime last = lifetimes.remove(lifetimes.size() - 1);
            lifetimes.add(new ProcessLifetime(last.startedNanos(), Math.min(last.removedNanos(), sinceNanos)));
        }
    }

    /** Records that the running process became a member just now, which begins a new {@link ProcessLifetime}. */
    synchronized void recordJoin() {
        lifetimes.add(ProcessLifetime.since(System.nanoTime()));
    }

    /** Sends SIGSTOP, and waits until the kernel shows the process as stopped. */
    synchronized boolean pause() {
        return setPaused(true);
    }

    /** Sends SIGCONT, and waits until the process runs. */
    synchronized boolean resume() {
        return setPaused(false);
    }

    private boolean setPaused(boolean paused) {
        if (cpuLimit != null) {
            cpuLimit.setPaused(paused);
        }
        return server != null && server.signal(paused ? "STOP" : "CONT") && awaitStopped(paused);
    }

    /** Returns the ids of the process and its descendants. */
    synchronized List<Long> pids() {
        return server == null ? List.of() : server.pids();
    }

    private boolean awaitStopped(boolean stopped) {
        return Wait.until(SIGNAL_EFFECT, 5, () -> isStopped() == stopped);
    }

    boolean isPaused() {
        return (cpuLimit == null || !cpuLimit.isThrottled()) && isStopped();
    }

    boolean isStopped() {
        long pid = pid();
        if (pid == 0) {
            return false;
        }
        try {
            String stat = Files.readString(Path.of("/proc/" + pid + "/stat"));
            return stat.charAt(stat.lastIndexOf(')') + 2) == 'T';
        } catch (IOException e) {
            return false; // the process has ended
        }
    }
}
