package io.lockstep.cli.output;

import io.lockstep.client.SharedPrefix;
import io.lockstep.client.SiteStatus;
import io.lockstep.client.SiteStatus.Link;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.Stream;

/**
 * A site's status, prepared for display.
 *
 * @param name the site's display name
 * @param other the name of the site that this one follows or was superseded by; empty if there is none
 * @param status the status from the best-informed member
 * @param stalenessMillis the bound on staleness that this member has proven, if any
 * @param standbys for a leading site, the standbys that answered
 * @param silent the names of the standbys that did not answer
 * @param refusals a message for each standby that refused the caller's credentials, or that has no address with TLS
 * @param shares the prefixes that the site shares with other sites
 */
public record SiteView(
        String name,
        String other,
        SiteStatus status,
        OptionalLong stalenessMillis,
        List<SiteView> standbys,
        List<String> silent,
        List<String> refusals,
        List<SharedPrefix> shares) {
    /** Returns this view with the site's shared prefixes. */
    public SiteView withShares(List<SharedPrefix> known) {
        return new SiteView(name, other, status, stalenessMillis, standbys, silent, refusals, known);
    }

    /** Returns the most urgent problem, or an empty string if there is none. */
    public String problem() {
        return problems().stream().findFirst().orElse("");
    }

    /** Returns what needs an operator's attention: the site's own problem, then those of its standbys and links. */
    List<String> problems() {
        Stream<String> all = switch (status.role()) {
            case LEADS ->
                Stream.concat(
                        Stream.of(status.problem().orElse(""), problemOfStandbys()),
                        SharedPrefixPrinter.problems(
                                shares, (name.contains(":") ? " --endpoints " : " --site ") + name));
            case FOLLOWS -> Stream.of(link(), status.problem().orElse(""));
            case SUPERSEDED ->
                Stream.of(status.problem()
                        .orElse(other + " has taken over: \"kv site lost\" lists the changes that it never received"));
        };
        return all.filter(text -> !text.isEmpty()).distinct().toList();
    }

    boolean hasStandbys() {
        return !(standbys.isEmpty() && silent.isEmpty() && refusals.isEmpty());
    }

    private String problemOfStandbys() {
        if (silent.isEmpty() && !refusals.isEmpty()) {
            return String.join("; ", refusals);
        }
        return silent.isEmpty()
                ? standbys.stream()
                        .map(SiteView::problem)
                        .filter(text -> !text.isEmpty())
                        .findFirst()
                        .orElse("")
                : String.join(", ", silent) + (silent.size() == 1 ? " does not answer" : " do not answer");
    }

    private String link() {
        return status.link()
                .map(link -> link.problem().orElse(link.connected() ? "" : other + " does not answer"))
                .orElse("");
    }

    /** Returns the warnings that an operator should read before a promotion. */
    List<String> warnings() {
        return Stream.concat(
                        Stream.of(unregistered()), status.warnings().stream().map(text -> name + ": " + text))
                .filter(text -> !text.isEmpty())
                .toList();
    }

    private String unregistered() {
        return status.link()
                .flatMap(Link::unregistered)
                .map(why -> other + " will not find out if " + name
                        + " is promoted, since it refuses to register the standby (" + why + ")")
                .orElse("");
    }
}
