package io.lockstep.client.internal.once;

import com.google.protobuf.ByteString;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.client.Compare;
import io.lockstep.client.Op;
import io.lockstep.client.PutOptions;

/**
 * A key that only this client writes, and that each {@link OnceTxn} changes. One transaction uses it at a time, and hands it
 * on through its {@link MarkLease}.
 */
public final class Mark {
    private final ByteString key;
    private final MarkLease lease;
    private KeyValue seen = KeyValue.getDefaultInstance();

    Mark(ByteString key, MarkLease lease) {
        this.key = key;
        this.lease = lease;
    }

    MarkLease lease() {
        return lease;
    }

    /** As the last transaction has left it; with a mod revision of 0: there was none. */
    KeyValue seen() {
        return seen;
    }

    /** A condition of each transaction that uses the mark. */
    public Compare isUnchanged() {
        return Compare.modRevision(key).equalTo(seen.getModRevision());
    }

    /** A step of each transaction that uses the mark. The note tells what it has done. */
    public Op change(ByteString note) {
        return Op.put(key, note, PutOptions.DEFAULT.lease(lease.id()));
    }

    Op read() {
        return Op.get(key);
    }

    void saw(KeyValue stored) {
        seen = stored;
    }
}
