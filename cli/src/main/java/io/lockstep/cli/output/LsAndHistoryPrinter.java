package io.lockstep.cli.output;

import com.google.protobuf.ByteString;
import io.lockstep.client.Change;
import io.lockstep.client.KeyValue;
import io.lockstep.proto.text.ShellQuoting;
import io.lockstep.proto.time.TimestampFormat;
import java.util.Optional;

/** The lines of {@code kv ls} and {@code kv history}: plain, or one JSON object each. */
public record LsAndHistoryPrinter(Format format, boolean hex) {
    public LsAndHistoryPrinter {
        if (!has(format)) {
            throw new UnsupportedOutputFormat("-w " + format + " has nothing to show here: use simple or json");
        }
    }

    public static boolean has(Format format) {
        return format == Format.simple || format == Format.json;
    }

    /** @param isPrefix whether the name stands for the keys below it */
    public void child(OutputBuffer out, ByteString name, boolean isPrefix) {
        if (format == Format.json) {
            out.line(new JsonObjectBuilder()
                    .textOrBytes(isPrefix ? "prefix" : "key", name)
                    .toString());
        } else {
            out.add(shown(name)).line("");
        }
    }

    /** @param isLong whether a plain line has the time, the author and the key. Scripts rely on the form without them */
    public void change(OutputBuffer out, Change change, boolean isLong) {
        KeyValue key = change.keyValue();
        String type = change.deleted() ? "DELETE" : "PUT";
        Optional<String> time = change.time().map(instant -> TimestampFormat.of(instant.toEpochMilli()));
        if (format == Format.json) {
            JsonObjectBuilder json = new JsonObjectBuilder()
                    .number("revision", change.revision())
                    .text("type", type)
                    .textOrBytes("key", key.keyBytes());
            if (!change.deleted()) {
                json.textOrBytes("value", key.valueBytes()).number("version", key.version());
                json.text("lease", key.lease() == 0 ? "" : GoStyleFormat.id(key.lease()));
            }
            out.line(json.text("time", time.orElse(""))
                    .text("author", change.author().orElse(""))
                    .toString());
        } else if (isLong) {
            out.line(change.revision() + "\t" + time.orElse("unknown") + "\t"
                    + author(change.author().orElse("")) + "\t" + type + "\t" + word(key.keyBytes())
                    + (change.deleted() ? "" : "\t" + word(key.valueBytes())));
        } else {
            out.add(change.revision() + "\t" + type + (change.deleted() ? "" : "\t"));
            out.add(shown(key.valueBytes())).line("");
        }
    }

    /** Users choose their own names, so a name must not be able to forge another column or line. */
    static String author(String author) {
        return author.isEmpty() ? "unknown" : ShellQuoting.visible(author);
    }

    private String word(ByteString bytes) {
        return hex ? GoStyleFormat.hex(bytes) : ShellQuoting.of(bytes);
    }

    private ByteString shown(ByteString bytes) {
        return hex ? ByteString.copyFromUtf8(GoStyleFormat.hex(bytes)) : bytes;
    }
}
