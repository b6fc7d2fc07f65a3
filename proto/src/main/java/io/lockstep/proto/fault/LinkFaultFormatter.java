package io.lockstep.proto.fault;

import java.math.BigDecimal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Describes cut and slow links for a person. */
public final class LinkFaultFormatter {
    private LinkFaultFormatter() {}

    /** Returns a text like {@code cut off from node1 and node2}, which is empty if the node's links are healthy. */
    public static String of(LinkFaults faults, int node) {
        List<String> parts = new ArrayList<>();
        if (!faults.cutFrom(node).isEmpty()) {
            parts.add("cut off from " + names(faults.cutFrom(node)));
        }
        faults.slowTo(node).stream()
                .collect(Collectors.groupingBy(other -> faults.delay(node, other), TreeMap::new, Collectors.toList()))
                .forEach((delay, others) ->
                        parts.add("on slow links to " + names(others) + " (" + millis(delay) + " ms each way)"));
        return String.join(", ", parts);
    }

    private static String millis(Duration delay) {
        return BigDecimal.valueOf(delay.toNanos(), 6).stripTrailingZeros().toPlainString();
    }

    public static String names(List<Integer> nodes) {
        return nodes.stream()
                .map(LinkFaultFiles::name)
                .collect(Collectors.joining(", "))
                .replaceFirst(", (\\w+)$", " and $1");
    }
}
