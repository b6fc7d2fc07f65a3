package io.lockstep.client.internal.share;

import com.google.protobuf.ByteString;
import com.google.protobuf.TextFormat;
import io.lockstep.client.ShareOptions.ExistingKeys;
import io.lockstep.proto.share.ConflictRule;
import io.lockstep.proto.share.Join;
import io.lockstep.proto.share.Peer;
import io.lockstep.proto.share.Protection;
import io.lockstep.proto.share.ProtectionGap;
import io.lockstep.proto.share.Share;
import io.lockstep.proto.share.ShareStatus;
import io.lockstep.proto.text.ShellQuoting;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Decides which request each site needs so that all of them share a prefix, or refuses. It does no I/O.
 *
 * <p>A site that does not share the prefix yet joins last. So if the setup is interrupted, that site has received no
 * keys, and a repeated setup makes the same decision about the keys that it has.
 */
final class ShareSetupPlanner {
    private static final int MAX_SITES = 8;
    private static final int MAX_PREFIXES = 16;

    /** The request for one site. */
    record Step(SiteSharingStatus site, Join join) {}

    /** The sites can't share the prefix as asked. */
    static final class Refused extends RuntimeException {
        private static final long serialVersionUID = 1L;

        Refused(String why) {
            super(why);
        }
    }

    private record Named(String name, SiteSharingStatus site) {
        Peer asPeer() {
            return Peer.newBuilder().setSite(name).addAllEndpoints(site.urls()).build();
        }
    }

    private final ShareSetupRequest setupRequest;
    private final SiteSharingStatus here;
    private final SiteSharingStatus there;
    private final List<SiteSharingStatus> all;
    private final String prefix;

    /**
     * @param others the further peers of both sites
     */
    ShareSetupPlanner(
            ShareSetupRequest setupRequest,
            SiteSharingStatus here,
            SiteSharingStatus there,
            List<SiteSharingStatus> others) {
        this.setupRequest = setupRequest;
        this.here = here;
        this.there = there;
        this.all = Stream.concat(others.stream(), Stream.of(there, here)).toList();
        this.prefix = setupRequest.prefix().toStringUtf8();
    }

    /** Returns the requests, in the order in which they must be sent. */
    List<Step> steps() {
        if (setupRequest.prefix().isEmpty()) {
            throw new Refused("the prefix is empty: share a prefix such as carts/");
        }
        if (all.size() > MAX_SITES) {
            throw new Refused(all.size() + " sites would share " + prefix + ", but the limit is " + MAX_SITES);
        }
        all.forEach(this::checkPrefixes);
        all.forEach(ShareSetupPlanner::checkNotCut);
        all.forEach(ShareSetupPlanner::checkNoLeases);
        Join settings = settings();
        List<Named> sites = names();
        sites.forEach(site -> sites.forEach(other -> checkProtection(site, other)));
        if (here.peer(nameOf(there)).isEmpty() && there.peer(nameOf(here)).isEmpty()) {
            here.requireLinksOn();
            there.requireLinksOn();
        }
        boolean joined = areJoined(nameOf(here), nameOf(there));
        return sites.stream()
                .sorted(Comparator.comparing(named -> named.site().share().isEmpty()))
                .map(named -> new Step(
                        named.site(),
                        settings.toBuilder()
                                .setSite(named.name())
                                .addAllPeers(sites.stream()
                                        .filter(peer -> !peer.equals(named))
                                        .map(Named::asPeer)
                                        .toList())
                                .addAllKnown(knownOf(named.site()))
                                .setKeys(joined ? Join.Keys.OWN : keysOf(named.site()))
                                .build()))
                .toList();
    }

    /** Returns what the other sites have read of this site's history, so that it can detect a rollback of its disks. */
    private List<Peer> knownOf(SiteSharingStatus site) {
        Share own = site.share().orElse(Share.getDefaultInstance());
        return all.stream()
                .flatMap(other -> other.share().stream())
                .flatMap(share -> Stream.concat(share.getPeersList().stream(), share.getPastPeersList().stream()))
                .flatMap(peer -> Stream.concat(peer.getPastList().stream(), Stream.of(peer)))
                .filter(Peer::hasHead)
                .filter(peer -> peer.getOrigin() == own.getOrigin()
                        || own.getFormerList().stream().anyMatch(former -> former.getOrigin() == peer.getOrigin()))
                .map(peer -> Peer.newBuilder()
                        .setOrigin(peer.getOrigin())
                        .setHead(peer.getHead())
                        .addAllMarks(peer.getMarksList())
                        .build())
                .toList();
    }

