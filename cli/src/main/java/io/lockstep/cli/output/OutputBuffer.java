package io.lockstep.cli.output;

import com.google.protobuf.ByteString;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;

/** A buffer for a command's output. Control characters are escaped for a terminal, but not for files and pipes. */
public final class OutputBuffer {
    /** The error message for a failed write to standard output. */
    public static final String LOST = "standard output is closed, or full: the output is incomplete";

    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream(256);
    private final boolean terminal;

    /** @param terminal whether the output goes to a terminal */
    public OutputBuffer(boolean terminal) {
        this.terminal = terminal;
    }

    /** Returns the text as {@link #add} would print it. */
    String shown(String text) {
        return terminal ? ControlCharEscaper.line(text) : text;
    }

    public OutputBuffer add(String text) {
        return write(shown(text));
    }

    public OutputBuffer add(ByteString name) {
        return terminal ? write(ControlCharEscaper.line(name.toStringUtf8())) : write(name);
    }

    /** Adds a value. Its line breaks are kept even at a terminal. */
    public OutputBuffer addLines(ByteString value) {
        return terminal ? write(ControlCharEscaper.lines(value.toStringUtf8())) : write(value);
    }

    public OutputBuffer line(String text) {
        return add(text).write("\n");
    }

    private OutputBuffer write(String text) {
        bytes.writeBytes(text.getBytes(StandardCharsets.UTF_8));
        return this;
    }

    private OutputBuffer write(ByteString raw) {
        try {
            raw.writeTo(bytes);
        } catch (IOException impossible) {
            throw new AssertionError(impossible);
        }
        return this;
    }

    public void writeTo(OutputStream out) throws IOException {
        bytes.writeTo(out);
        flush(out);
    }

    static void flush(OutputStream out) throws IOException {
        out.flush();
        // A PrintStream does not throw when a write fails.
        if (out instanceof PrintStream stream && stream.checkError()) {
            throw new IOException(LOST);
        }
    }

    @Override
    public String toString() {
        return bytes.toString(StandardCharsets.UTF_8);
    }
}
