package io.lockstep.node.state.apply;

import com.google.protobuf.ByteString;
import io.lockstep.api.mvcc.Event;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.state.lease.LeaseTable;
import io.lockstep.node.state.mvcc.MvccWriter;
import io.lockstep.node.state.mvcc.StandbyCopyWriter;
import io.lockstep.node.state.mvcc.StoredKeyValue;
import io.lockstep.proto.log.Follow;
import io.lockstep.proto.log.Lead;
import io.lockstep.proto.log.PlacedChanges;
import io.lockstep.proto.log.PlacedKeys;
import java.util.Collection;
import java.util.List;

/**
 * Applies changes at a standby site that were made at its source, the site that it follows. The changed keys keep their
 * original revisions and versions, so that a given revision identifies the same state at both sites.
 */
@ApplyThread
final class StandbyChangeApplier {
    private final MvccWriter writer;
    private final StandbyCopyWriter copy;
    private final StandbyLeaseMirror leases;

    StandbyChangeApplier(MvccWriter writer, StandbyLeaseMirror leases) {
        this.writer = writer;
        this.copy = new StandbyCopyWriter(writer);
        this.leases = leases;
    }

    /**
     * Applies one revision of the source. A duplicate, late or out-of-order revision is rejected, so no replication
     * position has to be stored.
     *
     * @throws KvException.Rejected NOT_NEXT_REVISION
     */
    void follow(Follow revision) {
        long next = writer.revisions().current() + 1;
        List<Event> events = RevisionEvents.of(revision);
        if (revision.getPreviousRevision() + 1 != next
                || events.isEmpty()
                || events.stream().anyMatch(event -> event.getKv().getModRevision() != next)) {
            throw new KvException.Rejected(
                    KvError.NOT_NEXT_REVISION,
                    "this site is at revision " + (next - 1) + ", but the changes come after revision "
                            + revision.getPreviousRevision());
        }
        leases.begin(revision.getLeasesList());
        RevisionEvents.lastOfEachKey(events).forEach(this::take);
        leases.endAbandoned();
    }

    private void take(Event event) {
        KeyValue kv = event.getKv();
        StoredKeyValue old = writer.newest(kv.getKey());
        if (event.getType() == Event.EventType.DELETE) {
            writer.remove(kv.getKey(), old);
            leases.detach(kv.getKey(), old);
        } else {
            leases.moved(kv.getKey(), old, kv.getLease(), writer.store(kv, old));
        }
    }

    /**
     * @throws KvException.Rejected SITE_CHANGED: the copied revision is not above this site's, which must never fall
     */
    void requireAhead(long copiedRevision) {
        long current = writer.revisions().current();
        if (copiedRevision <= current) {
            throw SiteRoleTransitions.refused("the source is at revision " + copiedRevision + ", and this site at "
                    + current + " already: begin with an empty cluster");
        }
    }

    /** Stores keys copied from a later revision of the source. Readers do not see them before {@link #complete}. */
    void place(PlacedKeys keys) {
        copy.begin();
        leases.begin(keys.getLeasesList());
        for (KeyValue kv : keys.getPresentList()) {
            StoredKeyValue old = writer.newest(kv.getKey());
            if (copy.place(kv.getKey(), kv, old)) {
                leases.moved(kv.getKey(), old, kv.getLease(), kv.getSerializedSize());
            }
        }
        for (ByteString key : keys.getAbsentList()) {
            StoredKeyValue old = writer.newest(key);
            if (copy.place(key, null, old)) {
                leases.detach(key, old);
            }
        }
    }

    /** Rolls back part of the unfinished copy. Returns whether the whole copy is now rolled back. */
    boolean undo(int mostChanges) {
        leases.begin(List.of());
        boolean gone = copy.rollBack(mostChanges, (key, placed, before) -> {
            LeaseTable.Attachment attachment = KeyCommands.load(before);
            leases.moved(key, placed, attachment.lease(), attachment.storedBytes());
        });
        if (gone) {
            leases.endAllWithoutKeys();
        }
        return gone;
    }

    /**
     * Makes the copy visible to readers, once all its keys are stored.
     *
     * @param changes the events of the copied revision
     * @throws KvException.Rejected SITE_CHANGED: the copy lacks one of these events
     */
    void complete(long copiedRevision, PlacedChanges changes) {
        if (changes.getAsPlaced()) {
            if (copiedRevision != writer.revisions().current() + 1) {
                throw SiteRoleTransitions.refused("the copy holds more than the changes of revision " + copiedRevision);
            }
            copy.completeAsPlaced();
        } else if (changes.getUnknown()) {
            copy.completeWithoutChanges(copiedRevision);
        } else {
            Collection<Event> last = RevisionEvents.lastOfEachKey(RevisionEvents.of(changes));
            last.forEach(event -> requirePlaced(event, copiedRevision));
            copy.complete(copiedRevision, last);
        }
        leases.endAllWithoutKeys();
    }

    private void requirePlaced(Event event, long copiedRevision) {
        KeyValue kv = event.getKv();
        StoredKeyValue placed = writer.newest(kv.getKey());
        boolean there = event.getType() == Event.EventType.DELETE
                ? placed == null
                : placed != null && placed.modRevision() == copiedRevision;
        if (!there || kv.getModRevision() != copiedRevision) {
            throw SiteRoleTransitions.refused("the copy lacks a change of revision " + copiedRevision);
        }
    }

    long revision() {
        return writer.revisions().current();
    }

    /** Prepares this site to lead: skips the requested revisions and takes over the leases. */
    void lead(Lead request) {
        if (request.getSkippedRevisions() > 0) {
            writer.skip(request.getSkippedRevisions());
        }
        leases.takeOver(request.getLeasesList(), request.getAllLeases());
    }
}
