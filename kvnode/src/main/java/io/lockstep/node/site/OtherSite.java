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
 * Another site as one of its members sees it, which may lag behind.
 *
 * @param revision the newest one there
 * @param record how it stands to others; of a plain etcd the one of a site that leads and knows no other
 * @param etcd whether it is a plain etcd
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

    /** Whether it follows the site with this id. Until it has asked that one, it only knows its endpoints. */
    boolean follows(long otherClusterId) {
        long source = record.getSource().getClusterId();
        return record.getRole() == Role.FOLLOWS && (source == otherClusterId || source == 0);
    }

    /** Whether it has stopped writing so that this site takes over, since this one has known the epoch. */
    boolean hasYieldedTo(long otherClusterId, long knownEpoch) {
        return record.getRole() == Role.FOLLOWS
                && record.getSource().getClusterId() == otherClusterId
                && record.getEpoch() > knownEpoch;
    }

    /**
     * Whether it proves that the site with this id and epoch has been replaced. A standby's higher epoch alone proves nothing: it may have
     * been made the standby of an unrelated store.
     */
    boolean supersedes(long otherClusterId, long otherEpoch) {
        return record.getEpoch() > otherEpoch
                && (leads() || record.getFormerSource().getClusterId() == otherClusterId);
    }

    /** For a person: whom it follows, or who has taken over from it. */
    String whoLeadsIt() {
        return (record.getRole() == Role.FOLLOWS ? "it follows " : "it was superseded by ") + name(record.getSource());
    }

    /** For a person. */
    static String name(Site site) {
        return name(site.getEndpointsList());
    }

    static String name(List<String> endpoints) {
        return String.join(",", endpoints);
    }

    /** For a person: why a call to another site failed. */
    static String reason(Throwable failure) {
        return CallFailure.reason(failure);
    }

    /** A request that can't be granted as the sites stand. */
    static KvException.Rejected refusal(String why) {
        return new KvException.Rejected(KvError.SITE_REFUSED, why);
    }

    static <T> CompletableFuture<T> refused(String why) {
        return CompletableFuture.failedFuture(refusal(why));
    }
}
