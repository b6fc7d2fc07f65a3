package io.lockstep.cli;

import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Reads a sequence of flat JSON objects, however they are spread over lines. Every value is returned as text, and a field
 * that is null is left out. Anything else throws an {@link IllegalArgumentException} that says what is wrong.
 */
final class JsonObjects {
    /** JSON's white space, a byte order mark where files were joined, and the mark at the end of a DOS file. */
    private static final String BLANK = " \t\r\n\ufeff\u001a";

    private static final int QUOTED_CHARS = 30;

    private final String text;
    private int at;
    private int line = 1;

    JsonObjects(String text) {
        this.text = text;
    }

    /** The line that the reader is in, from 1. */
    int line() {
        return line;
    }

    boolean hasNext() {
        for (; at < text.length() && BLANK.indexOf(text.charAt(at)) >= 0; at++) {
            if (text.charAt(at) == '\n' || (text.charAt(at) == '\r' && !text.startsWith("\r\n", at))) {
                line++;
            }
        }
        return at < text.length();
    }

    Map<String, String> next() {
        Map<String, String> fields = new LinkedHashMap<>();
        expect('{');
        do {
            String name = string();
            expect(':');
            boolean quoted = hasNext() && peek() == '"';
            String value = quoted ? string() : word();
            if ((quoted || !value.equals("null")) && fields.put(name, value) != null) {
                throw new IllegalArgumentException("\"" + name + "\" is there twice");
            }
        } while (skip(','));
        expect('}');
        return fields;
    }

    private String word() {
        int from = at;
        while (Character.isLetterOrDigit(peek()) || "+-.".indexOf(peek()) >= 0) {
            at++;
        }
        String word = text.substring(from, at);
        if (!word.matches("true|false|null|\\d+")) {
            at = from;
            throw unexpected("a text in quotes or a whole number");
        }
        return word;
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
            at++;
            return "\"\\/\b\f\n\r\t".charAt(known);
        }
        if (peek() != 'u') {
            throw unexpected("an escape such as \\n or \\\\");
        }
        at++;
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
        at += found ? 1 : 0;
        return found;
    }

    private char take() {
        char c = peek();
        at++;
        return c;
    }

    private char peek() {
        if (at == text.length()) {
            throw cutOff();
        }
        return text.charAt(at);
    }

    private static IllegalArgumentException cutOff() {
        return new IllegalArgumentException("the file is cut off in the middle of a change");
    }

    private IllegalArgumentException unexpected(String wanted) {
        String found = text.substring(at, Math.min(text.length(), at + QUOTED_CHARS))
                .lines()
                .findFirst()
                .orElse("");
        return new IllegalArgumentException("expected " + wanted + " at \"" + found + "\"");
    }
}
