package io.lockstep.node;

import io.lockstep.node.state.apply.SiteRecords;
import io.lockstep.node.state.mvcc.ReadView;
import io.lockstep.proto.log.Command;
import io.lockstep.proto.log.Command.CommandCase;
import io.lockstep.proto.share.Page;
import io.lockstep.proto.share.Peer;
import io.lockstep.proto.share.Row;
import io.lockstep.proto.share.Share;
import io.lockstep.proto.site.SiteRecord;
import io.lockstep.proto.timeline.TermIdLists;
import java.util.Set;

/**
 * Makes a generated command for another site's data fit the state. Such a command is rejected at once unless several of
 * its fields match the state exactly, which chance almost never achieves. Its other fields stay odd.
 */
final class CommandFitter {
    static final Set<CommandCase> KINDS = Set.of(
            CommandCase.SET_SITE,
            CommandCase.FOLLOW,
            CommandCase.PLACE,
            CommandCase.INHERIT,
            CommandCase.COPY_USERS,
            CommandCase.MERGE_PAGE,
            CommandCase.TEND_SHARE);

    private final ReadView view;
    private final SiteRecord site;
    private final long timeline;

    CommandFitter(ReadView view) {
        this.view = view;
        this.site = view.site();
        this.timeline = SiteRecords.followedTimeline(site);
    }

    void fit(Command.Builder command) {
        long next = view.revision() + 1;
        switch (command.getCommandCase()) {
            case SET_SITE ->
                command.getSetSiteBuilder().setKnownEpoch(site.getEpoch()).clearFeatureLevel();
            case FOLLOW ->
                command.getFollowBuilder()
                        .setEpoch(site.getEpoch())
                        .setTimeline(timeline)
                        .setMark(termIdAt(next))
                        .setPreviousRevision(next - 1)
                        .getEventsBuilderList()
                        .forEach(event -> event.getKvBuilder().setModRevision(next));
            case PLACE ->
                command.getPlaceBuilder()
                        .setEpoch(site.getEpoch())
                        .setTimeline(timeline)
                        .setMark(termIdAt(command.getPlace().getCopiedRevision()))
                        .setPreviousPieces(site.getCopiedPieces());
            case INHERIT ->
                command.getInheritBuilder()
                        .setEpoch(site.getEpoch())
                        .getRowsBuilder()
                        .setTimeline(timeline)
                        .setMark(termIdAt(
                                command.getInherit().getRows().getHeader().getRevision()));
            case COPY_USERS -> command.getCopyUsersBuilder().setEpoch(site.getEpoch());
            case MERGE_PAGE ->
                view.shares().stream()
                        .filter(share -> share.getPeersCount() > 0)
                        .findAny()
                        .ifPresent(share -> fit(command.getMergePageBuilder(), share));
            case TEND_SHARE -> view.shares().forEach(share -> command.setTendShare(share.getPrefix()));
            default ->
                throw new IllegalArgumentException(command.getCommandCase().name());
        }
    }

    private long termIdAt(long revision) {
        return TermIdLists.at(SiteRecords.followedTermIds(site), revision);
    }

    private static void fit(Page.Builder page, Share share) {
        Peer peer = share.getPeers(0);
        long origin = peer.getOrigin() == 0 ? 7 : peer.getOrigin();
        long number = peer.getPosition() + 1;
        page.setPrefix(share.getPrefix())
                .setSite(peer.getSite())
                .setOrigin(origin)
                .setAfter(peer.getPosition())
                .setUpTo(number)
                .clearAskedBy()
                .clearKnownOrigin()
                .clearSequences();
        for (Row.Builder row : page.getRowsBuilderList()) {
            row.setKey(share.getPrefix().concat(row.getKey()));
            row.clearSeen().addSeenBuilder().setOrigin(origin).setNumber(number);
            row.getVersionsBuilderList()
                    .forEach(version ->
                            version.setOrigin(origin).setNumber(number).setSite(peer.getSite()));
        }
    }
}
