package io.lockstep.node.state.share;

import com.google.protobuf.ByteString;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.state.lease.LeaseReader;
import io.lockstep.proto.share.Share;

/** Rejects the client writes that a shared prefix does not allow. */
final class SharedWriteValidator {
    private SharedWriteValidator() {}

    /** @throws KvException.Rejected SHARED_WRITE_REFUSED */
    static void requireAllowed(Share share, ShareTable.Write write) {
        ByteString value = write.value();
        if (write.lease() != 0) {
            throw refused("the key " + ShareErrorMessages.shellWord(write.key())
                    + " can't have a lease, because a lease exists at one"
                    + " site only, so a lock would not hold at the other sites: use a key outside "
                    + ShareErrorMessages.shellWord(share.getPrefix()));
        }
        if (value != null && write.key().size() + value.size() > ShareLimits.MAX_WRITE_BYTES) {
            throw refused("key and value have " + (write.key().size() + value.size()) + " bytes, but the limit is "
                    + ShareLimits.MAX_WRITE_BYTES + ": split the value");
        }
        if (value == null && share.getDeletions() >= ShareLimits.MAX_DELETIONS) {
            throw refused(share.getDeletions()
                    + " deletions wait for a peer to confirm them, which is the limit: repair"
                    + " the link that kv site status names, or run " + ShareErrorMessages.unshare(share)
                    + " --peer NAME");
        }
    }

    /**
     * Checks that no key of a prefix that is about to be shared has a lease.
     *
     * @throws KvException.Rejected SHARE_REFUSED
     */
    static void requireNoLeases(LeaseReader leases, ByteString prefix) {
        SharedPrefixLookup.leasedKey(leases, prefix).ifPresent(key -> {
            throw ShareErrorMessages.refused("the key " + ShareErrorMessages.shellWord(key)
                    + " has a lease, which shared keys can't have:" + " put it again without the lease, or delete it");
        });
    }

    private static KvException.Rejected refused(String why) {
        return new KvException.Rejected(KvError.SHARED_WRITE_REFUSED, why);
    }
}
