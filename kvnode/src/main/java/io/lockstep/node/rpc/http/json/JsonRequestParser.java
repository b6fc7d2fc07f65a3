package io.lockstep.node.rpc.http.json;

import com.google.gson.Strictness;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import com.google.protobuf.Message;
import io.lockstep.api.Compare;
import io.lockstep.node.rpc.ErrorMapping;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStreamReader;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Base64;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Reads one request from JSON the way etcd's gateway does: fields by either of their names, numbers bare or in quotes,
 * enums by name or number; unknown fields are skipped, and so is what follows the object. Unlike etcd, it refuses a
 * request that evidently means something else than it would do, such as a transaction with a misspelt {@code compare}.
 * It can't refuse every unknown field, because etcd's clients send some.
 *
 * <p>protobuf's own {@code JsonFormat} is not used here for two reasons. Its errors quote the value that it cannot
 * read, and that may be a password. And where it skips unknown fields it also skips misspelt enum names, so that a
 * comparison with {@code "GRATER"} becomes one with {@code EQUAL}.
 */
final class JsonRequestParser {
    /** The nesting limit of protobuf's binary parser, which must be able to read the request later. */
    private static final int MAX_DEPTH = 100;

    /** Longer than any number that fits; {@link BigDecimal} takes quadratic time for long texts. */
    private static final int MAX_NUMBER_LENGTH = 40;

    private static final BigDecimal TOO_LARGE = BigDecimal.ONE.movePointRight(MAX_NUMBER_LENGTH);

    private static final Pattern POSITION = Pattern.compile(" at (line \\d+ column \\d+)");

    private final JsonReader json;

    /** The path of fields to the current value. It holds the API's names, and never text from the client. */
    private final Deque<String> place = new ArrayDeque<>();

    private JsonRequestParser(JsonReader json) {
        this.json = json;
        json.setStrictness(Strictness.LENIENT);
    }

    /**
     * Reads the first object of the body. An empty body is an empty request.
     *
     * @throws ErrorMapping.Unreadable with the position in the JSON and what was expected, but never what was found
     */
    static void merge(ByteString body, Message.Builder request) {
        JsonRequestParser parser =
                new JsonRequestParser(new JsonReader(new InputStreamReader(body.newInput(), StandardCharsets.UTF_8)));
        try {
            if (!parser.isEmpty()) {
                parser.message(request, 0);
            }
        } catch (Misfit e) {
            throw unreadable(request, parser.describe(e));
        } catch (IOException | IllegalStateException e) {
            throw unreadable(request, "it is malformed" + parser.position());
        }
    }

    private static ErrorMapping.Unreadable unreadable(Message.Builder request, String why) {
        return new ErrorMapping.Unreadable(
                "the body is not a " + request.getDescriptorForType().getName() + " in JSON: " + why);
    }

    private boolean isEmpty() throws IOException {
        try {
            return json.peek() == JsonToken.END_DOCUMENT;
        } catch (EOFException blank) {
            return true;
        }
    }

    private String describe(Misfit misfit) {
        return (place.isEmpty() ? "it" : String.join(".", place)) + " must be " + misfit.expected + position();
    }

    /** Returns only the line and column. Gson's own description of a position also quotes the client's field names. */
    private String position() {
        Matcher position = POSITION.matcher(json.toString());
        return position.find() ? " (" + position.group(1) + ")" : "";
    }

    private void message(Message.Builder message, int depth) throws IOException {
        if (json.peek() == JsonToken.NULL) {
            json.nextNull();
            return;
        }
        if (depth > MAX_DEPTH) {
            throw new Misfit("nested less deeply");
        }
        expect(JsonToken.BEGIN_OBJECT, "an object");
        json.beginObject();
        Set<FieldDescriptor> given = new HashSet<>();
        Set<FieldDescriptor> meant = new LinkedHashSet<>();
        while (json.hasNext()) {
            String name = json.nextName();
            FieldDescriptor field = field(message, name);
            if (json.peek() == JsonToken.NULL) {
                json.nextNull();
            } else if (field == null) {
                if (skipValue()) {
                    meantBy(name, message.getDescriptorForType()).ifPresent(meant::add);
                }
            } else {
                given.add(field);
                place.addLast(field.getName());
                field(message, field, depth);
                place.removeLast();
            }
        }
        json.endObject();
        for (FieldDescriptor field : meant) {
            OneofDescriptor choice = field.getRealContainingOneof();
            if (choice == null ? !given.contains(field) : !message.hasOneof(choice)) {
                place.addLast(field.getName());
                throw new Misfit("given in place of the unknown field");
            }
        }
        if (message instanceof Compare.Builder compare) {
            requireTarget(compare);
        }
    }

    /** Skips the value of an unknown field, and returns whether it asks for anything. */
    private boolean skipValue() throws IOException {
        if (json.peek() == JsonToken.BOOLEAN) {
            return json.nextBoolean();
        }
        json.skipValue();
        return true;
    }

    /** Returns the field for which an unknown one probably stands. */
    private static Optional<FieldDescriptor> meantBy(String name, Descriptor type) {
        String letters = name.replace("_", "").replace("-", "");
        String otherwise = switch (type.getName()) {
            case "TxnRequest" -> "compare";
            case "WatchRequest" -> "create_request";
            default -> name.equals("prefix") ? "range_end" : "";
        };
        return type.getFields().stream()
                .filter(field -> field.getJsonName().equalsIgnoreCase(letters))
                .findFirst()
                .or(() -> Optional.ofNullable(type.findFieldByName(otherwise)));
    }

