package io.lockstep.cli.output;

import com.google.protobuf.ByteString;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Builds a JSON object as Go's encoder would. Zeros, empty strings and empty lists are omitted. */
final class JsonObjectBuilder {
    private final StringBuilder fields = new StringBuilder();

    JsonObjectBuilder raw(String name, Object value) {
        if (fields.length() > 0) {
            fields.append(',');
        }
        fields.append('"').append(name).append("\":").append(value);
        return this;
    }

    JsonObjectBuilder number(String name, long value) {
        return value == 0 ? this : raw(name, value);
    }

    JsonObjectBuilder unsigned(String name, long value) {
        return value == 0 ? this : raw(name, Long.toUnsignedString(value));
    }

    JsonObjectBuilder flag(String name, boolean value) {
        return value ? raw(name, "true") : this;
    }

    JsonObjectBuilder text(String name, String value) {
        return value.isEmpty() ? this : raw(name, quote(value));
    }

    JsonObjectBuilder texts(String name, List<String> values) {
        return array(name, values, JsonObjectBuilder::quote);
    }

    JsonObjectBuilder bytes(String name, ByteString value) {
        return value.isEmpty() ? this : raw(name, quote(value));
    }

    /** Adds valid UTF-8 as a string, and other bytes as base64 in {@code name_base64}. An empty value is added too. */
    JsonObjectBuilder textOrBytes(String name, ByteString value) {
        return value.isValidUtf8() ? raw(name, quote(value.toStringUtf8())) : raw(name + "_base64", quote(value));
    }

    <T> JsonObjectBuilder array(String name, List<T> values, Function<T, ?> toJson) {
        return values.isEmpty() ? this : raw(name, array(values, toJson));
    }

    static <T> String array(List<T> values, Function<T, ?> toJson) {
        return values.stream().map(toJson).map(Object::toString).collect(Collectors.joining(",", "[", "]"));
    }

    /** Returns the bytes as a quoted base64 string. */
    static String quote(ByteString value) {
        return '"' + Base64.getEncoder().encodeToString(value.toByteArray()) + '"';
    }

    private static String quote(String value) {
        StringBuilder text = new StringBuilder("\"");
        value.codePoints().forEach(c -> {
            switch (c) {
                case '"' -> text.append("\\\"");
                case '\\' -> text.append("\\\\");
                case '\n' -> text.append("\\n");
                case '\r' -> text.append("\\r");
                case '\t' -> text.append("\\t");
                default -> {
                    if (c < 0x20 || c == '<' || c == '>' || c == '&' || c == 0x2028 || c == 0x2029) {
                        text.append(String.format(Locale.ROOT, "\\u%04x", c));
                    } else {
                        text.appendCodePoint(c);
                    }
                }
            }
        });
        return text.append('"').toString();
    }

    @Override
    public String toString() {
        return "{" + fields + "}";
    }
}
