package io.lockstep.cli.input;

import com.google.protobuf.ByteString;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The unread fields of one JSON object. Reading an invalid field throws {@link IllegalArgumentException}. */
public final class JsonFields {
    private final Map<String, String> fields;

    JsonFields(Map<String, String> fields) {
        this.fields = fields;
    }

    public Set<String> unread() {
        return fields.keySet();
    }

    public Optional<String> take(String name) {
        return Optional.ofNullable(fields.remove(name));
    }

    /** Returns the bytes of the text field {@code name}, or of the field {@code name_base64}. */
    public Optional<ByteString> bytes(String name) {
        Optional<String> text = take(name);
        Optional<String> base64 = take(name + "_base64");
        require(
                text.isEmpty() || base64.isEmpty(),
                "both \"" + name + "\" and \"" + name + "_base64\" are present: keep one");
        try {
            return text.map(ByteString::copyFromUtf8)
                    .or(() -> base64.map(Base64.getDecoder()::decode).map(ByteString::copyFrom));
        } catch (IllegalArgumentException wrong) {
            throw new IllegalArgumentException("\"" + name + "_base64\" is not base64", wrong);
        }
    }

    /** Returns 0 if the field is absent. A hexadecimal number may use all 64 bits, as lease ids do. */
    public long number(String name, int radix) {
        String text = take(name).orElse("0");
        try {
            long number = Long.parseUnsignedLong(text, radix);
            require(number >= 0 || radix == 16, "\"" + name + "\" is too large: " + text);
            return number;
        } catch (NumberFormatException wrong) {
            throw new IllegalArgumentException("\"" + name + "\" is not a number: \"" + text + "\"", wrong);
        }
    }

    public boolean flag(String name) {
        String text = take(name).orElse("false");
        require(text.matches("true|false"), "\"" + name + "\" is \"" + text + "\"; it must be true or false");
        return text.equals("true");
    }

    public static void require(boolean condition, String otherwise) {
        if (!condition) {
            throw new IllegalArgumentException(otherwise);
        }
    }
}
