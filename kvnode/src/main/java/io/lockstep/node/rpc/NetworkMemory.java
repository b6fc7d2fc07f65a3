package io.lockstep.node.rpc;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.lang.management.ManagementFactory;

/**
 * The memory behind output that waits for clients. Such output is made on the heap, and then waits in direct buffers,
 * which all connections share with the peers. Either can be the smaller one.
 */
public record NetworkMemory(long heapBytes, long directBytes) {
    public static NetworkMemory ofThisProcess() {
        long heap = Runtime.getRuntime().maxMemory();
        long direct = directLimit();
        return new NetworkMemory(heap, direct > 0 ? direct : heap);
    }

    /** Returns 0 if no limit is set; the JVM then allows as much as the heap has. */
    private static long directLimit() {
        try {
            HotSpotDiagnosticMXBean jvm = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
            return jvm == null
                    ? 0
                    : Long.parseLong(jvm.getVMOption("MaxDirectMemorySize").getValue());
        } catch (IllegalArgumentException notHotSpot) {
            return 0;
        }
    }

    /**
     * What the unread answers of calls may take. Together with {@link #httpBytes} that is little more than half of the
     * direct memory: buffers are rounded up, and streams, requests and peers need the rest.
     */
    public long answerBytes() {
        return Math.min(256L << 20, Math.min(heapBytes / 4, directBytes / 8 * 3));
    }

    /** What HTTP/1 connections may hold in unfinished requests and unread answers. */
    public long httpBytes() {
        return answerBytes() / 2;
    }
}
