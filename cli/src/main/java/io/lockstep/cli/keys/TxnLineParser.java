package io.lockstep.cli.keys;

import io.lockstep.api.Compare;
import io.lockstep.cli.usage.LeaseIdParser;
import io.lockstep.cli.usage.RawArgumentBytes;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/**
 * Parses one line of a transaction, with one char per byte. Double quotes allow Go's escapes, and single quotes allow
 * none. A line that can't be parsed completely throws {@link IllegalArgumentException} with the reason.
 */
final class TxnLineParser {
    private static final String BLANKS = " \t\r\n\f\u000b";
    private static final String OPERATORS = "=!<>~";
    private static final String TYPOGRAPHIC_QUOTES = "\u2018\u2019\u201a\u201c\u201d\u201e\u00ab\u00bb";
    private static final String EXAMPLE = "write a condition as in mod(\"key\") > \"0\"";

    private final String line;
    private int at;

    private TxnLineParser(String line) {
        this.line = line;
    }

    /** Splits a request into its words. */
    static List<String> words(String line) {
        TxnLineParser scanner = new TxnLineParser(line);
        List<String> words = new ArrayList<>();
        while (scanner.hasMore()) {
            words.add(scanner.word(""));
            require(
                    scanner.at == line.length() || BLANKS.indexOf(line.charAt(scanner.at)) >= 0,
                    "a blank must follow a closing quote; inside double quotes, write \\\" for a quote");
        }
        return words;
    }

    static Compare condition(String line) {
        TxnLineParser scanner = new TxnLineParser(line);
        require(scanner.hasMore(), EXAMPLE);
        String target = scanner.upTo("(");
        require(scanner.skip('(') && scanner.hasMore(), EXAMPLE + "; a blank line must come before the requests");
        String key = scanner.word(")\"");
        require(scanner.skip(')') && scanner.hasMore(), EXAMPLE);
        String operator = scanner.operator();
        require(!operator.isEmpty() && scanner.hasMore(), EXAMPLE);
        String value = scanner.word("\"");
        require(
                !scanner.hasMore(),
                "something follows the value; put it in quotes, and each condition on its own line");
        return compare(target, value)
                .setKey(RawArgumentBytes.of(key))
                .setResult(result(operator))
                .build();
    }

    private static Compare.Builder compare(String target, String value) {
        Compare.Builder compare = Compare.newBuilder();
        return switch (target) {
            case "ver", "version" ->
                compare.setTarget(Compare.CompareTarget.VERSION).setVersion(number(value, 10));
            case "c", "create" ->
                compare.setTarget(Compare.CompareTarget.CREATE).setCreateRevision(number(value, 10));
            case "m", "mod" -> compare.setTarget(Compare.CompareTarget.MOD).setModRevision(number(value, 10));
            case "val", "value" ->
                compare.setTarget(Compare.CompareTarget.VALUE).setValue(RawArgumentBytes.of(value));
            case "lease" -> compare.setTarget(Compare.CompareTarget.LEASE).setLease(number(value, 16));
            default ->
                throw new IllegalArgumentException(
                        RawArgumentBytes.quoted(target) + " is none of value, version, create, mod, lease");
        };
    }

    private static Compare.CompareResult result(String operator) {
        return switch (operator) {
            case "=" -> Compare.CompareResult.EQUAL;
            case "!=" -> Compare.CompareResult.NOT_EQUAL;
            case "<" -> Compare.CompareResult.LESS;
            case ">" -> Compare.CompareResult.GREATER;
            default -> throw new IllegalArgumentException(RawArgumentBytes.quoted(operator) + " is none of = != < >");
        };
    }

    private static long number(String text, int radix) {
        try {
            return radix == 16 ? LeaseIdParser.parse(text) : Long.parseLong(text, radix);
        } catch (NumberFormatException bad) {
            throw new IllegalArgumentException(
                    RawArgumentBytes.quoted(text) + " is not a " + (radix == 16 ? "lease id in hexadecimal" : "number"),
                    bad);
        }
    }

