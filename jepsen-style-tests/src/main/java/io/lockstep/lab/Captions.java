package io.lockstep.lab;

import io.lockstep.lab.LabRun.ReadFigures;
import io.lockstep.lab.LabRun.WriteFigures;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The sentences about a run. A run may end early or get no answers, so each sentence depends on the measurement that it
 * reports, and none assumes that a planned fault happened.
 */
final class Captions {
    private final LabRun run;

    Captions(LabRun run) {
        this.run = run;
    }

    String overview() {
        String faults = run.faults().stream()
                .map(fault -> fault.kind().label() + " (n" + fault.node() + ")")
                .collect(Collectors.joining(", "));
        return "Clients called three members at every level at once for " + Math.round(run.seconds()) + " seconds. "
                + (faults.isEmpty() ? "No fault was completed." : "The faults, shaded in the charts: " + faults + ".");
    }

    String member(int node) {
        String faults = run.faults().stream()
                .filter(fault -> fault.node() == node)
                .map(fault -> "n" + node + effect(fault.kind()))
                .collect(Collectors.joining(" "));
        return faults.isEmpty() ? "No fault was recorded at n" + node + "." : faults;
    }

    private String effect(Incident.Kind kind) {
        return switch (kind) {
            case PARTITION -> " was the leader when it was cut off." + minority();
            case SLOW ->
                " lost its link repeatedly: the lab cut it for " + Faults.DOWN + " and restored it for " + Faults.UP
                        + ".";
            case CRASH -> " was the leader when it was killed.";
        };
    }

    private String minority() {
        Function<Setting, String> answered = setting -> of(run.figures(setting).minority());
        return run.hasMinority()
                ? " Reads that it answered alone: " + each(Setting.reads(), answered)
                        + ". Writes that it acknowledged: " + each(Setting.writes(), answered) + "."
                : "";
    }

    /** Returns how long writes paused, or empty if no fault hit a leader. */
    Optional<String> standstill() {
        return Stream.of(
                        run.standstill()
                                .partitionMillis()
                                .map(millis -> Numbers.millis(millis) + " during the partition"),
                        run.standstill()
                                .crashMillis()
                                .map(millis -> Numbers.millis(millis) + " during the leader crash"))
                .flatMap(Optional::stream)
                .reduce((first, second) -> first + " and " + second)
                .map(pauses -> "The longest pause of quorum writes at the other two members was " + pauses + ".");
    }

    String writesOverTime() {
        WriteFigures all = run.write(Setting.ALL);
        return "A write with ack=all waits for the slowest member. If a member stays silent, the answer names it; "
                + Numbers.count(all.namedMissing()) + " answers did.";
    }

    String staleness() {
        ReadFigures stale = run.read(Setting.STALE);
        return "The lines show the highest value in each " + Numbers.millis(run.binSeconds() * 1_000) + "."
                + ifMeasured(" The stalest answer was ", stale.maxTrueMillis(), " behind.")
                + ifMeasured(" The highest proven staleness was ", stale.maxProvenMillis(), ".")
                + ifMeasured(" Outside the faults, its median was ", stale.healthyMedianProvenMillis(), ".");
    }

    private static String ifMeasured(String before, double millis, String after) {
        return Double.isNaN(millis) ? "" : before + Numbers.millis(millis) + after;
    }

    String proof() {
        LabRun.Proof proof = run.proof();
        String verdict = proof.violations() == 0
                ? "none of them was staler than it had proven."
                : Numbers.count(proof.violations()) + " of them were STALER than they had proven: that is a bug.";
        String proven = proof.compared() == 0
                ? "No answer proved a bound."
                : Numbers.count(proof.compared()) + " answers proved a bound; " + verdict;
        return proof.unproven() == 0
                ? proven
                : proven + " " + Numbers.count(proof.unproven())
                        + " answers said that they had no proof, and were up to "
                        + Numbers.millis(proof.stalestUnprovenMillis()) + " behind.";
    }

    String losses() {
        return "Acknowledged writes that were missing at the end: "
                + each(
                        Setting.writes(),
                        setting -> Numbers.count(run.write(setting).lost()))
                + ". Only ack=accepted may lose writes, because the leader answers before it has replicated them.";
    }

    String shop() {
        LabRun.ShopFigures shop = run.shop();
        return shop.buyers() + " buyers competed for " + Numbers.count(shop.stock())
                + " items. With a stale read and then a plain write, the shop " + sales(shop.staleReads())
                + ". With transactions, it " + sales(shop.transactions()) + "; buyers retried "
                + Numbers.count(shop.transactions().conflicts()) + " times because the stock had changed.";
    }

    private static String sales(LabRun.Sales sales) {
        return "sold " + Numbers.count(sales.sold())
                + (sales.left() == 0 ? "" : " and still offered " + Numbers.count(sales.left())) + " ("
                + Numbers.count(sales.oversold()) + " too many)";
    }

    private static String each(List<Setting> settings, Function<Setting, String> figure) {
        return settings.stream()
                .map(setting -> setting.id() + " " + figure.apply(setting))
                .collect(Collectors.joining(", "));
    }

    /** Formats a share as "3 of 4". */
    static String of(LabRun.Share share) {
        return share.asked() == 0 ? "–" : Numbers.count(share.answered()) + " of " + Numbers.count(share.asked());
    }
}
