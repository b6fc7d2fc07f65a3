package io.lockstep.lab;

import io.lockstep.charts.Point;
import io.lockstep.charts.ShadedBand;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The results of a run: all figures and chart series. Times are in seconds since the start of the time line. A duration is NaN if there was no response to measure it on.
 *
 * @param seconds the length of the time line
 * @param bands the periods of the faults, in order
 * @param cutOffNode the member that was partitioned, or 0
 * @param healthy the calls that no fault affected
 * @param responses one series for each member and setting
 * @param staleness by member number, from 1
 * @param acknowledged the kept and lost writes of each write setting
 */
record LabResults(
        RunMetadata circumstances,
        double seconds,
        double binSeconds,
        List<ShadedBand> bands,
        List<InjectedFault> faults,
        int cutOffNode,
        Share healthy,
        List<ReadFigures> reads,
        List<WriteFigures> writes,
        List<Responses> responses,
        Map<ConsistencyOrAckLevel, Latency> latency,
        Map<Integer, Staleness> staleness,
        Map<ConsistencyOrAckLevel, Losses> acknowledged,
        Proof proof,
        Standstill standstill,
        ShopFigures shop) {

    LabResults {
        bands = List.copyOf(bands);
        faults = List.copyOf(faults);
        reads = List.copyOf(reads);
        writes = List.copyOf(writes);
        responses = List.copyOf(responses);
        latency = Map.copyOf(latency);
        staleness = Map.copyOf(staleness);
        acknowledged = Map.copyOf(acknowledged);
    }

    /** Stands for a count that is unknown. */
    static final int UNKNOWN = -1;

    /**
     * The circumstances of the run.
     *
     * @param facts names and values, in the order in which the page lists them
     * @param gaps what could not be measured, and why
     */
    record RunMetadata(String command, boolean inProcess, Map<String, String> facts, List<String> gaps) {}

    /** How many calls were made and how many got a response within their deadline. */
    record Share(int asked, int answered) {
        int failed() {
            return asked - answered;
        }

        double percent() {
            return asked == 0 ? 0 : 100.0 * answered / asked;
        }
    }

    /** The latency of the answered calls. Median and p99 are NaN if there were none. */
    record Quantiles(int count, double medianMillis, double p99Millis) {}

    /** The figures that reads and writes have in common. */
    sealed interface Figures {
        Share all();

        Share minority();

        Quantiles healthy();

        Quantiles faulty();
    }

    /**
     * The figures of one read setting.
     *
     * @param minority calls to the partitioned member whose whole deadline lay within the partition
     * @param healthy the latency of calls that no fault affected
     * @param faulty the latency of the other calls
     * @param local responses from the member's own state, without asking the leader
     * @param stalestProven the measured staleness and the reported bound, in milliseconds, of the stalest response that
     *     had a bound
     * @param broken responses that were staler than the setting allows, or than they claimed
     */
    record ReadFigures(
            ConsistencyOrAckLevel level,
            Share all,
            Share minority,
            Quantiles healthy,
            Quantiles faulty,
            int local,
            double maxTrueMillis,
            double maxProvenMillis,
            Optional<Point> stalestProven,
            double healthyMedianProvenMillis,
            int broken)
            implements Figures {}

    /**
     * The figures of one write setting.
     *
     * @param lost acknowledged writes that were missing after the last fault, or {@link #UNKNOWN}
     * @param unacknowledgedFound writes that were stored without being acknowledged, or {@link #UNKNOWN}
     * @param namedMissing acknowledgements that named a member which did not have the write
     */
    record WriteFigures(
            ConsistencyOrAckLevel level,
            Share all,
            Share minority,
            Quantiles healthy,
            Quantiles faulty,
            int lost,
            int unacknowledgedFound,
            int namedMissing)
            implements Figures {}

    /** The answered and the failed calls in each bin, for one member and one setting. */
    record Responses(int node, ConsistencyOrAckLevel level, List<Point> answered, List<Point> failed) {}

    record Latency(List<Point> median, List<Point> p99) {}

    /**
     * The highest measured staleness and the highest reported bound of one member's stale reads in each time bin, in
     * milliseconds.
     */
    record Staleness(List<Point> trueMillis, List<Point> provenMillis) {}

    /** The acknowledged writes that were kept and lost, in bins by the time at which they were sent. */
    record Losses(List<Point> kept, List<Point> lost) {}

    /**
     * Compares the staleness bounds that the responses reported (proven) with their measured (true) staleness.
     *
     * @param compared the number of responses that had a bound
     * @param violations responses that were staler than their bound
     * @param unproven responses without a bound
     * @param stalestUnprovenMillis the highest true staleness of a response without a bound
     * @param smallestMarginMillis the smallest difference between proven and true staleness
     * @param pairs the true (x) and proven (y) staleness of each response, in milliseconds
     */
    record Proof(
            int compared,
            int violations,
            int unproven,
            double stalestUnprovenMillis,
            double smallestMarginMillis,
            Map<ConsistencyOrAckLevel, List<Point>> pairs) {}

    /**
     * How long the members that a fault did not hit acknowledged no quorum write, while they elected a leader. A value
     * is empty if that fault was not injected.
     */
    record Standstill(Optional<Double> partitionMillis, Optional<Double> crashMillis) {}

    /**
     * The results of selling the same stock twice: with transactions, and with stale reads and blind writes.
     *
     * @param stock the initial stock of all items together
     */
    record ShopFigures(long stock, int buyers, Sales transactions, Sales staleReads) {
        private static final Sales NO_SALES = new Sales(0, 0, UNKNOWN, 0, 0);

        static final ShopFigures NONE = new ShopFigures(0, 0, NO_SALES, NO_SALES);
    }

    /**
     * The sales with one way of buying.
     *
     * @param left the stock that the shop showed at the end
     * @param oversold units sold or still offered beyond the initial stock
     * @param conflicts purchases that were repeated because the stock had changed
     */
    record Sales(long sold, long left, long oversold, long conflicts, double seconds) {}

    Figures figures(ConsistencyOrAckLevel level) {
        return level.isRead() ? read(level) : write(level);
    }

    /** Whether reads were sent to a partitioned member. */
    boolean hasMinority() {
        return read(ConsistencyOrAckLevel.STALE).minority().asked() > 0;
    }

    boolean hasShop() {
        return !shop.equals(ShopFigures.NONE);
    }

    ReadFigures read(ConsistencyOrAckLevel level) {
        return reads.stream().filter(each -> each.level() == level).findFirst().orElseThrow();
    }

    WriteFigures write(ConsistencyOrAckLevel level) {
        return writes.stream().filter(each -> each.level() == level).findFirst().orElseThrow();
    }

    Optional<InjectedFault> fault(InjectedFault.Kind kind) {
        return faults.stream().filter(each -> each.kind() == kind).findFirst();
    }
}
