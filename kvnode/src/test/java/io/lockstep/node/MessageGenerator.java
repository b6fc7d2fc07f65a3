package io.lockstep.node;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import com.google.protobuf.Message;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Generates protobuf messages with odd but well-formed fields. It reads their descriptors, so it covers a new message
 * or field by itself.
 *
 * <p>Most commands are rejected unless they name the current epoch, revision or id of something. So the generator
 * remembers the numbers in the messages that it is shown, and reuses them in fields of the same subject.
 */
final class MessageGenerator {
    private static final int MAX_DEPTH = 6;
    private static final int REMEMBERED_PER_SUBJECT = 3;
    private static final List<Long> EXTREMES =
            List.of(-1L, Long.MIN_VALUE, Long.MAX_VALUE, Long.MAX_VALUE - 1, 1L << 31, (1L << 31) - 1, 1L << 40, 1000L);
    private static final List<String> NAMES = List.of("root", "a", "a/", "a/b", "b");
    private static final List<String> ODD_TEXTS = List.of(
            "",
            "\0",
            "\0\0",
            " ",
            "a,b",
            "a=b",
            "%s {}",
            "a\nb",
            "../a",
            "ü😀",
            "0.8.0",
            "9".repeat(30),
            "x".repeat(2_000));

    /** Nodes dial these, so they name only the loopback, or no host that can exist. */
    private static final List<String> ODD_URLS = List.of(
            "http://.peers.invalid:2380",
            "http://$NEW_IP:2380",
            "http://ann:secret@127.0.0.1:1",
            "http://a..invalid:1",
            "http://-.invalid:1",
            "http://a_b.invalid:1",
            "http://[::1]:1",
            "http://[::1%25lo]:1",
            "http://127.0.0.1:0",
            "http://127.0.0.1:65536",
            "http://127.0.0.1:1/",
            "http://:1",
            "http://",
            "unix:///nowhere",
            "127.0.0.1:1");

    /** A field belongs to the first subject that its name contains. */
    private static final List<String> SUBJECTS = List.of(
            "epoch", "auth_revision", "revision", "timeline", "mark", "incarnation", "millis", "term", "lease", "id");

    private final Random random;
    private final List<String> urls;
    private final Set<Long> reserved;
    private final Map<String, List<Long>> remembered = new HashMap<>();

    /**
     * @param urls valid URLs for fields that hold addresses
     * @param reserved numbers that no field may get
     */
    MessageGenerator(Random random, List<String> urls, Set<Long> reserved) {
        this.random = random;
        this.urls = urls;
        this.reserved = reserved;
    }

    /** Returns a message of this type, in which each oneof is set and each enum has a known value. */
    <M extends Message> M known(M prototype) {
        return generate(prototype, false);
    }

    /** Also leaves oneofs empty and uses unknown values of enums, as a newer or faulty client may. */
    <M extends Message> M any(M prototype) {
        return generate(prototype, true);
    }

    @SuppressWarnings("unchecked") // A builder builds the type of its prototype.
    private <M extends Message> M generate(M prototype, boolean withUnknowns) {
        return (M) fill(prototype.newBuilderForType(), 0, withUnknowns);
    }

    private Message fill(Message.Builder message, int depth, boolean withUnknowns) {
        List<FieldDescriptor> fields = new ArrayList<>();
        for (OneofDescriptor oneof : message.getDescriptorForType().getRealOneofs()) {
            if (!withUnknowns || random.nextInt(10) > 0) {
                fields.add(pick(oneof.getFields()));
            }
        }
        // Sparse messages pass more checks, and dense ones combine more fields.
        int percent = 20 + random.nextInt(80);
        message.getDescriptorForType().getFields().stream()
                .filter(field -> field.getRealContainingOneof() == null)
                .filter(field -> depth < MAX_DEPTH && random.nextInt(100) < percent)
                .forEach(fields::add);
        for (FieldDescriptor field : fields) {
            if (field.isRepeated()) {
                for (int left = random.nextInt(4) > 0 ? 1 : 3; left > 0; left--) {
                    message.addRepeatedField(field, value(message, field, depth, withUnknowns));
                }
            } else {
                message.setField(field, value(message, field, depth, withUnknowns));
            }
        }
        return message.build();
    }

    private Object value(Message.Builder message, FieldDescriptor field, int depth, boolean withUnknowns) {
        return switch (field.getJavaType()) {
            case INT -> (int) number(field);
            case LONG -> number(field);
            case FLOAT -> (float) number(field);
            case DOUBLE -> (double) number(field);
            case BOOLEAN -> random.nextBoolean();
            case STRING -> text(field);
            case BYTE_STRING ->
                random.nextInt(20) > 0 ? ByteString.copyFromUtf8(text(field)) : ByteString.fromHex("ff");
            case ENUM -> constant(field, withUnknowns);
            case MESSAGE -> fill(message.newBuilderForField(field), depth + 1, withUnknowns);
        };
    }

    private EnumValueDescriptor constant(FieldDescriptor field, boolean withUnknowns) {
        return withUnknowns && random.nextInt(10) == 0
                ? field.getEnumType().findValueByNumberCreatingIfUnknown(99)
                : pick(field.getEnumType().getValues());
    }

    private long number(FieldDescriptor field) {
        List<Long> seen = remembered.getOrDefault(subject(field), List.of());
        if (!seen.isEmpty() && random.nextInt(4) > 0) {
            long newest = random.nextBoolean() ? seen.get(seen.size() - 1) : pick(seen);
            return random.nextInt(4) > 0 ? newest : newest + 1;
        }
        return random.nextInt(4) > 0 ? random.nextInt(5) : pick(EXTREMES);
    }

    private String text(FieldDescriptor field) {
        if (name(field).matches(".*(url|endpoint).*") && random.nextInt(10) > 0) {
            return pick(random.nextBoolean() ? urls : ODD_URLS);
        }
        return pick(random.nextInt(4) > 0 ? NAMES : ODD_TEXTS);
    }

    /** Remembers the numbers of a response or a record. */
    void learn(Message message) {
        message.getAllFields()
                .forEach((field, value) -> (value instanceof List<?> all ? all.stream() : Stream.of(value))
                        .forEach(one -> {
                            if (one instanceof Message nested) {
                                learn(nested);
                            } else if (one instanceof Number number) {
                                remember(subject(field), number.longValue());
                            }
                        }));
    }

    void remember(String subject, long number) {
        if (!reserved.contains(number)) {
            List<Long> seen = remembered.computeIfAbsent(subject, first -> new ArrayList<>());
            seen.remove(Long.valueOf(number));
            seen.add(number);
            if (seen.size() > REMEMBERED_PER_SUBJECT) {
                seen.remove(0);
            }
        }
    }

    private static String subject(FieldDescriptor field) {
        String name = name(field);
        // The id of a lease or a timeline is called by that name elsewhere.
        String full = name.equals("id") ? field.getFullName().toLowerCase(Locale.ROOT) : name;
        return SUBJECTS.stream().filter(full::contains).findFirst().orElse(name);
    }

    private static String name(FieldDescriptor field) {
        return field.getName().toLowerCase(Locale.ROOT);
    }

    private <T> T pick(List<T> all) {
        return all.get(random.nextInt(all.size()));
    }
}
