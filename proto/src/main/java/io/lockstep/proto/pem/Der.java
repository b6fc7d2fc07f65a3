package io.lockstep.proto.pem;

import java.io.ByteArrayOutputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * Encodes and reads the DER elements of keys and certificates: a tag, a length, and the content. Reading damaged bytes
 * throws {@link BufferUnderflowException} or {@link IllegalArgumentException}.
 */
public final class Der {
    public static final int INTEGER = 0x02;
    public static final int BIT_STRING = 0x03;
    public static final int OCTET_STRING = 0x04;
    public static final int SEQUENCE = 0x30;

    private Der() {}

    /** An element that has been read. */
    record Element(int tag, byte[] content) {
        List<Element> children() {
            return elements(content);
        }

        String text() {
            return new String(content, StandardCharsets.ISO_8859_1);
        }
    }

    /**
     * @param parts the element's content, less than 16 MiB in total
     */
    public static byte[] element(int tag, byte[]... parts) {
        ByteArrayOutputStream content = new ByteArrayOutputStream();
        for (byte[] part : parts) {
            content.writeBytes(part);
        }
        int length = content.size();
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write(tag);
        if (length < 0x80) {
            out.write(length);
        } else {
            int bytes = length < 0x100 ? 1 : length < 0x10000 ? 2 : 3;
            out.write(0x80 | bytes);
            for (int i = bytes - 1; i >= 0; i--) {
                out.write(length >> (8 * i));
            }
        }
        out.writeBytes(content.toByteArray());
        return out.toByteArray();
    }

    /** Returns the elements that follow each other in these bytes. */
    private static List<Element> elements(byte[] der) {
        ByteBuffer in = ByteBuffer.wrap(der);
        List<Element> elements = new ArrayList<>();
        while (in.hasRemaining()) {
            elements.add(next(in, nextTag(in)));
        }
        return elements;
    }

    /** Returns the element at the start of these bytes, which must have this tag. */
    static Element first(byte[] der, int tag) {
        return next(ByteBuffer.wrap(der), tag);
    }

    private static Element next(ByteBuffer in, int tag) {
        ByteBuffer content = content(in, tag);
        byte[] bytes = new byte[content.remaining()];
        content.get(bytes);
        return new Element(tag, bytes);
    }

    static int nextTag(ByteBuffer in) {
        return in.duplicate().get() & 0xff;
    }

    /** Returns the content of the DER element at the buffer's position, and advances the buffer past it. */
    static ByteBuffer content(ByteBuffer in, int tag) {
        if ((in.get() & 0xff) != tag) {
            throw new IllegalArgumentException("unexpected element");
        }
        int length = in.get() & 0xff;
        if (length >= 0x80) {
            int bytes = length & 0x7f;
            length = 0;
            for (int i = 0; i < bytes; i++) {
                length = length << 8 | (in.get() & 0xff);
            }
        }
        ByteBuffer content = in.slice(in.position(), length(in, length));
        in.position(in.position() + length);
        return content;
    }

    private static int length(ByteBuffer in, int length) {
        if (length < 0 || length > in.remaining()) {
            throw new BufferUnderflowException();
        }
        return length;
    }
}
