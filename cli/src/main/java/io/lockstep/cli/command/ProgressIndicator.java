package io.lockstep.cli.command;

import io.lockstep.cli.output.GoStyleFormat;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Shows a command's progress on a terminal: {@code saving the backup: 12 MB of 63 MB (19%), 3 s}. The line appears
 * after a second, and closing erases it. Without a {@link StatusLine}, as in a pipe, nothing is written.
 *
 * <p>Any thread may report progress, at the cost of one allocation. If instances nest, the innermost is shown.
 */
public final class ProgressIndicator implements AutoCloseable, Runnable {
    private static final long FIRST_MILLIS = 1000;
    private static final long EVERY_MILLIS = 200;

    /** @param unit a plural such as "keys"; empty for bytes */
    private record Amount(long done, long total, String unit) {
        String text() {
            String share = total <= 0 ? "" : " (" + (int) (100.0 * Math.min(done, total) / total) + "%)";
            String numbers = total <= 0 ? number(done) : number(done) + " of " + number(total);
            return numbers + (unit.isEmpty() ? "" : " " + unit) + share;
        }

        private String number(long value) {
            return unit.isEmpty() ? GoStyleFormat.size(value) : String.format(Locale.ROOT, "%,d", value);
        }
    }

    private final @Nullable StatusLine line;
    private final long beginNanos = System.nanoTime();
    private @Nullable Thread drawer;
    // The working threads write these fields, and the drawing thread reads them.
    private volatile String step;
    private volatile @Nullable Amount amount;

    private ProgressIndicator(@Nullable StatusLine line, String step) {
        this.line = line;
        this.step = step;
    }

    /** @param step the current activity, such as "saving the backup" */
    public static ProgressIndicator of(Console console, String step) {
        if (!(console.err() instanceof StatusLine line)) {
            return new ProgressIndicator(null, step);
        }
        ProgressIndicator progress = new ProgressIndicator(line, step);
        line.begin(progress);
        Thread drawer = new Thread(progress, "kv-progress");
        drawer.setDaemon(true);
        drawer.start();
        progress.drawer = drawer;
        return progress;
    }

    /** Hides all progress until it is closed, for use while a person types or a command runs indefinitely. */
    public static ProgressIndicator paused(Console console) {
        ProgressIndicator pause = new ProgressIndicator(console.err() instanceof StatusLine line ? line : null, "");
        if (pause.line != null) {
            pause.line.begin(pause);
        }
        return pause;
    }

    /** Starts the next step, and clears the numbers of the previous one. */
    public void step(String next) {
        amount = null;
        step = next;
    }

    /** @param total 0 if it is not known */
    public void bytes(long done, long total) {
        amount = new Amount(done, total, "");
    }

    /**
     * @param total 0 if it is not known
     * @param unit in the plural: "keys"
     */
    public void count(long done, long total, String unit) {
        amount = new Amount(done, total, unit);
    }

    /** Wraps a stream so that the bytes written to it are reported as progress. */
    public Counted counting(OutputStream out) {
        return new Counted(out);
    }

    /** A stream that reports its progress. Only one thread may write to it. */
    public final class Counted extends FilterOutputStream {
        private long written;
        private long total;

        private Counted(OutputStream out) {
            super(out);
        }

        /** Sets how many bytes remain to be written. */
        public void remaining(long left) {
            total = written + left;
            bytes(written, total);
        }

        @Override
        public void write(int one) throws IOException {
            out.write(one);
            written++;
        }

        @Override
        public void write(byte[] bytes, int from, int length) throws IOException {
            out.write(bytes, from, length);
            written += length;
            bytes(written, total);
        }
    }

    String text(long seconds) {
        Amount now = amount;
        return step + (now == null ? "" : ": " + now.text()) + ", " + seconds + " s";
    }

    /** The loop of the drawing thread. A lambda would slow down the start of every command. */
    @Override
    public void run() {
        try {
            Thread.sleep(FIRST_MILLIS);
            while (line != null) {
                line.draw(this, text(TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - beginNanos)));
                Thread.sleep(EVERY_MILLIS);
            }
        } catch (InterruptedException closed) {
            // The progress was closed, and its line is already erased.
        }
    }

    @Override
    public void close() {
        if (line != null) {
            line.end(this);
        }
        if (drawer != null) {
            drawer.interrupt();
        }
    }
}
