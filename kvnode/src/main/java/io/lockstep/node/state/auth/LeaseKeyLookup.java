package io.lockstep.node.state.auth;

import com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

/** Looks up the keys that are attached to a lease, in key order. */
@FunctionalInterface
public interface LeaseKeyLookup {
    /** Returns the lease's first key at or after {@code from}, or null if there is no such key or lease. */
    @Nullable
    ByteString next(long lease, ByteString from);
}
