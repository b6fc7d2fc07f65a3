package io.lockstep.jepsen.run;

import com.google.gson.JsonObject;
import io.lockstep.jepsen.history.HistoryRecorder;
import io.lockstep.jepsen.nemesis.FaultKind;
import io.lockstep.jepsen.nemesis.FaultRecord;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/**
 * Writes the history while the test runs, so that an interrupted test keeps it. Nothing is buffered, and a request is
 * written before it is sent. So even after {@code kill -9}, the file has every write that one of its reads has seen. A
 * test that finishes replaces the file.
 */
final class HistoryJournal implements AutoCloseable {
    private final Path file;
    /** The lock of this object orders the writes of the client threads and the nemesis. */
    private final OutputStream out;

    private final Thread hook = new Thread(this::interrupt, "jepsen-interrupted");
    private volatile boolean interrupted; // set by the shutdown hook, read by the test's threads

    HistoryJournal(Path file, String workload, List<FaultKind> planned) throws IOException {
        this.file = file;
        this.out = new FileOutputStream(file.toFile());
        append(HistoryFile.unfinishedHead(workload, planned));
        Runtime.getRuntime().addShutdownHook(hook);
    }

    Path file() {
        return file;
    }

    /** Returns a recorder that also writes to this journal. */
    HistoryRecorder recorder() {
        return new HistoryRecorder(
                sent -> append(OperationJson.invocation(sent)), done -> append(OperationJson.end(done)));
    }

    void add(FaultRecord fault) {
        HistoryFile.faultLines(fault).forEach(this::append);
    }

    private synchronized void append(JsonObject line) {
        haltIfInterrupted();
        try {
            out.write((line + "\n").getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new IllegalStateException("cannot write " + file + ": " + e.getMessage(), e);
        }
    }

    private void interrupt() {
        interrupted = true;
        // Use standard error: standard output may be a pipe whose reader was also killed by Ctrl-C.
        System.err.println("kv jepsen: interrupted, so there is no verdict; the history so far is in " + file);
    }

    /**
     * Blocks forever if the JVM is exiting. A shutdown hook is then killing the nodes, which the caller would report as
     * a failure of the nodes.
     */
    void haltIfInterrupted() {
        while (interrupted) {
            LockSupport.park(this);
        }
    }

    @Override
    public void close() throws IOException {
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException exiting) {
            interrupted = true;
        }
        haltIfInterrupted();
        out.close();
    }
}
