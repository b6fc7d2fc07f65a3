package io.lockstep.jepsen.check.shared;

import io.lockstep.harness.cluster.SharedPrefix;
import io.lockstep.jepsen.check.CheckResult;
import io.lockstep.jepsen.check.CheckerInput;
import io.lockstep.jepsen.check.ViolationCollector;
import io.lockstep.jepsen.history.Action;
import io.lockstep.jepsen.history.Operation;
import io.lockstep.jepsen.history.Outcome;
import io.lockstep.jepsen.history.Response;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Checks that a value never appears at a site that has the write which deleted or replaced it. Only a site that is
 * being restored may show it.
 *
 * <p>There are three proofs that a site has a write, and each has its own verdict. For S9, the site has acknowledged or
 * shown the write, or the run is over. For {@code ack=sites}, the peer has acknowledged the write with no site missing.
 * For the lag, the site has reported a bound that covers the time at which its peer acknowledged the write.
 */
final class ResurrectionChecker {
    private final FinalSiteState finalState;
    private final long originNanos;
    private final List<Operation> bounds;
    private final ViolationCollector revived = new ViolationCollector();
    private final ViolationCollector unconfirmed = new ViolationCollector();
    private final ViolationCollector beyondBound = new ViolationCollector();
    private int deleted;
    private int overwritten;
    private int confirmed;

    ResurrectionChecker(CheckerInput input, FinalSiteState finalState) {
        this.finalState = finalState;
        this.originNanos = input.originNanos();
        this.bounds = input.history().stream()
                .filter(operation -> operation.action() instanceof Action.AskLag && operation.outcome() == Outcome.OK)
                .filter(operation -> operation.known().stalenessMillis() != Response.UNPROVEN)
                .toList();
    }

    List<CheckResult> check(Collection<KeyHistory> keys) {
        for (KeyHistory keyHistory : keys) {
            keyHistory.writes.stream().filter(keyHistory::replacesForGood).forEach(write -> check(keyHistory, write));
        }
        if (confirmed == 0) {
            unconfirmed.inconclusive("no write was ever confirmed by both sites");
        }
        if (bounds.isEmpty()) {
            beyondBound.inconclusive("no site ever proved a bound");
        }
        return List.of(
                revived.result("none revived", deleted + " deleted and " + overwritten + " overwritten values"),
                unconfirmed.result("ack=sites", confirmed + " changes that both sites confirmed"),
                beyondBound.result("lag", bounds.size() + " proven bounds"));
    }

    private void check(KeyHistory keyHistory, KeyWrite write) {
        confirmed += write.isConfirmedByPeer() ? 1 : 0;
        for (String value : write.replaced()) {
            deleted += write.value() == null ? 1 : 0;
            overwritten += write.value() == null ? 0 : 1;
            if (keyHistory.remains(value)) {
                revived.violation(
                        "%s still has %s in the end, after %s", keyHistory.key, value, describe(write.operation()));
            }
            keyHistory.sightingsOf(value).stream()
                    .filter(reader -> finalState.restoresDuring(reader).isEmpty())
                    .filter(reader -> reader.invokedNanos() > write.operation().returnedNanos())
                    .forEach(reader -> checkLateSighting(keyHistory, write, reader));
        }
    }

    /** @param reader an operation that began after the write had returned, and saw a value that the write replaced */
    private void checkLateSighting(KeyHistory keyHistory, KeyWrite write, Operation reader) {
        String seen = String.format(
                "%s saw a value of %s that was replaced by %s",
                describe(reader), keyHistory.key, describe(write.operation()));
        boolean wasShown =
                keyHistory.sightingsOf(write.value()).stream().anyMatch(earlier -> precedesAtSite(earlier, reader));
        if (wasShown || (write.isAcknowledged() && precedesAtSite(write.operation(), reader))) {
            revived.violation("%s", seen);
        } else if (write.isConfirmedByPeer()) {
            unconfirmed.violation("%s", seen);
        } else if (write.isAcknowledged()) {
            boundThatCovers(write, reader)
                    .ifPresent(bound -> beyondBound.violation(
                            "%s, after a bound of %d ms: %s",
                            seen, bound.known().stalenessMillis(), describe(bound)));
        }
    }

    private Optional<Operation> boundThatCovers(KeyWrite write, Operation reader) {
        String prefix = SharedPrefix.of(write.key()).text();
        return bounds.stream()
                .filter(bound -> write.operation().returnedNanos()
                        < bound.invokedNanos()
                                - TimeUnit.MILLISECONDS.toNanos(bound.known().stalenessMillis()))
                .filter(bound ->
                        precedesAtSite(bound, reader) && bound.action().key().equals(prefix))
                .findFirst();
    }

    private boolean precedesAtSite(Operation earlier, Operation later) {
        return earlier.returnedNanos() < later.invokedNanos()
                && finalState.siteOf(earlier).equals(finalState.siteOf(later));
    }

    private String describe(Operation operation) {
        return operation.describe(originNanos);
    }
}
