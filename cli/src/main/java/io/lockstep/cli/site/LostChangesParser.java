package io.lockstep.cli.site;

import static io.lockstep.cli.input.JsonFields.require;

import com.google.protobuf.ByteString;
import io.lockstep.cli.input.JsonFields;
import io.lockstep.cli.input.JsonObjectReader;
import io.lockstep.cli.output.LostChange;
import io.lockstep.cli.output.LostChange.Revision;
import io.lockstep.cli.output.LostChange.Value;
import java.io.ByteArrayInputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Reads and validates the output of {@code kv site lost}. It accepts the encodings and line ends of Windows too. */
final class LostChangesParser {
    private final JsonFields fields;

    private LostChangesParser(JsonFields fields) {
        this.fields = fields;
    }

    /** @throws IllegalArgumentException if a line is invalid; the message has its number and the reason */
    static List<LostChange> read(byte[] file) {
        JsonObjectReader objects = new JsonObjectReader(new ByteArrayInputStream(file));
        List<LostChange> changes = new ArrayList<>();
        Map<Long, Set<ByteString>> keysByRevision = new HashMap<>();
        try {
            while (objects.hasNext()) {
                LostChange change = new LostChangesParser(objects.next()).change();
                if (!keysByRevision
                        .computeIfAbsent(change.revision().number(), number -> new HashSet<>())
                        .add(change.key())) {
                    throw new IllegalArgumentException("an earlier line changes the same key in the same revision");
                }
                changes.add(change);
            }
        } catch (IllegalArgumentException wrong) {
            throw new IllegalArgumentException("line " + objects.line() + ": " + wrong.getMessage(), wrong);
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

    private LostChange change() {
        Revision revision = new Revision(
                fields.number("revision", 10),
                (int) Math.min(fields.number("changes_in_revision", 10), Integer.MAX_VALUE),
                fields.flag("expired"));
        String type = fields.take("type").orElse("");
        Optional<ByteString> key = fields.bytes("key").filter(bytes -> !bytes.isEmpty());
        Optional<Value> now = value("");
        Optional<Value> previous = value("previous_");
        // A deletion without a previous value means that the value is unknown, since only an existing key can be
        // deleted.
        boolean unknown = fields.flag("previous_unknown") || (now.isEmpty() && previous.isEmpty());
        require(fields.unread().isEmpty(), "\"kv site lost\" writes no field " + fields.unread());
        require(type.equals("PUT") || type.equals("DELETE"), "\"type\" is \"" + type + "\"; it must be PUT or DELETE");
        require(key.isPresent(), "\"key\" is missing or empty");
        require(now.isPresent() == type.equals("PUT"), "a PUT must have a \"value\", and a DELETE must not");
        require(now.isEmpty() || revision.number() > 0, "\"revision\" is missing");
        return new LostChange(revision, key.orElseThrow(), now, previous, unknown);
    }

    private Optional<Value> value(String prefix) {
        long lease = fields.number(prefix + "lease", 16);
        return fields.bytes(prefix + "value").map(bytes -> new Value(bytes, lease));
    }
}
