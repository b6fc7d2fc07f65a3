package io.lockstep.node.state.auth;

import com.google.protobuf.ByteString;
import java.util.Comparator;

/** Names of users and roles, ordered by their bytes as etcd lists them. */
final class UserAndRoleNames {
    static final Comparator<ByteString> ORDER = ByteString.unsignedLexicographicalComparator();

    /**
     * The name "root". It names the user that must exist for auth to be enabled, and the role that permits everything.
     * That role works without being created.
     */
    static final ByteString ROOT = ByteString.copyFromUtf8("root");

    private UserAndRoleNames() {}

    static ByteString of(String name) {
        return ByteString.copyFromUtf8(name);
    }
}
