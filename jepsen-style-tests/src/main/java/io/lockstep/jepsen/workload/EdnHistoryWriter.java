package io.lockstep.jepsen.workload;

import io.lockstep.jepsen.history.Operation;
import io.lockstep.jepsen.history.Outcome;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A history in EDN, the format of Jepsen's own checkers: one map for each invocation and each completion, by time. */
final class EdnHistoryWriter {
    private record Line(long nanos, String text) {}

    private final List<Line> lines = new ArrayList<>();

    /**
     * @param function the operation's name, such as {@code read}
     * @param asked the value in the invocation
     * @param answered the value in the completion, if the outcome is OK
     */
    void add(Operation operation, String function, String asked, String answered, Outcome outcome) {
        lines.add(line(operation, operation.invokedNanos(), "invoke", function, asked));
        String type = switch (outcome) {
            case OK -> "ok";
            case FAIL -> "fail";
            case UNKNOWN -> "info";
        };
        lines.add(line(operation, operation.returnedNanos(), type, function, outcome == Outcome.OK ? answered : asked));
    }

    private static Line line(Operation operation, long nanos, String type, String function, String value) {
        return new Line(
                nanos,
                String.format(
                        "{:process %d, :type :%s, :f :%s, :value %s, :time %d",
                        operation.process(), type, function, value, nanos));
    }

    /** Quotes a value. An absent value becomes {@code :absent}, because Jepsen reads {@code nil} as "unknown". */
    static String value(@Nullable String text) {
        return text == null ? ":absent" : '"' + text.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
    }

    String text() {
        lines.sort(Comparator.comparingLong(Line::nanos));
        StringBuilder text = new StringBuilder();
        for (int index = 0; index < lines.size(); index++) {
            text.append(lines.get(index).text())
                    .append(", :index ")
                    .append(index)
                    .append("}\n");
        }
        return text.toString();
    }
}