    private void checkPrefixes(SiteSharingStatus site) {
        for (ShareStatus status : site.response().getSharesList()) {
            ByteString other = status.getShare().getPrefix();
            if (!other.equals(setupRequest.prefix())
                    && (other.startsWith(setupRequest.prefix())
                            || setupRequest.prefix().startsWith(other))) {
                throw new Refused(prefix + " overlaps " + other.toStringUtf8() + ", which " + site.label()
                        + " shares: choose a prefix that neither contains it nor lies within it");
            }
        }
        if (site.share().isEmpty() && site.response().getSharesCount() >= MAX_PREFIXES) {
            throw new Refused(site.label() + " shares " + MAX_PREFIXES + " prefixes, which is the limit");
        }
    }

    /** Refuses a new link between sites that differ in protection. One that exists may still get new addresses. */
    private static void checkProtection(Named one, Named other) {
        if (one.site().peer(other.name()).isPresent()
                && other.site().peer(one.name()).isPresent()) {
            return;
        }
        if (!one.site().response().hasProtection()) {
            return;
        }
        Protection own = one.site().response().getProtection();
        if (other.site().response().hasProtection()) {
            ProtectionGap.ofPeers(
                            one.site().label(),
                            own,
                            other.site().label(),
                            other.site().response().getProtection())
                    .ifPresent(why -> {
                        throw new Refused(why);
                    });
        } else if (own.getUsers() || own.getCertificates()) {
            throw new Refused(other.site().label() + " does not report whether it is as protected as "
                    + one.site().label() + ": upgrade it to 0.9.0 first");
        }
    }

    private static void checkNotCut(SiteSharingStatus site) {
        site.peers().stream()
                .filter(peer -> peer.getCut() && !peer.getRestored())
                .findFirst()
                .ifPresent(peer -> {
                    throw new Refused(site.label() + " has cut its link to " + peer.getSite()
                            + ": run \"kv site heal\" there first");
                });
    }

    private static void checkNoLeases(SiteSharingStatus site) {
        ByteString key = site.response().getProbedLeasedKey();
        if (!key.isEmpty()) {
            throw new Refused("the key " + TextFormat.escapeBytes(key) + " at " + site.label()
                    + " has a lease, which shared keys can't have: put it again without the lease, or delete it");
        }
    }

    private Join settings() {
        Optional<Long> retention = Optional.of(setupRequest.retentionMillis()).filter(millis -> millis > 0);
        return Join.newBuilder()
                .setRule(agreed(Optional.ofNullable(setupRequest.rule()), Share::getRule, ShareSetupPlanner::ruleText)
                        .orElse(ConflictRule.KEEP))
                .setRetentionMillis(agreed(retention, Share::getRetentionMillis, ShareSetupPlanner::retentionText)
                        .orElse(0L))
                .build();
    }

    /** Returns the value of a setting on which the operator and all sites that share the prefix agree. */
    private <T> Optional<T> agreed(Optional<T> asked, Function<Share, T> setting, Function<T, String> text) {
        Optional<T> agreed = asked;
        String whose = "";
        for (SiteSharingStatus site : all) {
            Optional<T> its = site.share().map(setting);
            if (its.isPresent() && agreed.isPresent() && !its.equals(agreed)) {
                throw new Refused(site.label() + " shares " + prefix + " with " + text.apply(its.get()) + ", not with "
                        + text.apply(agreed.get()) + whose
                        + ": all sites must agree, and \"kv site share\" without --with changes it");
            }
            if (agreed.isEmpty()) {
                agreed = its;
                whose = " like " + site.label();
            }
        }
        return agreed;
    }

    private static String ruleText(ConflictRule rule) {
        return "the rule " + rule.name().toLowerCase(Locale.ROOT);
    }

    private static String retentionText(long millis) {
        return "a retention of "
                + Duration.ofMillis(millis).toString().substring(2).toLowerCase(Locale.ROOT);
    }

    private List<Named> names() {
        List<Named> named = new ArrayList<>();
        for (SiteSharingStatus site : all) {
            String name = nameOf(site);
            for (Named earlier : named) {
                if (earlier.name().equals(name)) {
                    throw new Refused(site.label() + " and " + earlier.site().label() + " would both be named " + name
                            + ": choose another name (--name, --their-name), or remove a site that is gone with \"kv"
                            + " site unshare " + ShellQuoting.of(setupRequest.prefix()) + " --peer "
                            + ShellQuoting.of(name) + "\"");
                }
            }
            named.add(new Named(name, site));
        }
        return named;
    }

