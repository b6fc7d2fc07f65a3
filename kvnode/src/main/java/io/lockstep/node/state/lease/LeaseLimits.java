package io.lockstep.node.state.lease;

/**
 * Limits the keys of one lease, because revoking it is one command, for which all other writes wait. The limits
 * decide whether a command succeeds, so they are equal on all members.
 *
 * @param maxKeysPerLease the most keys that may be attached at a time
 * @param maxRevokeBytes the most bytes that deleting those keys may change
 */
public record LeaseLimits(int maxKeysPerLease, long maxRevokeBytes) {
    private static final int MAX_KEYS = 100_000;

    /** No limits, for leases copied from another store, which may be an etcd without any. */
    public static final LeaseLimits NONE = new LeaseLimits(Integer.MAX_VALUE, Long.MAX_VALUE);

    public static LeaseLimits of(long maxCommandChangeBytes) {
        return new LeaseLimits(MAX_KEYS, maxCommandChangeBytes);
    }

    boolean areExceededBy(int keys, long revokeBytes) {
        return keys > maxKeysPerLease || revokeBytes > maxRevokeBytes;
    }
}
