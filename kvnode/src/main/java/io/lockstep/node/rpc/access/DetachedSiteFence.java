package io.lockstep.node.rpc.access;

import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.rpc.NodeServices;
import io.lockstep.node.rpc.RpcCall;
import io.lockstep.node.state.mvcc.ReadView;
import io.lockstep.proto.site.SiteRecord;
import io.lockstep.proto.site.Timeline;
import io.lockstep.proto.timeline.DetachHeader;
import io.lockstep.proto.timeline.SiteEndpoints;
import java.util.ArrayList;
import java.util.List;

/** Keeps a detached site, such as that of a drill, from serving the clients of its former source: see {@link DetachHeader}. */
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
        if (!detaches.isEmpty() && !accepted.contains(detaches.get(detaches.size() - 1))) {
            throw new KvException.Rejected(
                    KvError.SITE_REFUSED,
                    DetachHeader.REFUSAL + " " + String.join(",", urls(site)) + " (timeline "
                            + String.join(" ", detaches) + ")");
        }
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
