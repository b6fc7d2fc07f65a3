package io.lockstep.node.rpc.kv;

import io.lockstep.api.ReadPath;
import io.lockstep.api.ResponseHeader;
import io.lockstep.api.WatchResponse;
import io.lockstep.node.rpc.node.NodeServices;
import io.lockstep.node.serve.read.StalenessProvider;
import io.lockstep.node.state.apply.CommandResult;
import io.lockstep.node.state.mvcc.ReadView;
import io.lockstep.node.state.mvcc.ReadViewProvider;
import io.lockstep.proto.site.SiteRecord;
import io.lockstep.proto.timeline.TermIdLists;
import io.lockstep.proto.timeline.TimelineLists;
import java.util.concurrent.atomic.AtomicLong;

/** Builds the header of every response. */
public final class ResponseHeaderFactory {
    private final NodeServices services;

    /** The highest term in any header so far; any thread updates it. Clients drop a member whose term decreases. */
    private final AtomicLong highestTerm = new AtomicLong();

    public ResponseHeaderFactory(NodeServices services) {
        this.services = services;
    }

    /** Returns the header for a write, with the revision of that write. */
    ResponseHeader of(CommandResult result) {
        return header(result.revision(), result.term()).build();
    }

    /**
     * Returns the header for a read, with the revision of the view that was read.
     *
     * @param ageMillis how stale that view may be, or {@link StalenessProvider#UNPROVEN}
     */
    ResponseHeader of(ReadView view, ReadPath path, long ageMillis) {
        ResponseHeader.Builder header = header(view.revision(), view.term())
                .setServed(path)
                .setStandby(view.site().getRole() != SiteRecord.Role.LEADS);
        return (ageMillis == StalenessProvider.UNPROVEN ? header : header.setStalenessMillis(ageMillis)).build();
    }

    /**
     * Returns the header for a write that was only accepted. It has no revision yet, so this node's newest one is used.
     */
    ResponseHeader ofAccepted(ReadViewProvider views) {
        try (ReadView view = views.acquire()) {
            return header(view.revision(), view.term()).setRevisionKnown(false).build();
        }
    }

    /** Returns a header with this node's newest revision, for a response that is neither a read nor a write. */
    ResponseHeader now(ReadViewProvider views) {
        try (ReadView view = views.acquire()) {
            return header(view.revision(), view.term()).build();
        }
    }

    /** Returns a header with the given revision, such as that of a watch event. */
    public ResponseHeader at(long revision) {
        return header(revision, 0).build();
    }

    /** Returns the header for a response about members, in which etcd reports no revision. */
    public ResponseHeader withoutRevision() {
        return header(0, 0).build();
    }

    /**
     * Adds this site's newest timeline, term id ({@code mark}) and auth revision to a watch response. They are current for any watch
     * event, because a view is published before its changes reach a watcher.
     */
    void addTimeline(WatchResponse.Builder response) {
        SiteRecord site = services.status().site();
        response.setTimeline(TimelineLists.newestId(site.getTimelinesList()))
                .setMark(TermIdLists.newestId(site.getMarksList()))
                .setAuthRevision(services.status().authRevision());
    }

    private ResponseHeader.Builder header(long revision, long term) {
        long seen = Math.max(term, services.status().term());
        return ResponseHeader.newBuilder()
                .setClusterId(services.clusterId())
                .setMemberId(services.memberId())
                .setRevision(revision)
                .setRaftTerm(highestTerm.accumulateAndGet(seen, Math::max));
    }
}
