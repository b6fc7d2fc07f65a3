package io.lockstep.console.data;

import com.google.gson.Strictness;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import com.google.gson.stream.JsonWriter;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.StringReader;
import java.io.StringWriter;
import java.util.Optional;

/** Indents a JSON value. It copies token by token, so long numbers and repeated names stay as they are. */
final class JsonPrettyPrinter {
    /** Deep nesting multiplies a value's size, so the layout is abandoned beyond this length. */
    private static final int MAX_CHARS = 8 << 20;

    private JsonPrettyPrinter() {}

    /** Returns empty unless the value is a JSON object or array. */
    static Optional<String> of(ByteString value) {
        String text = value.isValidUtf8() ? value.toStringUtf8().strip() : "";
        if (!text.startsWith("{") && !text.startsWith("[")) {
            return Optional.empty();
        }
        StringWriter indented = new StringWriter();
        JsonReader in = new JsonReader(new StringReader(text));
        in.setStrictness(Strictness.STRICT);
        JsonWriter out = new JsonWriter(indented);
        out.setIndent("  ");
        try {
            while (in.peek() != JsonToken.END_DOCUMENT) {
                copyToken(in, out);
                if (indented.getBuffer().length() > MAX_CHARS) {
                    return Optional.empty();
                }
            }
        } catch (IOException malformed) {
            return Optional.empty();
        }
        return Optional.of(DisplayBytes.text(ByteString.copyFromUtf8(indented.toString())));
    }

    private static void copyToken(JsonReader in, JsonWriter out) throws IOException {
        switch (in.peek()) {
            case BEGIN_ARRAY -> {
                in.beginArray();
                out.beginArray();
            }
            case END_ARRAY -> {
                in.endArray();
                out.endArray();
            }
            case BEGIN_OBJECT -> {
                in.beginObject();
                out.beginObject();
            }
            case END_OBJECT -> {
                in.endObject();
                out.endObject();
            }
            case NULL -> {
                in.nextNull();
                out.nullValue();
            }
            case NAME -> out.name(in.nextName());
            case STRING -> out.value(in.nextString());
            case NUMBER -> out.jsonValue(in.nextString());
            case BOOLEAN -> out.value(in.nextBoolean());
            case END_DOCUMENT -> {}
        }
    }
}
