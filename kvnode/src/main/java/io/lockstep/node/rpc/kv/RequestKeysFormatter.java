package io.lockstep.node.rpc.kv;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.lockstep.node.state.share.SharedPrefixLookup;
import io.lockstep.proto.text.ShellQuoting;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Formats the keys of a request for a log line. */
final class RequestKeysFormatter {
    private static final int MAX_KEY_BYTES = 200;
    private static final int MAX_RANGES = 3;

    private RequestKeysFormatter() {}

    /** Returns a text such as {@code " of a, b up to c and 7 more"}, or an empty one if the request names no key. */
    static String of(Message request) {
        Set<Asked> all = new LinkedHashSet<>();
        collect(request, all);
        // A range is more likely to be the cause than a single key.
        String first = all.stream()
                .sorted(Comparator.comparing(each -> each.end().isEmpty()))
                .limit(MAX_RANGES)
                .map(Asked::toString)
                .collect(Collectors.joining(", "));
        return all.isEmpty()
                ? ""
                : " of " + first + (all.size() > MAX_RANGES ? " and " + (all.size() - MAX_RANGES) + " more" : "");
    }

    /** All requests, comparisons and writes call their keys {@code key} and {@code range_end}. */
    private static void collect(Message message, Set<Asked> all) {
        ByteString key = ByteString.EMPTY;
        ByteString end = ByteString.EMPTY;
        for (Map.Entry<FieldDescriptor, Object> field : message.getAllFields().entrySet()) {
            Object value = field.getValue();
            for (Object each : value instanceof List<?> list ? list : List.of(value)) {
                if (each instanceof Message part) {
                    collect(part, all);
                } else if (each instanceof ByteString bytes) {
                    key = field.getKey().getName().equals("key") ? bytes : key;
                    end = field.getKey().getName().equals("range_end") ? bytes : end;
                }
            }
        }
        if (!key.isEmpty()) {
            all.add(new Asked(key, end));
        }
    }

    private record Asked(ByteString key, ByteString end) {
        @Override
        public String toString() {
            if (end.isEmpty()) {
                return word(key);
            }
            if (end.equals(ByteString.copyFrom(new byte[1]))) {
                return key.equals(end) ? "all keys" : "all keys from " + word(key);
            }
            return end.equals(SharedPrefixLookup.rangeEnd(key))
                    ? "the prefix " + word(key)
                    : word(key) + " up to " + word(end);
        }

        private static String word(ByteString key) {
            return key.size() <= MAX_KEY_BYTES
                    ? ShellQuoting.of(key)
                    : ShellQuoting.of(key.substring(0, MAX_KEY_BYTES)) + "...";
        }
    }
}