    /** The server reads only the operand that the target names, and takes a missing one for 0. */
    private void requireTarget(Compare.Builder compare) {
        FieldDescriptor operand = Compare.getDescriptor()
                .findFieldByNumber(compare.getTargetUnionCase().getNumber());
        if (operand == null || compare.getField(operand).equals(operand.getDefaultValue())) {
            return;
        }
        String target = compare.getTargetUnionCase().name().replace("_REVISION", "");
        if (!compare.getTarget().name().equals(target)) {
            place.addLast("target");
            throw new Misfit(target + " in a comparison with " + operand.getName());
        }
    }

    private static @Nullable FieldDescriptor field(Message.Builder message, String name) {
        FieldDescriptor exact = message.getDescriptorForType().findFieldByName(name);
        if (exact != null) {
            return exact;
        }
        for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
            if (field.getJsonName().equals(name)) {
                return field;
            }
        }
        return null;
    }

    private void field(Message.Builder message, FieldDescriptor field, int depth) throws IOException {
        OneofDescriptor choice = field.getRealContainingOneof();
        if (choice != null && message.hasOneof(choice)) {
            throw new Misfit("the only one of " + names(choice.getFields(), FieldDescriptor::getName));
        }
        if (!field.isRepeated()) {
            message.setField(field, value(message, field, depth));
            return;
        }
        expect(JsonToken.BEGIN_ARRAY, "a list");
        json.beginArray();
        message.clearField(field);
        while (json.hasNext()) {
            message.addRepeatedField(field, value(message, field, depth));
        }
        json.endArray();
    }

    private Object value(Message.Builder message, FieldDescriptor field, int depth) throws IOException {
        return switch (field.getJavaType()) {
            case MESSAGE -> {
                Message.Builder nested = message.newBuilderForField(field);
                message(nested, depth + 1);
                yield nested.build();
            }
            case BYTE_STRING -> bytes();
            case STRING -> text("a string");
            case BOOLEAN -> bool();
            case ENUM -> enumValue(field);
            case INT -> integer(Integer.SIZE, isUnsigned(field)).intValue();
            case LONG -> integer(Long.SIZE, isUnsigned(field)).longValue();
            case FLOAT, DOUBLE -> throw new IllegalArgumentException("the API has no floating-point fields: " + field);
        };
    }

    private static boolean isUnsigned(FieldDescriptor field) {
        return switch (field.getType()) {
            case UINT32, UINT64, FIXED32, FIXED64 -> true;
            default -> false;
        };
    }

    private BigInteger integer(int bits, boolean unsigned) throws IOException {
        String expected = "an integer of " + bits + " bits" + (unsigned ? " without a sign" : "");
        String text = text(expected);
        try {
            // A large exponent would take all memory to write out.
            BigDecimal number = text.length() > MAX_NUMBER_LENGTH ? TOO_LARGE : new BigDecimal(text);
            BigInteger value = (Math.abs(number.scale()) > MAX_NUMBER_LENGTH ? TOO_LARGE : number).toBigIntegerExact();
            if (unsigned ? value.signum() >= 0 && value.bitLength() <= bits : value.bitLength() < bits) {
                return value;
            }
        } catch (ArithmeticException | NumberFormatException e) {
            // The value is not an integer. Drop the exception, because its message quotes the value.
        }
        throw new Misfit(expected);
    }

    private boolean bool() throws IOException {
        String expected = "true or false";
        if (json.peek() == JsonToken.BOOLEAN) {
            return json.nextBoolean();
        }
        return switch (text(expected)) {
            case "true" -> true;
            case "false" -> false;
            default -> throw new Misfit(expected);
        };
    }

    private EnumValueDescriptor enumValue(FieldDescriptor field) throws IOException {
        String expected = "one of " + names(field.getEnumType().getValues(), EnumValueDescriptor::getName);
        String text = text(expected);
        EnumValueDescriptor named = field.getEnumType().findValueByName(text);
        if (named != null) {
            return named;
        }
        try {
            return field.getEnumType().findValueByNumberCreatingIfUnknown(Integer.parseInt(text));
        } catch (NumberFormatException e) {
            throw new Misfit(expected);
        }
    }

    private static <T> String names(List<T> things, Function<T, String> name) {
        return things.stream().map(name).collect(Collectors.joining(", "));
    }

    /**
     * Reads base64 in the standard or URL alphabet, with or without padding. Line breaks are ignored, since the
     * {@code base64} command adds them.
     */
    private ByteString bytes() throws IOException {
        String expected = "bytes in base64";
        expect(JsonToken.STRING, expected);
        String text = json.nextString();
        if (text.indexOf('\n') >= 0 || text.indexOf('\r') >= 0) {
            text = text.replace("\n", "").replace("\r", "");
        }
        boolean forUrls = text.indexOf('-') >= 0 || text.indexOf('_') >= 0;
        try {
            return ByteString.copyFrom((forUrls ? Base64.getUrlDecoder() : Base64.getDecoder()).decode(text));
        } catch (IllegalArgumentException e) {
            throw new Misfit(expected);
        }
    }

    private String text(String expected) throws IOException {
        if (json.peek() != JsonToken.NUMBER) {
            expect(JsonToken.STRING, expected);
        }
        return json.nextString();
    }

    private void expect(JsonToken token, String expected) throws IOException {
        if (json.peek() != token) {
            throw new Misfit(expected);
        }
    }

    /** A value that does not fit its field. */
    private static final class Misfit extends RuntimeException {
        private static final long serialVersionUID = 1L;

        private final String expected;

        Misfit(String expected) {
            super(expected, null, false, false);
            this.expected = expected;
        }
    }
}
