package io.lockstep.node.state.auth;

import com.google.protobuf.ByteString;
import io.lockstep.api.Compare;
import io.lockstep.api.DeleteRangeRequest;
import io.lockstep.api.PutRequest;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.RequestOp;
import io.lockstep.api.TxnRequest;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.proto.write.AddRequest;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Checks whether a user may execute a request on keys. This is the only class that knows which keys a request touches.
 * A transaction is checked as a whole before any comparison, with both branches and all nested transactions. A failed
 * check throws {@link KvException.Rejected} with USER_EMPTY, AUTH_OLD_REVISION or PERMISSION_DENIED.
 */
public final class RequestAuthorizer {
    private final EffectivePermissions effective;
    private final LeaseKeyLookup leaseKeys;
    /** The leases already checked. A transaction may have thousands of puts under a lease with thousands of keys. */
    private final Set<Long> judgedLeases = new TreeSet<>();

    private RequestAuthorizer(EffectivePermissions effective, LeaseKeyLookup leaseKeys) {
        this.effective = effective;
        this.leaseKeys = leaseKeys;
    }

    /**
     * Prepares the checks of one request.
     *
     * @param permissions permissions in which auth is enabled
     * @throws KvException.Rejected if the caller is anonymous or unknown, or was authenticated at an older auth
     *     revision
     */
    public static RequestAuthorizer of(Permissions permissions, Principal principal, LeaseKeyLookup leaseKeys) {
        if (!principal.user().isEmpty() && Long.compareUnsigned(principal.authRevision(), permissions.revision()) < 0) {
            throw new KvException.Rejected(KvError.AUTH_OLD_REVISION);
        }
        return new RequestAuthorizer(permissions.effective(principal), leaseKeys);
    }

    /** Requires read access to the keys of a range or watch, given as in a RangeRequest. */
    public void requireRead(ByteString key, ByteString rangeEnd) {
        require(effective.root() || effective.read().cover(key, rangeEnd));
    }

    public void requireWrite(ByteString key, ByteString rangeEnd) {
        require(effective.root() || effective.write().cover(key, rangeEnd));
    }

    public void range(RangeRequest range) {
        requireRead(range.getKey(), range.getRangeEnd());
    }

    public void put(PutRequest put) {
        requireWrite(put.getKey(), ByteString.EMPTY);
        // Putting a key under a lease requires write access to the lease's other keys, because the lease's user can
        // keep them alive, or delete them by a revoke.
        requireLease(put.getLease());
        if (put.getPrevKv()) {
            requireRead(put.getKey(), ByteString.EMPTY);
        }
    }

    /** An addition returns the sum, so it also reads the key. */
    public void add(AddRequest add) {
        requireWrite(add.getKey(), ByteString.EMPTY);
        requireRead(add.getKey(), ByteString.EMPTY);
    }

    public void deleteRange(DeleteRangeRequest delete) {
        requireWrite(delete.getKey(), delete.getRangeEnd());
        if (delete.getPrevKv()) {
            requireRead(delete.getKey(), delete.getRangeEnd());
        }
    }

    /** Requires write access to every key of the lease, because revoking it deletes them. */
    public void requireLease(long lease) {
        if (lease != 0 && !effective.root() && judgedLeases.add(lease)) {
            require(effective.write().coverAll(lease, leaseKeys));
        }
    }

    /** Requires read access to every key of the lease. */
    public void requireLeaseKeysReadable(long lease) {
        require(effective.root() || effective.read().coverAll(lease, leaseKeys));
    }

    public void txn(TxnRequest txn) {
        for (Compare compare : txn.getCompareList()) {
            requireRead(compare.getKey(), compare.getRangeEnd());
        }
        ops(txn.getSuccessList());
        ops(txn.getFailureList());
    }

    private void ops(List<RequestOp> ops) {
        for (RequestOp op : ops) {
            switch (op.getRequestCase()) {
                case REQUEST_RANGE -> range(op.getRequestRange());
                case REQUEST_PUT -> put(op.getRequestPut());
                case REQUEST_DELETE_RANGE -> deleteRange(op.getRequestDeleteRange());
                case REQUEST_TXN -> txn(op.getRequestTxn());
                case REQUEST_NOT_SET -> throw new KvException.Rejected(KvError.KEY_NOT_FOUND);
            }
        }
    }

    private static void require(boolean granted) {
        if (!granted) {
            throw new KvException.Rejected(KvError.PERMISSION_DENIED);
        }
    }
}
