package io.lockstep.jepsen.run;

import io.lockstep.jepsen.check.Quantiles;
import io.lockstep.jepsen.check.TrueStaleness;
import io.lockstep.jepsen.client.NodeClient;
import io.lockstep.jepsen.history.Action;
import io.lockstep.jepsen.history.Consistency;
import io.lockstep.jepsen.history.Operation;
import io.lockstep.jepsen.history.Outcome;
import io.lockstep.jepsen.nemesis.FaultKind;
import io.lockstep.jepsen.nemesis.FaultRecord;
import io.lockstep.jepsen.workload.WorkloadCatalog;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The trade-off between consistency and availability that a run has shown: for each kind of call, on each side of the
 * partitions, how many were answered, how fast, and how stale. Both reports begin with this table.
 *
 * <p>A call belongs to the partition during which it was sent. It is left out if its response arrived after the partition
 * began to heal. Otherwise a partitioned node would seem to have served a linearizable read.
 */
final class ConsistencyTradeoffTable {
    static final List<String> COLUMNS = List.of("answered", "took", "failed after", "stalest");
    static final String LEGEND =
            """
            "Took" and "failed after" are medians; clients give up after %s.
            "Stalest" is the age of the oldest acknowledged write that a response missed.
            A bounded read allows %d ms, and asks the leader if it must; a local one never asks.
            A revision read must include a recent write.
            """.formatted(time(NodeClient.DEFAULT_DEADLINE_MILLIS * 1e6), Consistency.BOUND_MILLIS);

    private static final String NONE = "-";

    /** The rows, in their order. */
    private enum Kind {
        STALE("stale read"),
        BOUNDED("bounded read"),
        BOUNDED_HERE("bounded, local"),
        REVISION("revision read"),
        SESSION("session read"),
        LINEARIZABLE("linearizable read"),
        ACCEPTED("write, ack=accepted"),
        WRITE("write"),
        ALL("write, ack=all"),
        SITES("write, ack=sites");

        private final String label;

        Kind(String label) {
            this.label = label;
        }
    }

    private final TestOptions options;
    private final List<FaultRecord> partitions;
    private final Map<Kind, List<Operation>> calls = new EnumMap<>(Kind.class);
    private final TrueStaleness staleness;

    ConsistencyTradeoffTable(RunResult runResult) {
        options = runResult.options();
        partitions = runResult.faults().stream()
                .filter(ConsistencyTradeoffTable::cutsOffItsNodes)
                .toList();
        staleness = TrueStaleness.of(runResult.history());
        for (Operation call : runResult.history()) {
            if (call.node() <= options.nodes()) {
                kindOf(call.action())
                        .ifPresent(kind -> calls.computeIfAbsent(kind, _ -> new ArrayList<>())
                                .add(call));
            }
        }
    }

    /** A bridge and a ring have no sides: each node still reaches a majority. */
    private static boolean cutsOffItsNodes(FaultRecord fault) {
        return fault.effective()
                && fault.kind().group() == FaultKind.Group.PARTITION
                && fault.kind() != FaultKind.PARTITION_BRIDGE;
    }

    /** Returns a sentence that says which calls were counted. */
    String introduction() {
        String start = hasTwoSites() ? "What the clients of the first site got " : "What the clients got ";
        if (partitions.isEmpty()) {
            return start + "in the whole run. To compare two sides, use -n partition-leader.";
        }
        long nanos = partitions.stream()
                .mapToLong(fault -> fault.endedNanos() - fault.beganNanos())
                .sum();
        return start + "while a minority was cut off (" + partitions.size()
                + (partitions.size() == 1 ? " partition, " : " partitions, ") + time((double) nanos) + "):";
    }

    /** Returns the rows of each side, by its name. A row has the kind of call, and then the {@link #COLUMNS}. */
    Map<String, List<List<String>>> sides() {
        if (partitions.isEmpty()) {
            return Map.of("All nodes", rows(call -> true));
        }
        Map<String, List<List<String>>> sides = new LinkedHashMap<>();
        sides.put("Majority side", rows(call -> isOnSide(call, false)));
        sides.put("Cut-off side", rows(call -> isOnSide(call, true)));
        return Collections.unmodifiableMap(sides);
    }

