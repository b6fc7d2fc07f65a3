package io.lockstep.cli.output;

import com.google.protobuf.ByteString;
import io.lockstep.api.mvcc.Event;
import io.lockstep.api.mvcc.KeyValue;

/** The lines of {@code kv ls} and {@code kv history}: plain, or one JSON object each. */
public record KeyLines(Format format, boolean hex) {
    public KeyLines {
        if (!has(format)) {
            throw new NoTable("-w " + format + " has nothing to show here: use simple or json");
        }
    }

    public static boolean has(Format format) {
        return format == Format.simple || format == Format.json;
    }

    /** @param isPrefix whether the name stands for the keys below it */
    public void child(Text out, ByteString name, boolean isPrefix) {
        if (format == Format.json) {
            out.line(new Json().textOrBytes(isPrefix ? "prefix" : "key", name).toString());
        } else {
            out.add(shown(name)).line("");
        }
    }

    public void change(Text out, Event change) {
        KeyValue key = change.getKv();
        boolean isPut = change.getType() == Event.EventType.PUT;
        if (format == Format.simple) {
            out.add(key.getModRevision() + (isPut ? "\tPUT\t" : "\tDELETE"));
            out.add(shown(key.getValue())).line("");
            return;
        }
        Json json = new Json()
                .number("revision", key.getModRevision())
                .text("type", change.getType().name())
                .textOrBytes("key", key.getKey());
        if (isPut) {
            json.textOrBytes("value", key.getValue()).number("version", key.getVersion());
            json.text("lease", key.getLease() == 0 ? "" : Go.id(key.getLease()));
        }
        out.line(json.toString());
    }

    private ByteString shown(ByteString bytes) {
        return hex ? ByteString.copyFromUtf8(Go.hex(bytes)) : bytes;
    }
}
