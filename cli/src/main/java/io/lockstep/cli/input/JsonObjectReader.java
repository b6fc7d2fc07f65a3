package io.lockstep.cli.input;

import java.io.InputStream;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Reads a sequence of flat JSON objects, which may span lines. Every value is returned as text, and null fields are
 * omitted. Any other input throws {@link IllegalArgumentException} with the reason.
 */
public final class JsonObjectReader {
    /** JSON's white space, a byte order mark where files were joined, and the character that ends a DOS file. */
    private static final String BLANK = " \t\r\n\ufeff\u001a";

    private static final int QUOTED_CHARS = 30;

    /** The size limit of one object. It is far above the largest request, even if every byte is escaped. */
    private static final int MAX_CHARS = 64 << 20;

    private static final int MAX_FIELDS = 100;

    private final UnicodeFileReader reader;
    private int line = 1;
    private int charsLeft;

    public JsonObjectReader(InputStream file) {
        this.reader = new UnicodeFileReader(file);
    }

    /** Returns the current line number, counted from 1. */
    public int line() {
        return line;
    }

    public boolean hasNext() {
        for (int c = reader.peek(); c != UnicodeFileReader.END; c = reader.peek()) {
            if (BLANK.indexOf(c) < 0) {
                return true;
            }
            reader.advance();
            if (c == '\n' || c == '\r') {
                line++;
            }
            if (c == '\r' && reader.peek() == '\n') {
                reader.advance();
            }
        }
        return false;
    }

    public JsonFields next() {
        Map<String, String> fields = new LinkedHashMap<>();
        charsLeft = MAX_CHARS;
        JsonFields.require(
                !hasNext() || peek() != '[', "this is an array: write one object a line, as jq -c '.[]' does");
        expect('{');
        do {
            String name = string();
            expect(':');
            boolean quoted = hasNext() && peek() == '"';
            String value = quoted ? string() : word();
            if ((quoted || !value.equals("null")) && fields.put(name, value) != null) {
                throw new IllegalArgumentException("\"" + name + "\" appears twice");
            }
            JsonFields.require(fields.size() <= MAX_FIELDS, "the object has too many fields");
        } while (skip(','));
        expect('}');
        return new JsonFields(fields);
    }

    private String word() {
        String found = reader.ahead(QUOTED_CHARS);
        StringBuilder word = new StringBuilder();
        while (Character.isLetterOrDigit(peek()) || "+-.".indexOf(peek()) >= 0) {
            word.append(take());
        }
        if (!word.toString().matches("true|false|null|\\d+")) {
            throw unexpected("a text in quotes or a whole number", found);
        }
        return word.toString();
    }

    private String string() {
        expect('"');
        StringBuilder value = new StringBuilder();
        for (char c = take(); c != '"'; c = take()) {
            if (c == '\n' || c == '\r') {
                throw new IllegalArgumentException("the line ends inside a text: it was wrapped or cut off");
            }
            value.append(c == '\\' ? escaped() : c);
        }
        return value.toString();
    }

    private char escaped() {
        int known = "\"\\/bfnrt".indexOf(peek());
        if (known >= 0) {
            reader.advance();
            return "\"\\/\b\f\n\r\t".charAt(known);
        }
        if (peek() != 'u') {
            throw unexpected("an escape such as \\n or \\\\");
        }
        reader.advance();
        int code = 0;
        for (int i = 0; i < 4; i++) {
            if (!HexFormat.isHexDigit(peek())) {
                throw unexpected("a hexadecimal digit");
            }
            code = code * 16 + HexFormat.fromHexDigit(take());
        }
        return (char) code;
    }

    private void expect(char wanted) {
        if (!skip(wanted)) {
            throw unexpected(String.valueOf(wanted));
        }
    }

    private boolean skip(char wanted) {
        if (!hasNext()) {
            throw cutOff();
        }
        boolean found = peek() == wanted;
        if (found) {
            reader.advance();
        }
        return found;
    }

    private char take() {
        char c = peek();
        reader.advance();
        if (--charsLeft < 0) {
            throw new IllegalArgumentException("the object is longer than " + (MAX_CHARS >> 20) + " MiB");
        }
        return c;
    }

    private char peek() {
        int c = reader.peek();
        if (c == UnicodeFileReader.END) {
            throw cutOff();
        }
        return (char) c;
    }

    private static IllegalArgumentException cutOff() {
        return new IllegalArgumentException(
                "the file is cut off in the middle of an object: the export has failed here, or the copy is incomplete");
    }

    private IllegalArgumentException unexpected(String wanted) {
        return unexpected(wanted, reader.ahead(QUOTED_CHARS));
    }

    private static IllegalArgumentException unexpected(String wanted, String found) {
        return new IllegalArgumentException("expected " + wanted + " at \"" + found + "\"");
    }
}
