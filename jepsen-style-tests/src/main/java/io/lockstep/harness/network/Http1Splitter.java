package io.lockstep.harness.network;

import com.google.protobuf.ByteString;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Splits one direction of an HTTP/1.1 connection into heads, and the JSON objects of their bodies. Not thread safe. */
final class Http1Splitter {
    private static final int MAX_HEAD_CHARS = 16 << 10;
    private static final Pattern LENGTH = Pattern.compile("(?im)^content-length: *(\\d{1,18})");
    private static final Pattern CHUNKED = Pattern.compile("(?im)^transfer-encoding: *chunked");
    private static final Pattern CHUNK_SIZE = Pattern.compile("\\p{XDigit}{1,8}");

    private final Consumer<String> heads;
    private final Consumer<ByteString> objects;
    private final StringBuilder text = new StringBuilder();
    private final ByteString.Output object = ByteString.newOutput();
    private boolean chunked;
    /** The bytes that remain of the body, or of its current chunk. */
    private long remaining;

    private int depth;
    private boolean inString;
    private boolean escaped;

    /** @param objects receives only the start of an object that exceeds {@link MessageDecoder#MAX_MESSAGE_BYTES} */
    Http1Splitter(Consumer<String> heads, Consumer<ByteString> objects) {
        this.heads = heads;
        this.objects = objects;
    }

    void add(byte[] bytes, int count) {
        for (int i = 0; i < count; i++) {
            if (remaining > 0) {
                remaining--;
                addToBody(bytes[i]);
            } else if (bytes[i] == '\n') {
                endLine();
            } else if (bytes[i] != '\r' && text.length() < MAX_HEAD_CHARS) {
                text.append((char) (bytes[i] & 0xff));
            }
        }
    }

    private void endLine() {
        if (text.isEmpty()) {
            return;
        }
        if (chunked) {
            Matcher size = CHUNK_SIZE.matcher(text);
            remaining = size.lookingAt() ? Long.parseLong(size.group(), 16) : 0;
            chunked = remaining > 0;
            text.setLength(0);
        } else if (text.charAt(text.length() - 1) == '\n') {
            endHead(text.toString());
            text.setLength(0);
        } else {
            text.append('\n');
        }
    }

    private void endHead(String head) {
        Matcher length = LENGTH.matcher(head);
        chunked = CHUNKED.matcher(head).find();
        remaining = !chunked && length.find() ? Long.parseLong(length.group(1)) : 0;
        depth = 0;
        inString = false;
        object.reset();
        heads.accept(head);
    }

    private void addToBody(byte next) {
        if (depth == 0 && next != '{') {
            return;
        }
        if (object.size() < MessageDecoder.MAX_MESSAGE_BYTES) {
            object.write(next);
        }
        if (inString) {
            inString = escaped || next != '"';
            escaped = !escaped && next == '\\';
        } else if (next == '"') {
            inString = true;
        } else if (next == '{') {
            depth++;
        } else if (next == '}' && --depth == 0) {
            objects.accept(object.toByteString());
            object.reset();
        }
    }
}
