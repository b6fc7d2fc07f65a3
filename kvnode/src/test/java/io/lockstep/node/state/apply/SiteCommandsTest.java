package io.lockstep.node.state.apply;

import static io.lockstep.fixtures.Requests.bytes;
import static io.lockstep.node.state.apply.StateHarness.put;
import static org.assertj.core.api.Assertions.assertThat;

import io.lockstep.api.AlarmRequest;
import io.lockstep.api.AlarmType;
import io.lockstep.api.LeaseGrantRequest;
import io.lockstep.api.LeaseRevokeRequest;
import io.lockstep.api.mvcc.Event;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.node.error.KvError;
import io.lockstep.proto.log.Command;
import io.lockstep.proto.log.Follow;
import io.lockstep.proto.log.FollowSource;
import io.lockstep.proto.log.Lead;
import io.lockstep.proto.log.Place;
import io.lockstep.proto.log.PlacedChanges;
import io.lockstep.proto.log.SetSite;
import io.lockstep.proto.site.Site;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the transcripts of sites do not show: who hears of a change, and bounds. */
class SiteCommandsTest {
    private static final long LEASE = 9;
    /** The changes of one command may take so many bytes. */
    private static final int MAX_CHANGES = 20_000;

    @TempDir
    Path temp;

    private StateHarness site;

    private void open() {
        StateLimits limits = StateHarness.smallLimits();
        site = new StateHarness(
                temp.resolve("state"),
                new StateLimits(
                        new StateLimits.Batch(1 << 20, 1000, MAX_CHANGES),
                        limits.flush(),
                        limits.memory(),
                        limits.maintenance()));
    }

    @AfterEach
    void close() {
        site.close();
    }

    private static Command.Builder followSource() {
        return Command.newBuilder()
                .setSetSite(SetSite.newBuilder()
                        .setFollow(FollowSource.newBuilder()
                                .setSource(Site.newBuilder().addEndpoints("a:2379"))));
    }

    private static Command.Builder lead(long skipped) {
        return Command.newBuilder()
                .setSetSite(SetSite.newBuilder()
                        .setLead(Lead.newBuilder().setEpoch(1).setSkippedRevisions(skipped)));
    }

    /** Each event creates a key of that name, with the lease. */
    private static Command.Builder follow(long revision, int valueBytes, String... keys) {
        Follow.Builder follow = Follow.newBuilder().setPreviousRevision(revision - 1);
        for (String key : keys) {
            follow.addEvents(Event.newBuilder()
                    .setKv(KeyValue.newBuilder()
                            .setKey(bytes(key))
                            .setValue(bytes("v".repeat(valueBytes)))
                            .setCreateRevision(revision)
                            .setModRevision(revision)
                            .setVersion(1)
                            .setLease(LEASE)));
        }
        return Command.newBuilder().setFollow(follow);
    }

    /** Watchers get changes in memory as long as there is no gap. So the gap must come alone. */
    @Test
    void skippedRevisions_betweenOtherChanges_arePublishedAlone() {
        open();
        site.applyEntry(1, site.entry(List.of(followSource(), follow(2, 1, "a"), lead(1000), put("b", "1"))));
        site.state.endOfBatch();

        assertThat(site.changes)
                .extracting(changes -> changes.after() + " to " + changes.to() + ": "
                        + (changes.areOnDisk() ? "on disk" : changes.changes().size()))
                .containsExactly("1 to 1: 0", "1 to 2: 1", "2 to 1002: on disk", "1002 to 1003: 1");
    }

    @Test
    void completeCopy_betweenOtherChanges_isPublishedAlone() {
        open();
        Command.Builder complete = Command.newBuilder()
                .setPlace(Place.newBuilder().setCopiedRevision(50).setComplete(PlacedChanges.getDefaultInstance()));
        site.applyEntry(1, site.entry(List.of(followSource(), follow(2, 1, "a"), complete, follow(51, 1, "b"))));
        site.state.endOfBatch();

        assertThat(site.changes)
                .extracting(changes -> changes.after() + " to " + changes.to() + ": "
                        + (changes.areOnDisk() ? "on disk" : changes.changes().size()))
                .containsExactly("1 to 1: 0", "1 to 2: 1", "2 to 50: on disk", "50 to 51: 1");
    }

    /** Nobody knows how old the leases of the former source are. */
    @Test
    void lead_startsAllLeasesAgain() {
        open();
        site.run(Command.newBuilder()
                .setLeaseGrant(LeaseGrantRequest.newBuilder().setID(5).setTTL(10)));
        site.run(followSource());
        site.run(follow(2, 1, "a"));
        site.leaseEvents.clear();

        site.run(lead(0));

        assertThat(site.leaseEvents).containsExactly("all: [5, 9]", "begins: 5", "begins: 9");
    }

    /** The source has accepted it, so a refusal would end the link for good. */
    @Test
    void follow_ofMoreThanACommandOrLeaseMayHoldHere_isAccepted_andTheLeaseCanEnd() {
        open();
        site.run(followSource());

        assertThat(site.run(follow(2, MAX_CHANGES, "a", "b")).rejection()).isNull();

        site.run(lead(0));
        assertThat(site.run(put("c", "v".repeat(MAX_CHANGES))).rejection()).isEqualTo(KvError.COMMAND_CHANGES_TOO_MUCH);
        assertThat(site.run(Command.newBuilder()
                                .setLeaseRevoke(LeaseRevokeRequest.newBuilder().setID(LEASE)))
                        .rejection())
                .isNull();
        assertThat(new Transcript(site).run("get \\0 \\0")).isEqualTo("rev 3, count 0");
    }

    @Test
    void follow_withoutSpace_mayOnlyDelete() {
        open();
        site.run(followSource());
        site.run(follow(2, 1, "a"));
        site.run(Command.newBuilder()
                .setAlarm(AlarmRequest.newBuilder()
                        .setAction(AlarmRequest.AlarmAction.ACTIVATE)
                        .setAlarm(AlarmType.NOSPACE)));
        Event deleted = Event.newBuilder()
                .setType(Event.EventType.DELETE)
                .setKv(KeyValue.newBuilder().setKey(bytes("a")).setModRevision(3))
                .build();

        assertThat(site.run(follow(3, 1, "b")).rejection()).isEqualTo(KvError.NO_SPACE);
        assertThat(site.run(Command.newBuilder()
                                .setFollow(Follow.newBuilder()
                                        .setPreviousRevision(2)
                                        .addEvents(deleted)))
                        .rejection())
                .isNull();
    }
}
