package io.lockstep.bench.crowd;

import static io.lockstep.bench.compare.NumberFormatting.figure;

import io.grpc.StatusRuntimeException;
import io.lockstep.proto.failure.ExceptionMessages;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Counts failures by the text of their error. */
final class FailureCounts {
    /** A text may contain an address or an id, so that each failure has another. */
    static final int MAX_TEXTS = 20;

    private final Map<String, Long> counts = new TreeMap<>();

    static String textOf(Throwable failure) {
        if (failure instanceof StatusRuntimeException call && call.getStatus().getDescription() != null) {
            return call.getStatus().getDescription();
        }
        Throwable cause = failure.getCause();
        return cause == null ? ExceptionMessages.of(failure) : textOf(cause);
    }

    void add(Throwable failure) {
        String text = textOf(failure);
        counts.merge(counts.size() < MAX_TEXTS || counts.containsKey(text) ? text : "other errors", 1L, Long::sum);
    }

    long total() {
        return counts.values().stream().mapToLong(Long::longValue).sum();
    }

    /** Returns a line for each text, the most frequent first. */
    List<String> lines() {
        return counts.entrySet().stream()
                .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
                .map(each -> figure("%,d x %s", each.getValue(), each.getKey()))
                .toList();
    }
}
