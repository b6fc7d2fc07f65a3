package io.lockstep.cli;

import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import io.lockstep.cli.output.LostChange;
import io.lockstep.cli.output.LostChange.Revision;
import io.lockstep.cli.output.LostChange.Value;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Reads and checks a whole list of {@code kv site lost}, also one that an editor or Windows has saved. */
final class LostList {
    /** The fields of one change that have not been read yet. */
    private final Map<String, String> fields;

    private LostList(Map<String, String> fields) {
        this.fields = fields;
    }

    /** @throws IllegalArgumentException with the line and what is wrong with it */
    static List<LostChange> read(byte[] file) {
        JsonObjects objects = new JsonObjects(decode(file));
        List<LostChange> changes = new ArrayList<>();
        Map<Long, Set<ByteString>> keysByRevision = new HashMap<>();
        while (objects.hasNext()) {
            try {
                LostChange change = new LostList(objects.next()).change();
                if (!keysByRevision
                        .computeIfAbsent(change.revision().number(), number -> new HashSet<>())
                        .add(change.key())) {
                    throw new IllegalArgumentException("an earlier line changes the same key in the same revision");
                }
                changes.add(change);
            } catch (IllegalArgumentException wrong) {
                throw new IllegalArgumentException("line " + objects.line() + ": " + wrong.getMessage(), wrong);
            }
        }
        changes.forEach(change -> requireWhole(change.revision(), keysByRevision));
        return changes;
    }

    private static void requireWhole(Revision revision, Map<Long, Set<ByteString>> keysByRevision) {
        int found = keysByRevision.getOrDefault(revision.number(), Set.of()).size();
        if (found < revision.changes()) {
            throw new IllegalArgumentException("revision " + revision.number() + " has only " + found + " of its "
                    + revision.changes() + " changes: the file is cut off; if you have removed the others, also remove"
                    + " \"changes_in_revision\" from its lines");
        }
    }

    private static String decode(byte[] file) {
        Charset charset = charsetOf(file);
        CharBuffer text = CharBuffer.allocate(file.length);
        boolean failed =
                charset.newDecoder().decode(ByteBuffer.wrap(file), text, true).isError();
        String decoded = text.flip().toString();
        if (failed) {
            throw new IllegalArgumentException("line " + (decoded + " ").lines().count() + ": this is not " + charset
                    + ": the file is cut off, or has to be saved as UTF-8");
        }
        return decoded;
    }

    /** Windows PowerShell redirects output as UTF-16. A list starts with a byte order mark or an ASCII character. */
    private static Charset charsetOf(byte[] file) {
        if (file.length < 2) {
            return UTF_8;
        }
        if (file[0] == 0 || file[0] == (byte) 0xfe) {
            return UTF_16BE;
        }
        return file[1] == 0 || file[0] == (byte) 0xff ? UTF_16LE : UTF_8;
    }

    private LostChange change() {
        Revision revision = new Revision(
                number("revision", 10),
                (int) Math.min(number("changes_in_revision", 10), Integer.MAX_VALUE),
                flag("expired"));
        String type = take("type").orElse("");
        Optional<ByteString> key = bytes("key").filter(bytes -> !bytes.isEmpty());
        Optional<Value> now = value("");
        Optional<Value> previous = value("previous_");
        // Only a key that exists can be deleted.
        boolean unknown = flag("previous_unknown") || (now.isEmpty() && previous.isEmpty());
        require(fields.isEmpty(), "\"kv site lost\" writes no field " + fields.keySet());
        require(type.equals("PUT") || type.equals("DELETE"), "\"type\" is \"" + type + "\"; it must be PUT or DELETE");
        require(key.isPresent(), "\"key\" is missing or empty");
        require(now.isPresent() == type.equals("PUT"), "a PUT must have a \"value\", and a DELETE must not");
        require(now.isEmpty() || revision.number() > 0, "\"revision\" is missing");
        return new LostChange(revision, key.orElseThrow(), now, previous, unknown);
    }

    private Optional<Value> value(String prefix) {
        long lease = number(prefix + "lease", 16);
        return bytes(prefix + "value").map(bytes -> new Value(bytes, lease));
    }

    private Optional<ByteString> bytes(String name) {
        Optional<String> text = take(name);
        Optional<String> base64 = take(name + "_base64");
        require(text.isEmpty() || base64.isEmpty(), "both \"" + name + "\" and \"" + name + "_base64\" are there");
        require(UTF_8.newEncoder().canEncode(text.orElse("")), "\"" + name + "\" has half a character");
        try {
            return text.map(ByteString::copyFromUtf8)
                    .or(() -> base64.map(Base64.getDecoder()::decode).map(ByteString::copyFrom));
        } catch (IllegalArgumentException wrong) {
            throw new IllegalArgumentException("\"" + name + "_base64\" is not base64", wrong);
        }
    }

    /** Lease ids are hexadecimal, and use all 64 bits. */
    private long number(String name, int radix) {
        String text = take(name).orElse("0");
        try {
            long number = Long.parseUnsignedLong(text, radix);
            require(number >= 0 || radix == 16, "\"" + name + "\" is too large: " + text);
            return number;
        } catch (NumberFormatException wrong) {
            throw new IllegalArgumentException("\"" + name + "\" is not a number: \"" + text + "\"", wrong);
        }
    }

    private boolean flag(String name) {
        String text = take(name).orElse("false");
        require(text.matches("true|false"), "\"" + name + "\" is \"" + text + "\"; it must be true or false");
        return text.equals("true");
    }

    private Optional<String> take(String name) {
        return Optional.ofNullable(fields.remove(name));
    }

    private static void require(boolean condition, String otherwise) {
        if (!condition) {
            throw new IllegalArgumentException(otherwise);
        }
    }
}
