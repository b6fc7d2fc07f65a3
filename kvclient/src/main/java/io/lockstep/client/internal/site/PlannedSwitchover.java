package io.lockstep.client.internal.site;

import io.grpc.Status;
import io.lockstep.api.ClusterGrpc;
import io.lockstep.api.Member;
import io.lockstep.api.MemberListRequest;
import io.lockstep.api.MemberListResponse;
import io.lockstep.client.ClientException;
import io.lockstep.client.Endpoint;
import io.lockstep.client.Site;
import io.lockstep.client.SiteStatus;
import io.lockstep.client.SiteStatus.Link;
import io.lockstep.client.SiteStatus.Role;
import io.lockstep.client.Sites.Switched;
import io.lockstep.client.UnknownOutcome;
import io.lockstep.client.internal.call.AttemptFailure;
import io.lockstep.client.internal.call.DurationClamp;
import io.lockstep.client.internal.call.EndpointBalancer;
import io.lockstep.client.internal.call.Futures;
import io.lockstep.proto.host.TlsPolicy;
import io.lockstep.proto.site.LeadSiteRequest;
import io.lockstep.proto.site.SitesGrpc;
import io.lockstep.proto.site.YieldSiteRequest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A planned switch between two sites. It reads the status of both, asks the leading site to yield once the standby has
 * nearly caught up, and then asks the standby to lead. Each step is idempotent, so after a transient failure it starts
 * again with the status. Runs on the event loop, one step at a time.
 */
public final class PlannedSwitchover {
    /**
     * The most revisions that the standby may lag when the leading site yields. It applies this many in about a second,
     * during which writers must wait.
     */
    public static final long MAX_BEHIND = 10_000;

    /**
     * If the other site does not answer for this long, it may be lost, and the switch is refused. This is longer than
     * an election takes.
     */
    private static final long MAX_SILENCE_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final Set<Status.Code> TRANSIENT =
            Set.of(Status.Code.UNAVAILABLE, Status.Code.DEADLINE_EXCEEDED, Status.Code.CANCELLED, Status.Code.UNKNOWN);

    private final SiteRoleCalls from;
    private final SiteRoleCalls to;
    private final long endNanos;
    private final CompletableFuture<Switched> done = new CompletableFuture<>();

    /** When the other site was asked to yield; null if it was not asked, or had yielded before this call. */
    private @Nullable Long askedNanos;

    private boolean mayHaveYielded;

    /** Since when this client or this site has been unable to reach the other site; null if both reach it. */
    private @Nullable Long silentNanos;

    public PlannedSwitchover(SiteRoleCalls from, SiteRoleCalls to, Duration timeout) {
        this.from = from;
        this.to = to;
        this.endNanos = System.nanoTime() + DurationClamp.nanos(timeout);
    }

    public CompletableFuture<Switched> start() {
        pollBothSites();
        return done;
    }

    private void pollBothSites() {
        if (done.isDone()) {
            return;
        }
        long polledNanos = System.nanoTime();
        CompletableFuture<SiteStatus> there = from.status();
        to.current().thenApply(to.form()).whenComplete((here, failure) -> {
            if (here == null) {
                again(failure);
                return;
            }
            if (here.role() == Role.SUPERSEDED) {
                refuse("this site is not a standby: " + here.problem().orElse("another site has taken over from it"));
                return;
            }
            there.whenComplete((other, unheard) -> {
                if (other != null) {
                    decide(here, other, polledNanos);
                } else if (mayHaveYielded || isEtcd(unheard)) {
                    finish(here); // an etcd can't yield: its writers were stopped
                } else if (isTransient(unheard)) {
                    onSilence(
                            polledNanos,
                            "the other site does not answer, so it can't hand over; if it is lost, promote this one");
                } else {
                    again(unheard);
                }
            });
        });
    }

    private void decide(SiteStatus here, SiteStatus there, long polledNanos) {
        silentNanos = isCutOff(here) ? silentNanos : null;
        if (here.clusterId() == there.clusterId()) {
            refuse("both clients connect to the same site: a switch needs a client of each site");
        } else if (isOf(there, here)) {
            mayHaveYielded = true;
            finish(here);
        } else if (there.role() != Role.LEADS) {
            refuse("the other site does not lead: it follows "
                    + there.source().map(Site::toString).orElse("another one"));
        } else if (!isOf(here, there)) {
            refuse("this site does not follow the other one, so it can't take over from it");
        } else if (here.copiedRevision() > 0) {
            again(notYet("this site is still copying the other one"));
        } else if (isCutOff(here)) {
            onSilence(
                    polledNanos,
                    (here.link().filter(Link::connected).isPresent()
                                    ? "this site receives no changes"
                                    : "this site does not reach the other one")
                            + ", so it could not take over"
                            + here.link()
                                    .flatMap(Link::problem)
                                    .map(text -> ": " + text)
                                    .orElse(""));
        } else if (there.revision() - here.revision() > MAX_BEHIND) {
            again(notYet("this site is " + (there.revision() - here.revision())
                    + " revisions behind: switch when it has caught up"));
        } else {
            askToYield(here.clusterId());
        }
    }