    private String nameOf(SiteSharingStatus site) {
        String asked = site.equals(here)
                ? setupRequest.here().name()
                : site.equals(there) ? setupRequest.there().name() : null;
        Optional<String> known = site.share()
                .map(Share::getSite)
                .or(() -> all.stream()
                        .flatMap(other -> other.peers().stream().filter(peer -> site.is(peer, other)))
                        .map(Peer::getSite)
                        .findFirst());
        if (asked != null && known.isPresent() && !known.get().equals(asked)) {
            if (site.equals(here) && mayRename(known.get())) {
                return asked;
            }
            throw new Refused(site.label() + " is named " + known.get() + " for " + prefix + ", not " + asked
                    + ": use that name, or give none");
        }
        return known.or(() -> Optional.ofNullable(asked))
                .or(() -> site.response().getSharesList().stream()
                        .map(status -> status.getShare().getSite())
                        .findFirst())
                .orElseGet(() -> defaultName(site));
    }

    /** A site that rejoins may take another name, if no peer knows its old one any more. */
    private boolean mayRename(String old) {
        return setupRequest.keys() != ExistingKeys.REFUSE
                && here.share().isPresent()
                && there.share().isPresent()
                && all.stream().allMatch(site -> site.peer(old).isEmpty());
    }

    private String defaultName(SiteSharingStatus site) {
        boolean isUnique = all.stream().allMatch(other -> other.equals(site) || other.clusterId() != site.clusterId());
        return "site-" + String.format("%016x", site.clusterId()).substring(0, 6)
                + (isUnique ? "" : "-" + (all.indexOf(site) + 1));
    }

    /**
     * Returns whether the two sites are peers already, so that nothing needs to be merged or copied. A request to merge
     * or to copy is honoured only while a link of this site is down: a repeated copy would drop the writes made since
     * the first.
     */
    private boolean areJoined(String hereName, String thereName) {
        boolean mutual =
                here.peer(thereName).isPresent() && there.peer(hereName).isPresent();
        boolean down = there.problemWith(hereName).isPresent()
                || here.peers().stream()
                        .anyMatch(peer -> here.problemWith(peer.getSite()).isPresent());
        return mutual && (setupRequest.keys() == ExistingKeys.REFUSE || !down);
    }

    private Join.Keys keysOf(SiteSharingStatus site) {
        return switch (setupRequest.keys()) {
            case REFUSE -> {
                if (here.hasData() && there.hasData()) {
                    throw new Refused("both sites have keys below " + prefix + ", or have deleted some: merge them"
                            + " (--merge), which makes every difference a conflict and may bring deleted keys back, or"
                            + " replace this site's keys with those of the other (--copy)");
                }
                yield Join.Keys.OWN;
            }
            // A site that merges starts a new history. Only a new site, or one that its peers refuse, needs that. Its
            // keys from before the sharing rank lowest.
            case MERGE -> site.equals(there.share().isEmpty() ? there : here) ? Join.Keys.MERGE : Join.Keys.OWN;
            case COPY -> {
                checkDirectionOfCopy();
                yield site.equals(here) ? Join.Keys.COPY : Join.Keys.OWN;
            }
        };
    }

    /** Refuses a copy that was most likely meant for the other site, since it would destroy the good keys. */
    private void checkDirectionOfCopy() {
        boolean isOutsider = there.share().isEmpty() || here.peers().stream().noneMatch(peer -> there.is(peer, here));
        if (isOutsider && here.peers().stream().anyMatch(peer -> !there.is(peer, here))) {
            throw new Refused("a copy would replace the keys of this site, which shares " + prefix + " with"
                    + " others: to make the other site a copy, run the command there");
        }
        if (here.response().getHasProbedKeys()
                && !there.hasData()
                && there.share().isEmpty()) {
            throw new Refused("the other site has no keys below " + prefix + ", so a copy would only delete those of"
                    + " this site: without --copy, the other site receives them");
        }
        if (there.isOutdatedFor(nameOf(here)) && here.share().isPresent() && !here.isOutdatedFor(nameOf(there))) {
            throw new Refused("a copy would replace the keys of this site with the older state to which "
                    + nameOf(there) + " has returned: to make that site a copy, run the command there; if you do want"
                    + " the older state, first run \"kv site unshare " + ShellQuoting.of(setupRequest.prefix())
                    + " --force\" here");
        }
    }
}
