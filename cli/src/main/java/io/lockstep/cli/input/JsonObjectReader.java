package io.lockstep.cli.input;

import static io.lockstep.cli.input.JsonFields.require;

import com.google.gson.Strictness;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import com.google.gson.stream.MalformedJsonException;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads a sequence of flat JSON objects, which may span lines. Every value is returned as text, and null fields are
 * omitted. Any other input throws {@link IllegalArgumentException} with the reason, and a file that can't be read throws
 * {@link UncheckedIOException}.
 */
public final class JsonObjectReader {
    /** Matches a byte order mark where files were joined, and the character that ends a DOS file. */
    private static final Pattern BLANK = Pattern.compile("[\ufeff\u001a]+");

    /** Gson reports its position only as text. */
    private static final Pattern LINE = Pattern.compile(" at line (\\d+)");

    private static final String NO_OBJECT =
            "this is not a JSON object in UTF-8: remove the line, or save the file as UTF-8";

    /** The size limit of one object. It is far above the largest request, even if every byte is escaped. */
    private static final int MAX_CHARS = 64 << 20;

    /** The limit on the text between two objects. A device that was named by mistake then fails at once. */
    private static final int MAX_CHARS_BETWEEN = 1 << 20;

    private static final int MAX_FIELDS = 100;

    private final BoundedReader text;
    private final JsonReader json;

    public JsonObjectReader(InputStream file) {
        this.text = new BoundedReader(new TextNormalisingStream(new BufferedInputStream(file)));
        this.json = new JsonReader(text);
    }

    /** Returns the current line number, counted from 1. */
    public int line() {
        Matcher line = LINE.matcher(json.toString());
        return line.find() ? Integer.parseInt(line.group(1)) : 1;
    }

    public boolean hasNext() {
        text.limit(MAX_CHARS_BETWEEN, NO_OBJECT);
        // In its strict mode, Gson allows nothing after the first object.
        json.setStrictness(Strictness.LENIENT);
        try {
            while (json.peek() == JsonToken.STRING) {
                require(BLANK.matcher(json.nextString()).matches(), NO_OBJECT);
            }
            require(
                    json.peek() != JsonToken.BEGIN_ARRAY,
                    "this is an array: write one object a line, as jq -c '.[]' does");
            require(json.peek() == JsonToken.BEGIN_OBJECT || json.peek() == JsonToken.END_DOCUMENT, NO_OBJECT);
            return json.peek() == JsonToken.BEGIN_OBJECT;
        } catch (EOFException blankFile) {
            return false;
        } catch (MalformedJsonException wrong) {
            throw new IllegalArgumentException(NO_OBJECT, wrong);
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    /** Returns the object that {@link #hasNext} has found. */
    public JsonFields next() {
        text.limit(MAX_CHARS, "the object is longer than " + (MAX_CHARS >> 20) + " MiB");
        json.setStrictness(Strictness.STRICT);
        try {
            Map<String, String> fields = new LinkedHashMap<>();
            json.beginObject();
            while (json.hasNext()) {
                String name = json.nextName();
                if (json.peek() == JsonToken.NULL) {
                    json.nextNull();
                } else if (fields.put(name, value(name)) != null) {
                    throw new IllegalArgumentException("\"" + name + "\" appears twice");
                }
                require(fields.size() <= MAX_FIELDS, "the object has too many fields");
            }
            json.endObject();
            return new JsonFields(fields);
        } catch (EOFException | MalformedJsonException wrong) {
            throw new IllegalArgumentException(explain(wrong), wrong);
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    private String value(String name) throws IOException {
        JsonToken kind = json.peek();
        if (kind == JsonToken.BOOLEAN) {
            return String.valueOf(json.nextBoolean());
        }
        String value = kind == JsonToken.STRING || kind == JsonToken.NUMBER ? json.nextString() : "";
        if (kind != JsonToken.STRING && !value.matches("\\d+")) {
            throw new IllegalArgumentException("expected a text in quotes or a whole number for \"" + name + "\"");
        }
        return value;
    }

    private String explain(IOException syntaxError) {
        if (text.hasEnded) {
            return "the file is cut off in the middle of an object: the export has failed here, or the copy is incomplete";
        }
        String message = String.valueOf(syntaxError.getMessage());
        if (message.startsWith("Unpaired surrogate")) {
            return "this is not UTF-8, or has an unpaired UTF-16 surrogate: save the file as UTF-8";
        }
        // Gson's advice is for programmers, and the caller names the line.
        String reason =
                message.replaceAll("(?s)^Use JsonReader.* to accept | in strict mode| line \\d+| path \\$.*", "");
        return "this is not valid JSON (" + reason + "): correct the line, or export again";
    }

    /** Limits how much Gson may read. Gson itself would read a token of any size into memory. */
    private static final class BoundedReader extends InputStreamReader {
        private int charsLeft;
        private String refusal = "";
        private boolean hasEnded;

        /**
         * An invalid byte becomes an unpaired surrogate, which Gson refuses. A decoder that threw would do
         * so up to a whole buffer before the byte's line.
         */
        BoundedReader(InputStream utf8) {
            super(
                    utf8,
                    StandardCharsets.UTF_8
                            .newDecoder()
                            .onMalformedInput(CodingErrorAction.REPLACE)
                            .replaceWith("\udc00"));
        }

        void limit(int chars, String refusal) {
            this.charsLeft = chars;
            this.refusal = refusal;
        }

        @Override
        public int read(char[] chars, int from, int length) throws IOException {
            int count = super.read(chars, from, length);
            hasEnded = count < 0;
            charsLeft -= count;
            require(charsLeft >= 0, refusal);
            return count;
        }
    }
}