    /** Returns the row of headings above a side's rows. */
    static List<String> headings(String first) {
        return Stream.concat(Stream.of(first), COLUMNS.stream()).toList();
    }

    private boolean isOnSide(Operation call, boolean cutOff) {
        long lastNanos = call.outcome() == Outcome.OK ? call.returnedNanos() : call.invokedNanos();
        return partitions.stream()
                .anyMatch(fault -> call.invokedNanos() >= fault.beganNanos()
                        && lastNanos < fault.endedNanos()
                        && fault.nodes().contains(call.node()) == cutOff);
    }

    private List<List<String>> rows(Predicate<Operation> counts) {
        return calls.entrySet().stream()
                .map(each -> row(
                        each.getKey(), each.getValue().stream().filter(counts).toList()))
                .toList();
    }

    private List<String> row(Kind kind, List<Operation> sent) {
        List<Operation> answered =
                sent.stream().filter(call -> call.outcome() == Outcome.OK).toList();
        return List.of(
                kind.label,
                sent.isEmpty() ? "none sent" : String.format(Locale.ROOT, "%,d of %,d", answered.size(), sent.size()),
                medianTime(answered.stream()),
                medianTime(sent.stream().filter(call -> call.outcome() != Outcome.OK)),
                stalest(answered));
    }

    private static String medianTime(Stream<Operation> calls) {
        Quantiles nanos =
                new Quantiles(calls.mapToDouble(call -> (double) (call.returnedNanos() - call.invokedNanos())));
        return nanos.count() == 0 ? NONE : time(nanos.at(0.5));
    }

    private String stalest(List<Operation> answered) {
        OptionalLong nanos = answered.stream()
                .filter(call -> !call.action().mutates())
                .mapToLong(read -> staleness.nanos(read.known().revision(), read.invokedNanos()))
                .max();
        // Measuring staleness needs a single order of revisions, which two sites don't always have.
        if (nanos.isEmpty() || hasTwoSites()) {
            return NONE;
        }
        return nanos.getAsLong() == 0 ? "current" : time((double) nanos.getAsLong());
    }

    private boolean hasTwoSites() {
        return WorkloadCatalog.hasSites(options.workload()) || WorkloadCatalog.shares(options.workload());
    }

    private static String time(double nanos) {
        return nanos >= 1e9
                ? String.format(Locale.ROOT, "%.1f s", nanos / 1e9)
                : String.format(Locale.ROOT, "%.1f ms", nanos / 1e6);
    }

    /** Returns empty for a call that neither reads nor writes keys. */
    private Optional<Kind> kindOf(Action action) {
        if (action.mutates()) {
            return Optional.of(kindOfWrite(action));
        }
        if (action instanceof Action.Read || action instanceof Action.Scan) {
            return Optional.of(options.staleAsLinearizable() ? Kind.STALE : kindOfRead(action.consistency()));
        }
        if (action instanceof Action.ReadSince) {
            return Optional.of(Kind.REVISION);
        }
        return action instanceof Action.ReadAt ? Optional.of(Kind.LINEARIZABLE) : Optional.empty();
    }

    private static Kind kindOfRead(Consistency consistency) {
        return switch (consistency) {
            case STALE -> Kind.STALE;
            case BOUNDED -> Kind.BOUNDED;
            case BOUNDED_HERE -> Kind.BOUNDED_HERE;
            case SESSION -> Kind.SESSION;
            case LINEARIZABLE -> Kind.LINEARIZABLE;
        };
    }

    private static Kind kindOfWrite(Action action) {
        if (action instanceof Action.Write write) {
            return switch (write.ack()) {
                case ACCEPTED -> Kind.ACCEPTED;
                case QUORUM -> Kind.WRITE;
                case ALL -> Kind.ALL;
            };
        }
        return action instanceof Action.Replace replace && replace.awaitsSites() ? Kind.SITES : Kind.WRITE;
    }
}
