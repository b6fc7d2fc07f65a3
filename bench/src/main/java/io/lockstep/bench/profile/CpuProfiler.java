package io.lockstep.bench.profile;

import com.sun.tools.attach.AgentInitializationException;
import com.sun.tools.attach.AgentLoadException;
import com.sun.tools.attach.AttachNotSupportedException;
import com.sun.tools.attach.VirtualMachine;
import io.lockstep.bench.load.LoadFailedException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import one.profiler.AsyncProfiler;

/** Attaches async-profiler to running JVMs, and samples their stacks once per millisecond of CPU time. */
public final class CpuProfiler {
    private static final int INTERVAL_MICROS = 1_000;

    private final Path library;

    /** @param folder receives the profiler's native library and its output */
    public CpuProfiler(Path folder) throws IOException {
        library = folder.resolve("libasyncProfiler.so");
        String name = "/" + platform() + "/libasyncProfiler.so";
        try (InputStream packed = AsyncProfiler.class.getResourceAsStream(name)) {
            if (packed == null) {
                throw new LoadFailedException("there is no profiler for this machine (" + platform() + ")");
            }
            Files.copy(packed, library);
        }
    }

    private static String platform() {
        if (System.getProperty("os.name").toLowerCase(Locale.ROOT).contains("mac")) {
            return "macos";
        }
        return System.getProperty("os.arch").equals("aarch64") ? "linux-arm64" : "linux-x64";
    }

    public void start(ProcessHandle jvm) {
        sendCommand(jvm, "start,event=cpu,threads,interval=" + INTERVAL_MICROS + "us");
    }

    /** Stops profiling a JVM, and adds its samples to the profile. */
    public void stop(ProcessHandle jvm, String role, CpuProfile profile) {
        Path stacks = library.resolveSibling(jvm.pid() + ".stacks");
        sendCommand(jvm, "stop,collapsed,ann,file=" + stacks);
        try {
            profile.add(role, Files.readAllLines(stacks), INTERVAL_MICROS);
        } catch (IOException e) {
            throw new LoadFailedException("cannot read the profile of process " + jvm.pid() + ": " + e);
        }
    }

    private void sendCommand(ProcessHandle jvm, String command) {
        try {
            VirtualMachine machine = VirtualMachine.attach(Long.toString(jvm.pid()));
            try {
                machine.loadAgentPath(library.toString(), command);
            } finally {
                machine.detach();
            }
        } catch (IOException | AttachNotSupportedException | AgentLoadException | AgentInitializationException e) {
            throw new LoadFailedException("process " + jvm.pid() + " can't be profiled: " + e.getMessage());
        }
    }
}
