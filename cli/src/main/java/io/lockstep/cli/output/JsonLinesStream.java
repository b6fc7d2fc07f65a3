package io.lockstep.cli.output;

import java.io.IOException;
import java.io.OutputStream;

/**
 * Passes lines of JSON on in pieces that end inside an object, until {@link #finish}. If the process fails or is killed,
 * its output is thus either empty or invalid, and no reader mistakes it for complete.
 *
 * <p>A last line that marks the end would do the same. But every program that reads or filters the lines would have to
 * know that line.
 */
public final class JsonLinesStream extends OutputStream {
    /** Linux writes this much to a pipe atomically, so a signal can't end the output within a piece. */
    private static final int PIECE_BYTES = 4096;

    private final OutputStream out;
    /** The byte after a piece shows whether the piece ends a line. */
    private final byte[] held = new byte[PIECE_BYTES + 1];

    private int size;

    public JsonLinesStream(OutputStream out) {
        this.out = out;
    }

    @Override
    public void write(int next) throws IOException {
        write(new byte[] {(byte) next}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int from, int length) throws IOException {
        for (int done = 0; done < length; ) {
            int count = Math.min(length - done, held.length - size);
            System.arraycopy(bytes, from + done, held, size, count);
            size += count;
            done += count;
            if (size == held.length) {
                int end = PIECE_BYTES;
                while (held[end - 1] == '\n' || held[end] == '\n') {
                    end--;
                }
                send(end);
            }
        }
    }

    /** Sends the rest. An output without lines gets a line break, which distinguishes it from one that never began. */
    public void finish() throws IOException {
        if (size == 0) {
            write('\n');
        }
        send(size);
    }

    private void send(int bytes) throws IOException {
        out.write(held, 0, bytes);
        OutputBuffer.flush(out);
        size -= bytes;
        System.arraycopy(held, bytes, held, 0, size);
    }
}
