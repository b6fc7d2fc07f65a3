package io.lockstep.cli.output;

import io.lockstep.client.Endpoint;
import io.lockstep.client.Site;
import io.lockstep.client.SiteStatus;
import io.lockstep.client.SiteStatus.Link;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** Prints the status of sites, as one line for each site or as JSON. */
public record SitePrinter(Format format) {
    public void status(OutputBuffer out, SiteView site) {
        switch (format) {
            case simple -> lines(out, site);
            case json -> out.line(json(site).toString());
            case fields, table, protobuf -> throw new UnsupportedOutputFormat();
        }
    }

    private static void lines(OutputBuffer out, SiteView site) {
        out.line(line(site));
        site.standbys().forEach(standby -> out.line(line(standby)));
        site.shares().forEach(share -> SharedPrefixPrinter.lines(share).forEach(out::line));
        Stream.concat(Stream.of(site), site.standbys().stream())
                .flatMap(each -> each.warnings().stream())
                .forEach(text -> out.line("warning: " + text));
        site.problems().forEach(text -> out.line("problem: " + text));
    }

    /** Returns a line such as "b follows a: revision 88,112, 0 behind, at most 41 ms stale". */
    public static String line(SiteView site) {
        SiteStatus status = site.status();
        String revision = "revision " + number(status.revision());
        return switch (status.role()) {
            case LEADS ->
                site.name()
                        + (status.detached() ? " is detached, and leads: " : " leads: ")
                        + revision
                        + (status.standbys().isEmpty()
                                        && !site.hasStandbys()
                                        && site.shares().isEmpty()
                                ? "; no site follows it"
                                : "");
            case FOLLOWS -> site.name() + " follows " + site.other() + ": " + revision + distance(site);
            case SUPERSEDED ->
                site.name() + " accepts no writes, since " + site.other() + " has taken over: " + revision;
        };
    }

    private static String distance(SiteView site) {
        SiteStatus status = site.status();
        if (status.copiedRevision() > 0) {
            return " while revision " + number(status.copiedRevision()) + " is copied";
        }
        Optional<Link> link = status.link().filter(known -> isComparable(status, known));
        String behind = link.isEmpty() ? "" : ", " + number(status.behind()) + " behind";
        if (link.isPresent() && !link.get().connected()) {
            return behind + link.get().heardAgo().map(SitePrinter::heard).orElse("");
        }
        return behind
                + (site.stalenessMillis().isPresent()
                        ? ", at most " + number(site.stalenessMillis().getAsLong()) + " ms stale"
                        : "");
    }

    /** A standby that refuses its source's changes may have the same revision as the source, but other keys. */
    private static boolean isComparable(SiteStatus status, Link link) {
        return link.newestRevision() > 0 && (link.problem().isEmpty() || status.behind() > 0);
    }

    private static String heard(Duration ago) {
        return " when last heard, " + ago(ago);
    }

    /** Returns a text such as "2.1 s ago". */
    public static String ago(Duration duration) {
        return String.format(Locale.ROOT, "%,.1f s ago", duration.toMillis() / 1000.0);
    }

    public static String number(long value) {
        return String.format(Locale.ROOT, "%,d", value);
    }

    private static JsonObjectBuilder json(SiteView site) {
        SiteStatus status = site.status();
        JsonObjectBuilder json = new JsonObjectBuilder()
                .text("site", site.name())
                .text("role", status.role().name())
                .number("epoch", status.epoch())
                .unsigned("cluster_id", status.clusterId())
                .unsigned("timeline", status.timeline())
                .raw("revision", status.revision())
                .number("shared_revision", status.sharedRevision())
                .number("copied_revision", status.copiedRevision());
        status.source().ifPresent(source -> json.raw("source", site(site.other(), source)));
        status.link()
                .filter(link -> isComparable(status, link) && (link.connected() || status.behind() > 0))
                .ifPresent(link -> json.raw("behind", status.behind()));
        status.link()
                .ifPresent(link -> json.raw("connected", link.connected())
                        .flag("etcd", link.etcd())
                        .number("source_revision", link.newestRevision())
                        .number("copies", link.fullCopies())
                        .number("received_bytes", link.receivedBytes()));
        site.stalenessMillis().ifPresent(millis -> json.raw("staleness_millis", millis));
        return json.array("standbys", site.standbys(), SitePrinter::json)
                .array("shares", site.shares(), SharedPrefixPrinter::json)
                .texts("silent", site.silent())
                .text("warning", String.join("; ", site.warnings()))
                .text("problem", site.problem());
    }

    static JsonObjectBuilder site(String name, Site site) {
        return new JsonObjectBuilder()
                .text("site", name)
                .unsigned("cluster_id", site.clusterId())
                .texts(
                        "endpoints",
                        site.endpoints().stream().map(Endpoint::toString).toList());
    }
}
