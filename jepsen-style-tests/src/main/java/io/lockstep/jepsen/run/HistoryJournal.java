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

/**
 * Writes the history while the test runs, so that an interrupted test keeps it. Nothing is buffered, and a request is
 * written before it is sent. So even after {@code kill -9}, the file has every write that one of its reads has seen. A
 * test that finishes replaces the file.
 */
final class HistoryJournal implements AutoCloseable {
    private final Path file;
    /** The lock of this object orders the writes of the client threads and the nemesis. */
    private final OutputStream out;

    private final InterruptGuard guard;

    HistoryJournal(Path file, String workload, List<FaultKind> planned) throws IOException {
        this.file = file;
        this.out = new FileOutputStream(file.toFile());
        write(HistoryFile.unfinishedHead(workload, planned));
        this.guard = new InterruptGuard("the history so far is in " + file);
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
        write(line);
    }

    private void write(JsonObject line) {
        try {
            out.write((line + "\n").getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new IllegalStateException("cannot write " + file + ": " + e.getMessage(), e);
        }
    }

    void haltIfInterrupted() {
        guard.haltIfInterrupted();
    }

    @Override
    public void close() throws IOException {
        guard.close();
        out.close();
    }
}
