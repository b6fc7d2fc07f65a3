package io.lockstep.cli.keys;

import com.google.protobuf.ByteString;
import io.lockstep.cli.command.ProgressIndicator;
import io.lockstep.cli.input.JsonFields;
import io.lockstep.cli.output.ExportedKey;
import io.lockstep.cli.output.GoStyleFormat;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The result of checking a whole export file before it is imported. The check keeps all keys in memory to find
 * duplicates, but not the values.
 */
record ExportFileValidation(long keys, long leased) {
    private static final long MAX_KEY_MEMORY = Runtime.getRuntime().maxMemory() / 2;
    private static final int MEMORY_PER_KEY = 120;

    /** @throws IllegalArgumentException if a line is invalid; the message has its number and the reason */
    static ExportFileValidation of(ExportReader reader, ProgressIndicator progress, Consumer<ExportedKey> each) {
        try {
            return read(reader, progress, each);
        } catch (IllegalArgumentException wrong) {
            throw new IllegalArgumentException("line " + reader.line() + ": " + wrong.getMessage(), wrong);
        }
    }

    private static ExportFileValidation read(
            ExportReader reader, ProgressIndicator progress, Consumer<ExportedKey> each) {
        Map<ByteString, Integer> lines = new HashMap<>();
        long memory = 0;
        long leased = 0;
        for (Optional<ExportedKey> next = reader.next(); next.isPresent(); next = reader.next()) {
            ExportedKey key = next.get();
            // Copy the key to save memory: after a change of prefix, it still refers to the original key's bytes.
            Integer earlier = lines.put(ByteString.copyFrom(key.key().toByteArray()), reader.line());
            if (earlier != null) {
                throw new IllegalArgumentException(
                        "the key " + GoStyleFormat.quote(key.key()) + " is in line " + earlier + " too");
            }
            memory += key.key().size() + MEMORY_PER_KEY;
            JsonFields.require(
                    memory <= MAX_KEY_MEMORY,
                    "the keys don't fit into memory: split the file, for example with split -l");
            leased += key.lease() == 0 ? 0 : 1;
            each.accept(key);
            progress.count(lines.size(), 0, "keys");
        }
        return new ExportFileValidation(lines.size(), leased);
    }
}
