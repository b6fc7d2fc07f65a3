package io.lockstep.node.rpc.access;

import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.rpc.RpcCall;
import io.lockstep.node.rpc.node.NodeServices;
import io.lockstep.node.state.mvcc.ReadView;
import io.lockstep.proto.site.SiteRecord;
import io.lockstep.proto.site.Timeline;
import io.lockstep.proto.timeline.DetachHeader;
import io.lockstep.proto.timeline.SiteEndpoints;
import io.lockstep.proto.timeline.TimelineLists;
import java.util.ArrayList;
import java.util.List;

/** Keeps a site that was detached or wiped, as in a drill, from serving the leading site's clients: see {@link DetachHeader}. */
record DetachedSiteFence(NodeServices services) {
    /** @throws KvException.Rejected SITE_REFUSED */
    void check(RpcCall call) {
        String accepted = call.consistency().acceptedDetaches();
        if (accepted.equals(DetachHeader.ANY)) {
            return;
        }
        SiteRecord site = services.status().site();
        List<String> detaches = List.of();
        for (Timeline timeline : site.getTimelinesList()) {
            if (timeline.getCause() == Timeline.Cause.PROMOTION) {
                detaches = List.of(); // an operator has chosen this site, and its clients must find it
            } else if (timeline.getCause() == Timeline.Cause.DETACH) {
                String id = Long.toHexString(timeline.getId());
                detaches = detaches.isEmpty() ? List.of(id) : List.of(detaches.get(detaches.size() - 1), id);
            }
        }
        if (isNew(site)
                && accepted.contains(DetachHeader.SERVED_BY)
                && site.getStandbysList().stream()
                        .noneMatch(standby -> accepted.endsWith(Long.toHexString(standby.getClusterId())))) {
            detaches = List.of(Long.toHexString(services.clusterId()));
        }
        if (!detaches.isEmpty() && !accepted.contains(detaches.get(detaches.size() - 1))) {
            throw new KvException.Rejected(
                    KvError.SITE_REFUSED,
                    DetachHeader.REFUSAL + " " + String.join(",", urls(site)) + " (id " + String.join(" ", detaches)
                            + ")");
        }
    }

    /** Whether the site began empty, and has never followed another one. */
    private static boolean isNew(SiteRecord site) {
        return site.getRole() == SiteRecord.Role.LEADS
                && site.getEpoch() == 0
                && site.getTimelinesCount() <= 1
                && (site.getTimelinesCount() == 0
                        || (site.getTimelines(0).getCause() == Timeline.Cause.START
                                && site.getTimelines(0).getParentRevision() <= TimelineLists.EMPTY));
    }

    /** Returns the client URLs of this site, and of those that have its history. */
    private List<String> urls(SiteRecord site) {
        List<String> urls = new ArrayList<>();
        try (ReadView view = services.views().acquire()) {
            view.members().forEach(member -> urls.addAll(member.getClientUrlsList()));
        }
        site.getStandbysList().forEach(standby -> urls.addAll(standby.getEndpointsList()));
        if (site.getRole() == SiteRecord.Role.FOLLOWS && !site.getCopyFirst()) {
            urls.addAll(SiteEndpoints.current(site.getSource()));
        }
        return urls;
    }
}
