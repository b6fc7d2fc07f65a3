package io.lockstep.node.boot.process;

import io.lockstep.node.base.admission.MemoryPlan;
import io.lockstep.node.base.loops.DaemonThreads;
import java.lang.management.ManagementFactory;
import java.util.concurrent.TimeUnit;
import javax.management.JMException;
import javax.management.ObjectName;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Returns memory that native code has freed to the operating system. Otherwise the C library keeps it: 130 MiB after a
 * minute of writes, most of it from RocksDB's memtables. Only for a process that runs nothing but the node.
 *
 * <p>The JVM's flag {@code TrimNativeHeapInterval} does the same, but a JVM before 17.0.9 does not start with it.
 */
final class NativeHeapTrimmer {
    private static final Logger LOG = LoggerFactory.getLogger(NativeHeapTrimmer.class);
    private static final long INTERVAL_MILLIS =
            TimeUnit.SECONDS.toMillis(MemoryPlan.ofThisProcess().isReduced() ? 2 : 60);

    private NativeHeapTrimmer() {}

    /** Returns freed memory from now on, more often if the limit is small. */
    static void trimPeriodically() {
        DaemonThreads.newThread(NativeHeapTrimmer::run, "lockstep-freed-memory").start();
    }

    private static void run() {
        try {
            while (true) {
                Thread.sleep(INTERVAL_MILLIS);
                trimNow();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (JMException e) {
            LOG.info("this JVM can't return freed native memory to the system: {}", e.getMessage());
        }
    }

    /** @throws JMException if this JVM has no such command */
    static void trimNow() throws JMException {
        ManagementFactory.getPlatformMBeanServer()
                .invoke(
                        new ObjectName("com.sun.management:type=DiagnosticCommand"),
                        "systemTrimNativeHeap",
                        new Object[0],
                        new String[0]);
    }
}
