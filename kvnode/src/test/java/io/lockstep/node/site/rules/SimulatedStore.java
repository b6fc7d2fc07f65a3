package io.lockstep.node.site.rules;

import com.google.protobuf.TextFormat;
import io.lockstep.node.error.KvException;
import io.lockstep.node.state.apply.FeatureLevel;
import io.lockstep.node.state.apply.SiteRestoreRules;
import io.lockstep.node.state.apply.SiteRoleTransitions;
import io.lockstep.proto.log.SetSite;
import io.lockstep.proto.site.Site;
import io.lockstep.proto.site.SiteFitness;
import io.lockstep.proto.site.SiteRecord;
import io.lockstep.proto.site.SiteRecord.Role;
import io.lockstep.proto.timeline.TimelineLists;
import org.jspecify.annotations.Nullable;

/** One cluster of the simulation. Its record changes by the real rules; its content is a chain of changes. */
final class SimulatedStore {
    /** One acknowledged write, on top of the content that its site had. */
    static final class Change {
        final @Nullable Change parent;
        final long revision;
        /** Whether the change is in a list that an operator has saved. */
        boolean saved;

        Change(@Nullable Change parent, long revision) {
            this.parent = parent;
            this.revision = revision;
        }

        /** Returns the newest change of the chain up to a revision. */
        static @Nullable Change at(@Nullable Change newest, long revision) {
            Change change = newest;
            while (change != null && change.revision > revision) {
                change = change.parent;
            }
            return change;
        }

        boolean isIn(@Nullable Change chain) {
            return at(chain, revision) == this;
        }
    }

    /** The time from when a site begins to lead until it stops. */
    static final class Reign {
        /** For a promotion: the reign whose changes the site had followed. */
        @Nullable
        Reign replaced;

        boolean byPromotion;

        /** Whether it ended because the site gave way to the very reign that it had replaced. */
        boolean gaveWay;
    }

    final String address;
    final long clusterId;
    final SiteLeaseFence fence;
    final long leaseMillis;
    SiteRecord record = SiteRecord.getDefaultInstance();
    long revision = TimelineLists.EMPTY;
    long compacted;

    @Nullable
    Change content;

    /** The content that an unfinished copy has taken keys from. */
    @Nullable
    Change halfCopied;

    Reign reign = new Reign();

    /** The reign from which this store last took changes. */
    @Nullable
    Reign followed;

    long bootstrapRevision;
    long heardRevision;
    long promotingMillis;
    boolean runs = true;
    /** Whether it has asked the other sites since it started. */
    boolean checked;
    /** Whether it can't store its source's changes, as with a full disk. */
    boolean stalled;

    SimulatedStore(String address, long clusterId, long leaseMillis) {
        this.address = address;
        this.clusterId = clusterId;
        this.leaseMillis = leaseMillis;
        this.fence = new SiteLeaseFence(leaseMillis);
    }

    SiteState state() {
        return new SiteState(
                Site.newBuilder().setClusterId(clusterId).addEndpoints(address).build(),
                revision,
                record,
                SiteFitness.newBuilder()
                        .setLeaseMillis(leaseMillis)
                        .setFeatureLevel(FeatureLevel.FLOOR)
                        .build(),
                false);
    }

    SiteRoleTransitions transitions() {
        return new SiteRoleTransitions(record, clusterId, revision);
    }

    SiteRestoreRules asRestored() {
        return new SiteRestoreRules(record, clusterId, revision);
    }

    boolean leads() {
        return record.getRole() == Role.LEADS;
    }

    /** @throws KvException if the rules reject the change */
    void apply(SetSite change, long nowMillis) {
        if (change.equals(SiteState.NO_CHANGE)) {
            return;
        }
        SiteRecord before = record;
        record = transitions().after(change);
        if (record.getPromoting() && !before.getPromoting()) {
            promotingMillis = nowMillis;
        }
        if (!record.getSource().getEndpointsList().equals(before.getSource().getEndpointsList())) {
            heardRevision = 0;
            followed = before.getRole() == Role.LEADS ? null : followed;
        }
        if (change.hasLead()) {
            lead(change.getLead().getSkippedRevisions(), before);
        }
    }

    private void lead(long skipped, SiteRecord before) {
        reign = new Reign();
        if (skipped > 0) {
            reign.byPromotion = true;
            reign.replaced = before.getRole() == Role.FOLLOWS ? followed : null;
            revision += skipped;
            compacted = revision;
        }
        followed = null;
    }

    /** Begins another term, as every start does. */
    void elect() {
        record = record.toBuilder().clearMarkedTerm().build();
    }

    void undoCopy() {
        record = record.toBuilder().clearCopiedRevision().build();
        halfCopied = null;
    }

    /** Returns a copy, as a backup holds it. */
    SimulatedStore backup() {
        SimulatedStore copy = new SimulatedStore(address, clusterId, leaseMillis);
        copy.record = record.toBuilder().clearCopiedRevision().build();
        copy.revision = revision;
        copy.compacted = compacted;
        copy.content = content;
        return copy;
    }

    @Override
    public String toString() {
        return address + (runs ? " " : " (down) ") + "id " + clusterId + " at " + revision + ": "
                + TextFormat.printer()
                        .emittingSingleLine(true)
                        .printToString(record)
                        .replaceAll("(id: \\d{3})\\d+| started_millis: \\d+", "$1");
    }
}
