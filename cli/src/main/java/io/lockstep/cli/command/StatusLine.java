package io.lockstep.cli.command;

import io.lockstep.cli.output.ControlCharEscaper;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Standard error on a terminal, whose last line may show a {@link ProgressIndicator}. Any other output erases that line first,
 * so commands need not know about it. The methods are synchronized, because the command's thread prints while the
 * progress thread draws.
 */
public final class StatusLine extends PrintStream {
    private static final String ERASE = "\r\u001b[K";
    // Wrapping is turned off while drawing, because a wrapped line could not be erased.
    private static final String NO_WRAP = "\u001b[?7l";
    private static final String WRAP = "\u001b[?7h";

    private final PrintStream terminal;
    /** The open progress indicators, newest first. Only the newest is drawn. */
    private final Deque<ProgressIndicator> running = new ArrayDeque<>();

    private boolean isDrawn;
    /** Whether other output has left a line unfinished, which drawing would overwrite. */
    private boolean isInLine;

    public StatusLine(PrintStream terminal) {
        super(terminal, true, StandardCharsets.UTF_8);
        this.terminal = terminal;
    }

    /** Wraps another stream to the same terminal, so that its output erases the progress line too. */
    public PrintStream sharedWith(PrintStream other) {
        return new PrintStream(other, true, StandardCharsets.UTF_8) {
            @Override
            public void write(int one) {
                write(new byte[] {(byte) one}, 0, 1);
            }

            @Override
            public void write(byte[] bytes, int from, int length) {
                pass(other, bytes, from, length);
            }
        };
    }

    @Override
    public void write(int one) {
        write(new byte[] {(byte) one}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int from, int length) {
        pass(terminal, bytes, from, length);
    }

    private synchronized void pass(PrintStream to, byte[] bytes, int from, int length) {
        if (length > 0) {
            erase();
            to.write(bytes, from, length);
            to.flush();
            isInLine = bytes[from + length - 1] != '\n';
        }
    }

    synchronized void begin(ProgressIndicator progress) {
        erase();
        running.push(progress);
    }

    synchronized void draw(ProgressIndicator progress, String text) {
        if (running.peek() == progress && !isInLine) {
            send(ERASE + NO_WRAP + ControlCharEscaper.line(text) + WRAP);
            isDrawn = true;
        }
    }

    synchronized void end(ProgressIndicator progress) {
        running.remove(progress);
        isInLine = false; // the user's reply to a prompt ends the line without passing through this stream
        erase();
    }

    private void erase() {
        if (isDrawn) {
            send(ERASE);
            isDrawn = false;
        }
    }

    private void send(String text) {
        terminal.writeBytes(text.getBytes(StandardCharsets.UTF_8));
        terminal.flush();
    }
}
