package io.lockstep.node.site.share;

import io.grpc.Status;
import io.lockstep.node.base.LogTextEscaper;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.site.share.LinkFailure.Kind;
import io.lockstep.node.site.source.CallFailureMessages;
import io.lockstep.node.site.source.SourceClient;
import io.lockstep.proto.failure.ExceptionMessages;
import io.lockstep.proto.share.Peer;
import java.util.List;
import java.util.stream.Stream;

/** Classifies the failures of a link, and builds the message for this site's operator. */
final class LinkFailureClassifier {
    private static final String CORRECT_ENDPOINTS = "run kv site share again with the right endpoints";
    private static final String SHARE_REFUSED = KvError.SHARE_REFUSED.text() + ": ";

    private LinkFailureClassifier() {}

    static LinkFailure cut(Peer peer) {
        String why = peer.getRestored()
                ? " is off, since this site was restored: unless it is a spare copy, run"
                : " is cut: run";
        return of(Kind.REFUSED, "the link to " + name(peer) + why + " kv site heal " + peer.getSite());
    }

    static LinkFailure ofForeignPage(Peer peer) {
        return of(Kind.REJECTED, name(peer) + " has sent a page of another prefix or site: " + CORRECT_ENDPOINTS);
    }

    /** Without a head, a page could not reveal that the peer's disks were rolled back. */
    static LinkFailure ofPageWithoutHead(Peer peer) {
        return of(
                Kind.REFUSED,
                name(peer) + " sends no term ids. If this lasts, its feature level is too low: upgrade it, or run"
                        + " kv upgrade finish there with the kv of its release");
    }

    static LinkFailure ofExposure(Peer peer, String exposure) {
        return of(Kind.REJECTED, "the link to " + name(peer) + " does not start, because " + exposure);
    }

    static LinkFailure ofPull(Peer peer, Throwable failure) {
        String site = name(peer);
        if (KvException.causeOf(failure) instanceof IllegalArgumentException invalid) {
            return of(
                    Kind.REFUSED, site + " can't be asked, as its " + invalid.getMessage() + ": " + CORRECT_ENDPOINTS);
        }
        Status status = Status.fromThrowable(KvException.causeOf(failure));
        if (isPeersRefusal(failure)) {
            return of(
                    Kind.REFUSED, site + " refuses the link: " + textOf(failure).substring(SHARE_REFUSED.length()));
        }
        if (SourceClient.isSiteRefusal(failure)) {
            return of(Kind.REFUSED, site + " no longer leads: run kv site share with the site that has taken over");
        }
        String reason = CallFailureMessages.reason(failure);
        return switch (status.getCode()) {
            case UNIMPLEMENTED ->
                of(Kind.REFUSED, site + " is an etcd, and can't share a prefix: " + CORRECT_ENDPOINTS);
            case PERMISSION_DENIED ->
                of(
                        Kind.REFUSED,
                        "the user of --site-user or --site-cert may not read the whole prefix at " + site
                                + ": grant that there, with kv role grant-permission");
            case DATA_LOSS -> of(Kind.REFUSED, site + " has the alarm CORRUPT: see kv alarm list there");
            case INVALID_ARGUMENT, UNAUTHENTICATED -> of(Kind.REJECTED, site + " refuses the link: " + reason);
            case FAILED_PRECONDITION -> of(Kind.REFUSED, site + " can't be asked: " + reason);
            default ->
                of(
                        Kind.PASSING,
                        site + " does not answer at " + String.join(",", peer.getEndpointsList()) + ": " + reason);
        };
    }

    static boolean isPeersRefusal(Throwable failure) {
        return textOf(failure).startsWith(SHARE_REFUSED);
    }

    /** Returns the endpoints to which a site that does not lead has referred the caller; empty for other failures. */
    static List<String> leadingSite(Throwable failure) {
        String text = textOf(failure);
        return Stream.of(KvError.SITE_FOLLOWS, KvError.SITE_SUPERSEDED)
                .filter(error -> text.startsWith(error.text() + ": "))
                .flatMap(error -> Stream.of(error.detailIn(text).split(", ")))
                .toList();
    }

    private static String textOf(Throwable failure) {
        return String.valueOf(Status.fromThrowable(KvException.causeOf(failure)).getDescription());
    }

    static LinkFailure ofMerge(Peer peer, Throwable failure) {
        String blocked = "this site can't merge the changes of " + name(peer) + ": ";
        Throwable cause = KvException.causeOf(failure);
        if (!(cause instanceof KvException known)) {
            return of(Kind.PASSING, blocked + ExceptionMessages.of(cause));
        }
        String text = String.valueOf(known.getMessage());
        return switch (known.error()) {
            case SHARE_REFUSED -> of(Kind.REJECTED, blocked + known.error().detailIn(text));
            case NO_SPACE ->
                of(Kind.REJECTED, blocked + "it has the alarm NOSPACE: free space, then run kv alarm disarm");
            case CORRUPT -> of(Kind.REJECTED, blocked + "it has the alarm CORRUPT: see kv alarm list");
            case TOO_MANY_REQUESTS -> of(Kind.BUSY, blocked + "it is overloaded: send it fewer writes");
            default -> of(Kind.PASSING, blocked + text);
        };
    }

    private static String name(Peer peer) {
        return "site " + peer.getSite();
    }

    /** The text may quote another cluster, so it is made safe to print. */
    private static LinkFailure of(Kind kind, String text) {
        return new LinkFailure(kind, LogTextEscaper.of(text));
    }
}
