package io.lockstep.cli.input;

import java.io.IOException;
import java.io.InputStream;
import java.io.PushbackInputStream;
import java.nio.charset.StandardCharsets;

/**
 * Normalises text to bytes with line feeds. UTF-16 with a byte order mark becomes UTF-8. If the first line ends with a
 * plain line feed, carriage returns are passed through, since a value may contain them. Otherwise they are treated as
 * line ends.
 *
 * <p>The stream reads ahead only after a carriage return, so a program can send a line and wait for the answer.
 */
final class TextNormalisingStream extends InputStream {
    private enum LineEnds {
        UNKNOWN,
        PLAIN,
        CONVERTED
    }

    private final InputStream source;
    /** Holds the remaining UTF-8 bytes of a converted character, or the byte that followed a carriage return. */
    private final PushbackInputStream ahead = new PushbackInputStream(InputStream.nullInputStream(), 4);

    private boolean hasBegun;
    private boolean isUtf16;
    private boolean isBigEndian;
    private LineEnds lineEnds = LineEnds.UNKNOWN;

    TextNormalisingStream(InputStream source) {
        this.source = source;
    }

    @Override
    public int read() throws IOException {
        int next = decoded();
        if (next == '\n' && lineEnds == LineEnds.UNKNOWN) {
            lineEnds = LineEnds.PLAIN;
        }
        if (next != '\r' || lineEnds == LineEnds.PLAIN) {
            return next;
        }
        lineEnds = LineEnds.CONVERTED;
        int after = decoded();
        if (after >= 0 && after != '\n') {
            ahead.unread(after);
        }
        return '\n';
    }

    /** Overridden because the inherited method swallows an exception after the first byte. */
    @Override
    public int read(byte[] bytes, int from, int length) throws IOException {
        for (int count = 0; count < length; count++) {
            int next = read();
            if (next < 0) {
                return count == 0 ? -1 : count;
            }
            bytes[from + count] = (byte) next;
        }
        return length;
    }

    @Override
    public int available() throws IOException {
        return ahead.available() > 0 || source.available() > 0 ? 1 : 0;
    }

    private int decoded() throws IOException {
        if (ahead.available() > 0) {
            return ahead.read();
        }
        if (!hasBegun) {
            return first();
        }
        return isUtf16 ? ofUtf16() : source.read();
    }

    private int first() throws IOException {
        hasBegun = true;
        int first = source.read();
        if (first != 0xfe && first != 0xff) {
            return first;
        }
        int second = source.read();
        isBigEndian = first == 0xfe;
        isUtf16 = second == (isBigEndian ? 0xff : 0xfe);
        if (isUtf16) {
            return ofUtf16();
        }
        if (second >= 0) {
            ahead.unread(second);
        }
        return first;
    }

    private int ofUtf16() throws IOException {
        int unit = unit();
        if (unit < 0x80) {
            return unit;
        }
        if (Character.isSurrogate((char) unit)) {
            int low = unit();
            if (low < 0 || !Character.isSurrogatePair((char) unit, (char) low)) {
                throw halfACharacter();
            }
            unit = Character.toCodePoint((char) unit, (char) low);
        }
        ahead.unread(Character.toString(unit).getBytes(StandardCharsets.UTF_8));
        return ahead.read();
    }

    private int unit() throws IOException {
        int one = source.read();
        if (one < 0) {
            return -1;
        }
        int other = source.read();
        if (other < 0) {
            throw halfACharacter();
        }
        return isBigEndian ? (one << 8) | other : (other << 8) | one;
    }

    private static IOException halfACharacter() {
        return new IOException("the input is UTF-16 with an incomplete character: it is cut off or damaged");
    }
}
