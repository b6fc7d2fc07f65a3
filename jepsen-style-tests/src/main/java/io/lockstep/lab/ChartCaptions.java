package io.lockstep.lab;

import io.lockstep.lab.LabResults.ReadFigures;
import io.lockstep.lab.LabResults.WriteFigures;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The captions of a run's charts. A run may end early or get no responses, so each sentence depends on the measurement
 * that it reports, and none assumes that a planned fault happened.
 */
final class ChartCaptions {
    private final LabResults results;

    ChartCaptions(LabResults results) {
        this.results = results;
    }

    String overview() {
        String faults = results.faults().stream()
                .map(fault -> fault.kind().label() + " (n" + fault.node() + ")")
                .collect(Collectors.joining(", "));
        return "Clients called three members at every level at once for " + Math.round(results.seconds()) + " seconds. "
                + (faults.isEmpty() ? "No fault was completed." : "The faults, shaded in the charts: " + faults + ".");
    }

    String member(int node) {
        String faults = results.faults().stream()
                .filter(fault -> fault.node() == node)
                .map(fault -> "n" + node + effect(fault.kind()))
                .collect(Collectors.joining(" "));
        return faults.isEmpty() ? "No fault was recorded at n" + node + "." : faults;
    }

    private String effect(InjectedFault.Kind kind) {
        return switch (kind) {
            case PARTITION -> " was the leader when it was cut off." + minority();
            case SLOW ->
                " lost its link repeatedly: the lab cut it for " + LabFaultInjector.DOWN + " and restored it for "
                        + LabFaultInjector.UP + ".";
            case CRASH -> " was the leader when it was killed.";
        };
    }

    private String minority() {
        Function<ConsistencyOrAckLevel, String> answered =
                level -> of(results.figures(level).minority());
        return results.hasMinority()
                ? " Reads that it answered alone: " + each(ConsistencyOrAckLevel.reads(), answered)
                        + ". Writes that it acknowledged: " + each(ConsistencyOrAckLevel.writes(), answered) + "."
                : "";
    }

    /** Returns how long writes paused, or empty if no fault hit a leader. */
    Optional<String> standstill() {
        return Stream.of(
                        results.standstill()
                                .partitionMillis()
                                .map(millis -> NumberFormatter.millis(millis) + " during the partition"),
                        results.standstill()
                                .crashMillis()
                                .map(millis -> NumberFormatter.millis(millis) + " during the leader crash"))
                .flatMap(Optional::stream)
                .reduce((first, second) -> first + " and " + second)
                .map(pauses -> "The longest pause of quorum writes at the other two members was " + pauses + ".");
    }

    String writesOverTime() {
        WriteFigures all = results.write(ConsistencyOrAckLevel.ALL);
        return "A write with ack=all waits for the slowest member. If a member stays silent, the response names it; "
                + NumberFormatter.count(all.namedMissing()) + " responses did.";
    }

    String staleness() {
        ReadFigures stale = results.read(ConsistencyOrAckLevel.STALE);
        return "The lines show the highest value in each " + NumberFormatter.millis(results.binSeconds() * 1_000) + "."
                + ifMeasured(" The stalest response was ", stale.maxTrueMillis(), " behind.")
                + ifMeasured(" The highest proven staleness was ", stale.maxProvenMillis(), ".")
                + ifMeasured(" Outside the faults, its median was ", stale.healthyMedianProvenMillis(), ".");
    }

    private static String ifMeasured(String before, double millis, String after) {
        return Double.isNaN(millis) ? "" : before + NumberFormatter.millis(millis) + after;
    }

    String proof() {
        LabResults.Proof proof = results.proof();
        String verdict = proof.violations() == 0
                ? "none of them was staler than it had proven."
                : NumberFormatter.count(proof.violations())
                        + " of them were STALER than they had proven: that is a bug.";
        String proven = proof.compared() == 0
                ? "No response proved a bound."
                : NumberFormatter.count(proof.compared()) + " responses proved a bound; " + verdict;
        return proof.unproven() == 0
                ? proven
                : proven + " " + NumberFormatter.count(proof.unproven())
                        + " responses said that they had no proof, and were up to "
                        + NumberFormatter.millis(proof.stalestUnprovenMillis()) + " behind.";
    }

    String losses() {
        return "Acknowledged writes that were missing at the end: "
                + each(
                        ConsistencyOrAckLevel.writes(),
                        level -> NumberFormatter.count(results.write(level).lost()))
                + ". Only ack=accepted may lose writes, because the leader answers before it has replicated them.";
    }

    String shop() {
        LabResults.ShopFigures shop = results.shop();
        return shop.buyers() + " buyers competed for " + NumberFormatter.count(shop.stock())
                + " items. With a stale read and then a plain write, the shop " + sales(shop.staleReads())
                + ". With transactions, it " + sales(shop.transactions()) + "; buyers retried "
                + NumberFormatter.count(shop.transactions().conflicts()) + " times because the stock had changed.";
    }

    private static String sales(LabResults.Sales sales) {
        return "sold " + NumberFormatter.count(sales.sold())
                + (sales.left() == 0 ? "" : " and still offered " + NumberFormatter.count(sales.left())) + " ("
                + NumberFormatter.count(sales.oversold()) + " too many)";
    }

    private static String each(List<ConsistencyOrAckLevel> settings, Function<ConsistencyOrAckLevel, String> figure) {
        return settings.stream()
                .map(level -> level.id() + " " + figure.apply(level))
                .collect(Collectors.joining(", "));
    }

    /** Formats a share as "3 of 4". */
    static String of(LabResults.Share share) {
        return share.asked() == 0
                ? "–"
                : NumberFormatter.count(share.answered()) + " of " + NumberFormatter.count(share.asked());
    }
}
