package io.lockstep.examples;

import io.lockstep.client.ClientException;
import io.lockstep.client.DefiniteFailure;
import io.lockstep.client.SiteStatus;
import io.lockstep.client.SiteStatus.Role;
import io.lockstep.client.Sites.Promoted;
import io.lockstep.client.Sites.Switched;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;

/** Decides which site of a shop leads, as an operator does. Its own thread. */
final class Operator {
    static final Duration PATIENCE = Duration.ofSeconds(60);

    private final Till till;
    private final List<Branch> branches;
    private final Consumer<String> news;
    private final long startNanos = System.nanoTime();

    Operator(Till till, List<Branch> branches, Consumer<String> news) {
        this.till = till;
        this.branches = branches;
        this.news = news;
    }

    /** @throws IllegalArgumentException with one line if the second site does not follow the first one */
    void checkSites() {
        SiteStatus first = Answers.of(branches.get(0).client().sites().status());
        SiteStatus second = Answers.of(branches.get(1).client().sites().status());
        if (first.role() != Role.LEADS || second.role() != Role.FOLLOWS) {
            throw new IllegalArgumentException(branches.get(1).name() + " does not follow "
                    + branches.get(0).name()
                    + ": \"kv up\" and then \"kv up --site b\" start two that do, and \"kv site status\" shows"
                    + " how they stand");
        }
        say(branches.get(0).name() + " leads, " + branches.get(1).name() + " follows it");
    }

    /** A planned switch, which loses nothing. */
    void switchTo(int next) {
        Branch successor = branches.get(next);
        Switched done = Answers.of(
                successor.client().sites().takeOver(branches.get(1 - next).client(), PATIENCE));
        say("planned switch: " + successor.name() + " leads from revision "
                + String.format(Locale.ROOT, "%,d", done.revision()) + " on"
                + done.withoutWrites()
                        .map(pause -> "; no site took writes for " + pause.toMillis() + " ms")
                        .orElse(""));
    }

    /** The site that leads is gone for good: the other one is promoted. */
    void lose(int leading, Runnable loss) {
        loss.run();
        say(branches.get(leading).name() + " is lost");
        Branch successor = branches.get(1 - leading);
        Promoted done = promote(successor);
        till.open(List.of(successor));
        say("promotion: " + successor.name() + " leads; " + done.missing()
                + " revisions are known to be missing there");
    }

    /** Refused as long as the other site still answers. */
    private static Promoted promote(Branch successor) {
        long end = System.nanoTime() + PATIENCE.toNanos();
        while (true) {
            try {
                return Answers.of(successor.client().sites().promote(false));
            } catch (DefiniteFailure notYet) {
                if (System.nanoTime() - end > 0) {
                    throw notYet;
                }
                Till.pause();
            } catch (ClientException perhaps) {
                Till.pause(); // a second one finds that the site leads, and changes nothing
            }
        }
    }

    private void say(String what) {
        news.accept(String.format(Locale.ROOT, "%5.1f s  %s", (System.nanoTime() - startNanos) / 1e9, what));
    }
}
