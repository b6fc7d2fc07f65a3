package io.lockstep.cli.output;

import io.lockstep.client.SiteStatus;
import io.lockstep.client.SiteStatus.Link;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.Stream;

/**
 * How a site stands to others, for a person.
 *
 * @param name what the person calls it
 * @param other the name of the site that it follows or that has taken over from it; empty: there is none
 * @param status as the member knows it that knows most
 * @param stalenessMillis what that member proves; empty: nothing
 * @param standbys of a site that leads: those that answer
 * @param silent the names of those that don't
 * @param refusals a sentence for each that answers, but refuses the caller
 */
public record SiteView(
        String name,
        String other,
        SiteStatus status,
        OptionalLong stalenessMillis,
        List<SiteView> standbys,
        List<String> silent,
        List<String> refusals) {
    /** Why somebody should look at it; empty: all is well. */
    public String problem() {
        return switch (status.role()) {
            case LEADS -> status.problem().orElseGet(this::problemOfStandbys);
            case FOLLOWS -> link();
            case SUPERSEDED ->
                status.problem()
                        .orElse(other + " has taken over: what it never received is listed by \"kv site lost\"");
        };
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

    /** What somebody should know before a promotion. */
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
                        + " is promoted, since it does not let it register (" + why + ")")
                .orElse("");
    }
}
