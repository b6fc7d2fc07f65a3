package io.lockstep.cli.input;

import com.google.common.io.CharSource;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PushbackInputStream;
import java.io.Reader;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;

/**
 * Normalises text to bytes with line feeds. UTF-16 with a byte order mark becomes UTF-8. If the first line ends with a
 * plain line feed, carriage returns are passed through, since a value may contain them. Otherwise they are treated as
 * line ends.
 *
 * <p>A {@code Reader} can't replace this class. A script's values may hold any bytes. And a person or a program may send
 * one short line and wait for the response, so the stream reads ahead only after a carriage return, and in UTF-16.
 */
final class TextNormalisingStream extends InputStream {
    /** UTF-16's byte order mark begins with this byte or the next higher one. Neither occurs in UTF-8. */
    private static final int UTF_16_START = 0xfe;

    private enum LineEnds {
        UNKNOWN,
        PLAIN,
        CONVERTED
    }

    private PushbackInputStream source;
    private boolean hasBegun;
    private LineEnds lineEnds = LineEnds.UNKNOWN;

    TextNormalisingStream(InputStream source) {
        this.source = new PushbackInputStream(source);
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] bytes, int from, int length) throws IOException {
        try {
            if (lineEnds == LineEnds.PLAIN || length == 0) {
                return source.read(bytes, from, length);
            }
            for (int count = 0; count < length; count++) {
                int next = normalised(hasBegun ? source.read() : first());
                if (next < 0) {
                    return count == 0 ? -1 : count;
                }
                bytes[from + count] = (byte) next;
            }
            return length;
        } catch (CharacterCodingException damaged) {
            throw new IOException("the input is UTF-16 with an incomplete character: it is cut off or damaged");
        }
    }

    @Override
    public int available() throws IOException {
        return source.available() > 0 ? 1 : 0;
    }

    private int normalised(int next) throws IOException {
        if (next == '\n' && lineEnds == LineEnds.UNKNOWN) {
            lineEnds = LineEnds.PLAIN;
        }
        if (next != '\r' || lineEnds == LineEnds.PLAIN) {
            return next;
        }
        lineEnds = LineEnds.CONVERTED;
        int after = source.read();
        if (after >= 0 && after != '\n') {
            source.unread(after);
        }
        return '\n';
    }

    private int first() throws IOException {
        hasBegun = true;
        int first = source.read();
        if (first < UTF_16_START) {
            return first;
        }
        source.unread(first);
        Reader utf16 = new InputStreamReader(source, StandardCharsets.UTF_16.newDecoder());
        source = new PushbackInputStream(
                new CharSource() {
                    @Override
                    public Reader openStream() {
                        return utf16;
                    }
                }.asByteSource(StandardCharsets.UTF_8).openStream());
        return source.read();
    }
}
