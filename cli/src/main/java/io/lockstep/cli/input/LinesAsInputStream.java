package io.lockstep.cli.input;

import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.function.Supplier;

/** Turns lines into a stream of bytes. It requests the next line when the previous one has been read. */
final class LinesAsInputStream extends InputStream {
    private final Supplier<Optional<String>> lines;
    private byte[] line = new byte[0];
    private int at;

    /** @param lines supplies lines with one char per byte, and empty at the end */
    LinesAsInputStream(Supplier<Optional<String>> lines) {
        this.lines = lines;
    }

    /** As at any terminal, Ctrl-D ends one command's input, and the next command reads again. */
    private boolean isAtEnd() {
        boolean ended = false;
        while (at == line.length && !ended) {
            Optional<String> next = lines.get();
            ended = next.isEmpty();
            line = next.map(text -> text + "\n").orElse("").getBytes(StandardCharsets.ISO_8859_1);
            at = 0;
        }
        return ended;
    }

    @Override
    public int read() {
        return isAtEnd() ? -1 : line[at++] & 0xff;
    }

    @Override
    public int read(byte[] bytes, int offset, int length) {
        if (length == 0) {
            return 0;
        }
        if (isAtEnd()) {
            return -1;
        }
        int count = Math.min(length, line.length - at);
        System.arraycopy(line, at, bytes, offset, count);
        at += count;
        return count;
    }
}