    private static boolean isCutOff(SiteStatus here) {
        return here.link()
                .filter(link ->
                        (link.copies() && !link.connected()) || link.problem().isPresent())
                .isPresent();
    }

    /** Retries after a pause, unless the other site has been unreachable for too long. */
    private void onSilence(long polledNanos, String why) {
        silentNanos = silentNanos == null ? polledNanos : silentNanos;
        if (System.nanoTime() - silentNanos < MAX_SILENCE_NANOS) {
            again(notYet(why));
        } else {
            refuse(why);
        }
    }

    private static boolean isOf(SiteStatus follower, SiteStatus source) {
        return follower.role() != Role.LEADS
                && follower.source()
                        .filter(site -> site.clusterId() == source.clusterId() || site.clusterId() == 0)
                        .isPresent();
    }

    private void askToYield(long clusterId) {
        to.caller()
                .localRead(ClusterGrpc.getMemberListMethod(), MemberListRequest.getDefaultInstance())
                .thenApply(this::endpoints)
                .thenCompose(endpoints -> {
                    YieldSiteRequest request = YieldSiteRequest.newBuilder()
                            .setTo(from.wire().apply(new Site(clusterId, endpoints)))
                            .build();
                    askedNanos = askedNanos == null ? System.nanoTime() : askedNanos;
                    return from.caller().write(SitesGrpc.getYieldMethod(), request);
                })
                .whenComplete((yielded, failure) -> {
                    if (yielded != null) {
                        mayHaveYielded = true;
                        lead();
                    } else {
                        yieldFailed(failure);
                    }
                });
    }

    private void yieldFailed(Throwable failure) {
        if (Futures.cause(failure) instanceof UnknownOutcome) {
            mayHaveYielded = true;
        } else if (!mayHaveYielded) {
            askedNanos = null;
        }
        again(failure);
    }

    /** Returns the addresses at which the other site will follow this one. */
    private List<Endpoint> endpoints(MemberListResponse members) {
        List<String> advertised = members.getMembersList().stream()
                .map(Member::getClientURLsList)
                .flatMap(List::stream)
                .toList();
        List<String> usable = to.caller().balancer().policy().tls().usable(advertised);
        if (usable.isEmpty() && !advertised.isEmpty()) {
            throw to.caller()
                    .refusal(
                            Status.Code.FAILED_PRECONDITION,
                            "the other site could not follow this one after the switch: "
                                    + TlsPolicy.skipped(advertised)
                                    + "; let the members of this site advertise https:// URLs");
        }
        return usable.stream().map(Endpoint::parse).toList();
    }

    private void finish(SiteStatus here) {
        if (here.role() != Role.LEADS) {
            lead();
        } else if (here.epoch() > 0 && !here.detached()) {
            succeed(here.revision());
        } else {
            refuse("this site leads already, and has never followed another one");
        }
    }

    private void lead() {
        to.lead(LeadSiteRequest.getDefaultInstance()).whenComplete((leads, failure) -> {
            if (leads != null) {
                succeed(leads.getHeader().getRevision());
            } else {
                again(failure);
            }
        });
    }

    private void succeed(long revision) {
        Optional<Duration> withoutWrites =
                Optional.ofNullable(askedNanos).map(asked -> Duration.ofNanos(System.nanoTime() - asked));
        done.complete(new Switched(revision, withoutWrites));
    }

    /** Reads the status of both sites again after a pause, if the failure is transient and there is time left. */
    private void again(Throwable failure) {
        boolean late = endNanos - System.nanoTime() < EndpointBalancer.PAUSE_NANOS;
        if (!isTransient(failure)
                || late
                || to.caller().balancer().schedule(EndpointBalancer.PAUSE_NANOS, this::pollBothSites) == null) {
            done.completeExceptionally(outcome(Futures.cause(failure)));
        }
    }

    private static boolean isTransient(Throwable failure) {
        return Futures.cause(failure) instanceof ClientException known && TRANSIENT.contains(known.code());
    }

    private ClientException notYet(String why) {
        return to.caller().refusal(Status.Code.UNAVAILABLE, why);
    }

    private void refuse(String why) {
        done.completeExceptionally(outcome(to.caller().refusal(Status.Code.FAILED_PRECONDITION, why)));
    }

    /**
     * Returns the failure for the caller. Once the other site may have yielded, every failure is an unknown outcome.
     */
    private Throwable outcome(Throwable failure) {
        if (!mayHaveYielded || !(failure instanceof ClientException known)) {
            return failure;
        }
        String text =
                "the other site may have stopped accepting writes, and this one does not lead yet: it takes over as"
                        + " soon as it has everything; repeat the call to wait for that, or abort the switch ("
                        + known.getMessage() + ")";
        return AttemptFailure.unknown(known.code(), text).toException(known.made());
    }

    private static boolean isEtcd(Throwable failure) {
        return Futures.cause(failure) instanceof ClientException known && known.code() == Status.Code.UNIMPLEMENTED;
    }
}
