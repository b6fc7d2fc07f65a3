package io.lockstep.lab;

import io.lockstep.charts.HtmlPage.Term;
import java.util.ArrayList;
import java.util.List;

/** The explanatory parts of the page: its terms, which level to choose, and the method. */
final class PageExplanations {
    static final String TRADE_OFF =
            "Replication keeps a copy of the data on each member, so any member can answer alone,"
                    + " but its copy may be old. Synchronisation makes a member agree with a majority first, so the response is"
                    + " current, but it takes longer and fails without that majority. Each call chooses a level between the two.";

    static final List<Term> TERMS = List.of(
            new Term("member", "One server of the cluster: n1, n2 or n3."),
            new Term(
                    "leader, follower",
                    "The leader is the elected member that orders all writes. The others follow it."),
            new Term("majority, quorum", "Two of the three members."),
            new Term(
                    "partition, minority",
                    "A partition cuts a member off from the others. That member is the minority; its clients still reach it."),
            new Term("acknowledged", "The client was notified that its write succeeded."),
            new Term("revision", "A counter that each write increases. Every read reports the revision that it saw."),
            new Term(
                    "true staleness",
                    "The age of the oldest acknowledged write that a response misses; 0 if it misses none."),
            new Term(
                    "proven staleness",
                    "The limit on its staleness that a response itself reports. True staleness must not exceed it."),
            new Term("transaction", "A write that happens only if the data is still as the client read it."),
            new Term("median, p99", "Half of the answered calls took at most the median, and 99 % at most the p99."),
            new Term("–", "There was nothing to measure."));

    static final List<String> METHOD = List.of(
            "All times come from the clock of the one process that sent every request and recorded every response.",
            "Clients send at fixed times, whether or not they were answered. Latency is the time from sending a request"
                    + " to receiving its response, and counts only calls that were answered within a second.",
            "True staleness is taken when the read is sent. Acknowledgements are recorded on arrival, so it may be too low"
                    + " by their time on the network. Writes with ack=accepted have no revision and do not count.",
            "A session client writes at the next member with ack=quorum, and then asks its own member for that revision.",
            "A promise is broken if a response is staler than its level allows, or than it proved.",
            "A call is in the minority if it went to the partitioned member, and its whole second lay within the partition.",
            "A call counts as under faults if it overlaps a fault or the two seconds after it.");

    private PageExplanations() {}

    /** Returns a table with the use of each level and what it cost in this run. */
    static List<List<String>> choices(LabResults results, List<ConsistencyOrAckLevel> settings) {
        List<List<String>> rows = new ArrayList<>();
        boolean reads = settings.get(0).isRead();
        rows.add(List.of(
                "level",
                "choose it for",
                reads ? "the response has" : "acknowledged when",
                "median, no fault",
                "answered in the minority",
                reads ? "stalest" : "lost"));
        for (ConsistencyOrAckLevel level : settings) {
            rows.add(List.of(
                    level.label(),
                    use(level),
                    level.meaning(),
                    unbroken(NumberFormatter.millis(
                            results.figures(level).healthy().medianMillis())),
                    unbroken(NumberFormatter.percent(results.figures(level).minority())),
                    reads
                            ? unbroken(
                                    NumberFormatter.millis(results.read(level).maxTrueMillis()))
                            : NumberFormatter.count(results.write(level).lost())));
        }
        return rows;
    }

    private static String unbroken(String figure) {
        return figure.replace(' ', '\u00a0');
    }

    private static String use(ConsistencyOrAckLevel level) {
        return switch (level) {
            case STALE -> "caches and catalogues, where an old response is better than none";
            case BOUNDED -> "prices and feature flags, which may lag by a known time";
            case SESSION -> "users who must see their own changes";
            case LINEARIZABLE -> "locks, balances and other decisions (the default)";
            case ACCEPTED -> "metrics and other values that you can afford to lose";
            case QUORUM -> "everything that must not be lost (the default)";
            case ALL -> "changes that the next stale read should see at any member";
        };
    }
}
