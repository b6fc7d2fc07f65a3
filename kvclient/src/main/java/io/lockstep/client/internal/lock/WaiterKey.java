package io.lockstep.client.internal.lock;

import com.google.protobuf.ByteString;
import io.lockstep.client.Compare;
import org.jspecify.annotations.Nullable;

/**
 * The key with which a participant queues, under its lease.
 *
 * @param value the value that the other participants see
 * @param tombstone a key that is written with the deletion if a delayed request could still recreate the key, and makes
 *     that request fail. If null, a recreated key is deleted again later
 * @param owner the thread or the call that the key of a lock or an election belongs to; null if no other queue entry
 *     shares this key
 */
public record WaiterKey(
        ByteString key,
        ByteString value,
        @Nullable ByteString tombstone,
        @Nullable Object owner) {
    /**
     * Returns the key that etcd's client libraries would use. The queue entries of one owner share it; see
     * {@link LeaseWaiterRegistry}.
     */
    static WaiterKey owned(WaiterKeyLayout layout, KeptAliveLease lease, ByteString value, Object owner) {
        return new WaiterKey(layout.below(WaiterKeyLayout.id(lease.id())), value, null, owner);
    }

    /** Returns a unique queue key, so that several threads can queue separately under one lease. */
    static WaiterKey unique(WaiterKeyLayout layout, WaiterKeyLayout.Kind kind, KeptAliveLease lease, ByteString value) {
        String id = WaiterKeyLayout.id(lease.id()) + "-" + lease.waiters().nextNumber();
        return new WaiterKey(layout.below(kind.segment() + "/" + id), value, layout.below("gone/" + id), null);
    }

    WaiterKey withKey(ByteString other) {
        return new WaiterKey(other, value, tombstone, owner);
    }

    /** Returns the conditions under which the key may be created. */
    Compare[] isFree() {
        Compare isMissing = Compare.missing(key);
        return tombstone == null ? new Compare[] {isMissing} : new Compare[] {isMissing, Compare.missing(tombstone)};
    }
}