    /** Skips white space, and returns whether anything follows. */
    private boolean hasMore() {
        while (at < line.length() && BLANKS.indexOf(line.charAt(at)) >= 0) {
            at++;
        }
        return at < line.length();
    }

    private boolean skip(char wanted) {
        boolean found = hasMore() && line.charAt(at) == wanted;
        at += found ? 1 : 0;
        return found;
    }

    private String operator() {
        int from = at;
        while (at < line.length() && OPERATORS.indexOf(line.charAt(at)) >= 0) {
            at++;
        }
        return line.substring(from, at);
    }

    /** Reads up to white space or one of the given characters. */
    private String upTo(String ends) {
        int from = at;
        while (at < line.length() && BLANKS.indexOf(line.charAt(at)) < 0 && ends.indexOf(line.charAt(at)) < 0) {
            at++;
        }
        return line.substring(from, at);
    }

    /** @param ends the characters that end an unquoted word, in addition to white space */
    private String word(String ends) {
        if (skip('"')) {
            return inDoubleQuotes();
        }
        if (skip('\'')) {
            int close = line.indexOf('\'', at);
            require(close >= 0, "the quote ' is not closed");
            String word = line.substring(at, close);
            at = close + 1;
            return word;
        }
        String word = upTo(ends);
        require(!word.isEmpty(), EXAMPLE);
        char first = RawArgumentBytes.text(word).charAt(0);
        require(
                TYPOGRAPHIC_QUOTES.indexOf(first) < 0,
                first + " is a typographic quote: write \" instead, or put the word in \"...\" if it belongs to it");
        return word;
    }

    private String inDoubleQuotes() {
        StringBuilder word = new StringBuilder();
        for (char c = inQuotes(); c != '"'; c = inQuotes()) {
            if (c == '\\') {
                word.append(escaped(inQuotes()));
            } else {
                word.append(c);
            }
        }
        return word.toString();
    }

    private char inQuotes() {
        require(at < line.length(), "the quote \" is not closed; write \\n for a line break");
        return line.charAt(at++);
    }

    private String escaped(char escape) {
        return switch (escape) {
            case 'a' -> "\u0007";
            case 'b' -> "\b";
            case 'f' -> "\f";
            case 'n' -> "\n";
            case 'r' -> "\r";
            case 't' -> "\t";
            case 'v' -> "\u000b";
            case '\\', '"', '\'' -> String.valueOf(escape);
            case 'x' -> String.valueOf((char) code(2, 16));
            case '0', '1', '2', '3' -> String.valueOf((char) ((escape - '0') * 64L + code(2, 8)));
            case 'u' -> character(code(4, 16));
            case 'U' -> character(code(8, 16));
            default ->
                throw new IllegalArgumentException("\\"
                        + Character.toString(
                                RawArgumentBytes.text(line.substring(at - 1)).codePointAt(0))
                        + " is not an escape sequence; write \\\\ for a backslash");
        };
    }

    private long code(int digits, int radix) {
        long code = 0;
        for (int i = 0; i < digits; i++) {
            char digit = inQuotes();
            require(
                    HexFormat.isHexDigit(digit) && HexFormat.fromHexDigit(digit) < radix,
                    "an escape sequence is invalid; write \\xNN, \\uNNNN or \\\\");
            code = code * radix + HexFormat.fromHexDigit(digit);
        }
        return code;
    }

    private static String character(long code) {
        require(
                code <= Character.MAX_CODE_POINT && Character.getType((int) code) != Character.SURROGATE,
                "an escape sequence is not a valid character; above \\uffff write \\UNNNNNNNN");
        return RawArgumentBytes.ofText(Character.toString((int) code));
    }

    private static void require(boolean condition, String otherwise) {
        if (!condition) {
            throw new IllegalArgumentException(otherwise);
        }
    }
}
