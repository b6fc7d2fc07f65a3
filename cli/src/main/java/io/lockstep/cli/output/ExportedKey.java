package io.lockstep.cli.output;

import com.google.protobuf.ByteString;

/**
 * A line of {@code kv export}. Bytes that are not text are in {@code key_base64} and {@code value_base64}.
 *
 * @param lease 0 if the key has none
 * @param ttlSeconds the time that its lease was granted for; 0 without a lease, or if it is unknown
 */
public record ExportedKey(ByteString key, ByteString value, long lease, long ttlSeconds) {
    /** Returns the size of the key and the value together, in bytes. */
    public int size() {
        return key.size() + value.size();
    }

    public void print(OutputBuffer out) {
        out.line(new JsonObjectBuilder()
                .textOrBytes("key", key)
                .textOrBytes("value", value)
                .text("lease", lease == 0 ? "" : GoStyleFormat.id(lease))
                .number("ttl", ttlSeconds)
                .toString());
    }
}
