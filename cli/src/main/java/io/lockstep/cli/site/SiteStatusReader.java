package io.lockstep.cli.site;

import io.lockstep.api.StatusResponse;
import io.lockstep.cli.command.ConnectionOptions;
import io.lockstep.cli.command.Console;
import io.lockstep.cli.command.ErrorExplainer;
import io.lockstep.cli.command.InterruptibleWait;
import io.lockstep.cli.command.LocalSite;
import io.lockstep.cli.command.MemberNamesAndEndpoints;
import io.lockstep.cli.command.OtherSiteOptions;
import io.lockstep.cli.output.SiteView;
import io.lockstep.client.ClientException;
import io.lockstep.client.Endpoint;
import io.lockstep.client.KvClient;
import io.lockstep.client.Site;
import io.lockstep.client.SiteStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Reads a site's status from its best-informed member. At a standby, that is the member that copies the changes. */
public final class SiteStatusReader {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private static final Comparator<SiteStatus> KNOWS_MORE = Comparator.comparingLong(SiteStatus::epoch)
            .thenComparing(site -> site.problem().isPresent())
            .thenComparing(site -> site.link().filter(SiteStatus.Link::copies).isPresent())
            .thenComparingLong(SiteStatus::revision);

    private final Console console;

    public SiteStatusReader(Console console) {
        this.console = console;
    }

    /** Returns the best-informed status, or empty if no member answers or supports sites. */
    public static CompletableFuture<Optional<SiteStatus>> ask(KvClient client, Collection<Endpoint> members) {
        CompletableFuture<Optional<SiteStatus>> best = CompletableFuture.completedFuture(Optional.empty());
        for (Endpoint member : members) {
            CompletableFuture<Optional<SiteStatus>> one =
                    client.sites().status(member).handle((site, failure) -> Optional.ofNullable(site));
            best = best.thenCombine(one, SiteStatusReader::better);
        }
        return best;
    }

    private static Optional<SiteStatus> better(Optional<SiteStatus> one, Optional<SiteStatus> other) {
        return one.isPresent() && (other.isEmpty() || KNOWS_MORE.compare(one.get(), other.get()) >= 0) ? one : other;
    }

    /** @throws ClientException if no member answers */
    public SiteView of(KvClient client) {
        KvClient quick = client.withTimeout(TIMEOUT);
        Set<Endpoint> members = new LinkedHashSet<>(client.endpoints());
        try {
            members.addAll(MemberNamesAndEndpoints.of(quick).values());
        } catch (ClientException | IllegalArgumentException unknown) {
            // If the member list is unavailable, ask only the given endpoints.
        }
        SiteStatus site = InterruptibleWait.await(ask(quick, members))
                .orElseGet(() -> InterruptibleWait.await(client.sites().status()));
        return new SiteView(
                name(client.endpoints()),
                site.source().map(Site::endpoints).map(this::name).orElse(""),
                site,
                staleness(quick, members, site.member()),
                List.of(),
                List.of(),
                List.of(),
                List.of());
    }

    private static OptionalLong staleness(KvClient client, Collection<Endpoint> members, long member) {
        List<CompletableFuture<Optional<StatusResponse>>> asked = members.stream()
                .map(endpoint ->
                        client.maintenance().status(endpoint).handle((status, failure) -> Optional.ofNullable(status)))
                .toList();
        return asked.stream()
                .map(InterruptibleWait::await)
                .flatMap(Optional::stream)
                .map(StatusResponse::getHeader)
                .filter(header -> header.getMemberId() == member && header.hasStalenessMillis())
                .mapToLong(header -> header.getStalenessMillis())
                .findFirst();
    }

    /** Adds the status of each standby to the view of a leading site. */
    SiteView withStandbys(SiteView site, OtherSiteOptions access, ConnectionOptions connection) {
        List<SiteView> standbys = new ArrayList<>();
        List<String> silent = new ArrayList<>();
        List<String> refusals = new ArrayList<>();
        for (Site standby : site.status().standbys()) {
            if (access.usable(standby.endpoints(), connection, console).isEmpty()) {
                refusals.add(name(standby.endpoints()) + " was not asked: "
                        + OtherSiteOptions.skipped(standby.endpoints()) + "; let its members advertise https:// URLs");
                continue;
            }
            try (KvClient client = access.open(standby, connection, console)) {
                standbys.add(of(client.withTimeout(TIMEOUT)));
            } catch (ClientException failed) {
                String name = name(standby.endpoints());
                if (ErrorExplainer.isAuthFailure(failed)) {
                    refusals.add(name + " rejects your credentials (" + failed.reason()
                            + "): name a user of that site with --other-user");
                } else {
                    silent.add(name);
                }
            }
        }
        return new SiteView(
                site.name(),
                site.other(),
                site.status(),
                site.stalenessMillis(),
                List.copyOf(standbys),
                List.copyOf(silent),
                List.copyOf(refusals),
                site.shares());
    }

    /** Returns a site's display name: its local name if {@code kv up} created it, or else its first endpoint. */
    public String name(List<Endpoint> endpoints) {
        return LocalSite.nameOf(endpoints, console)
                .orElse(endpoints.isEmpty() ? "a site" : endpoints.get(0).toString());
    }
}
