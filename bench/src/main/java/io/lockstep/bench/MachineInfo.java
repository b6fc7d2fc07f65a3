package io.lockstep.bench;

import java.time.Instant;

/** The machine and the date of a measurement, which are saved with its results. */
public record MachineInfo(String date, int cores, long maxHeapMiB, String java, String system) {
    static MachineInfo now() {
        Runtime runtime = Runtime.getRuntime();
        return new MachineInfo(
                Instant.now().toString(),
                runtime.availableProcessors(),
                runtime.maxMemory() >> 20,
                System.getProperty("java.vm.name") + " " + System.getProperty("java.version"),
                System.getProperty("os.name") + " " + System.getProperty("os.version"));
    }
}
