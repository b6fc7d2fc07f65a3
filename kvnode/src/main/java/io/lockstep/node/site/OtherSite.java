package io.lockstep.node.site;

import io.grpc.Status;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.proto.site.Site;
import io.lockstep.proto.site.SiteRecord;
import io.lockstep.proto.site.SiteRecord.Role;
import io.lockstep.proto.site.SiteStatusResponse;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * The state of another site, as reported by one of its members. That member may lag behind.
 *
 * @param revision the member's newest revision
 * @param record the site's record; a plain etcd gets the default record, so it leads and knows no other site
 * @param etcd whether the site is a plain etcd
 */
record OtherSite(long clusterId, long revision, SiteRecord record, boolean etcd) {
    /** @return fails with {@link io.grpc.StatusRuntimeException} */
    static CompletableFuture<OtherSite> ask(SourceClient client, Duration timeout) {
        return client.status(timeout).thenApply(OtherSite::of).exceptionallyCompose(failure -> {
            if (SourceClient.codeOf(failure) != Status.Code.UNIMPLEMENTED) {
                return CompletableFuture.failedFuture(KvException.causeOf(failure));
            }
            return client.newest(timeout)
                    .thenApply(newest -> new OtherSite(
                            newest.clusterId(), newest.revision(), SiteRecord.getDefaultInstance(), true));
        });
    }

    static OtherSite of(SiteStatusResponse status) {
        return new OtherSite(
                status.getHeader().getClusterId(), status.getHeader().getRevision(), status.getRecord(), false);
    }

    boolean leads() {
        return record.getRole() == Role.LEADS;
    }

    /** Whether the other site follows the cluster with this id. A source id of 0 (unknown) matches any cluster. */
    boolean follows(long otherClusterId) {
        long source = record.getSource().getClusterId();
        return record.getRole() == Role.FOLLOWS && (source == otherClusterId || source == 0);
    }

    /** Whether the other site has yielded to the cluster with this id, in an epoch after {@code knownEpoch}. */
    boolean hasYieldedTo(long otherClusterId, long knownEpoch) {
        return record.getRole() == Role.FOLLOWS
                && record.getSource().getClusterId() == otherClusterId
                && record.getEpoch() > knownEpoch;
    }

    /**
     * Whether the other site's record proves that the cluster with this id and epoch has been replaced. A standby's
     * higher epoch alone proves nothing: it may have been made the standby of an unrelated store.
     */
    boolean supersedes(long otherClusterId, long otherEpoch) {
        return record.getEpoch() > otherEpoch
                && (leads() || record.getFormerSource().getClusterId() == otherClusterId);
    }

    /** Returns a phrase for messages that says which site the other site follows or was superseded by. */
    String whoLeadsIt() {
        return (record.getRole() == Role.FOLLOWS ? "it follows " : "it was superseded by ") + name(record.getSource());
    }

    /** Names a site by its endpoints, for use in messages. */
    static String name(Site site) {
        return name(site.getEndpointsList());
    }

    static String name(List<String> endpoints) {
        return String.join(",", endpoints);
    }

    /** Explains to an operator why a call to another site failed. */
    static String reason(Throwable failure) {
        return CallFailure.reason(failure);
    }

    /** Returns the error for a request that the current state of the sites does not allow. */
    static KvException.Rejected refusal(String why) {
        return new KvException.Rejected(KvError.SITE_REFUSED, why);
    }

    static <T> CompletableFuture<T> refused(String why) {
        return CompletableFuture.failedFuture(refusal(why));
    }
}
