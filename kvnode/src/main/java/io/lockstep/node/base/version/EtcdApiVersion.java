package io.lockstep.node.base.version;

/**
 * The etcd version that this server reports. Clients parse both constants as three numbers, and choose features by
 * them. The server also supports the calls and fields of etcd 3.6 and 3.7, which clients discover by trying them. The
 * reported version does not follow, because scripts and the valid targets of Downgrade depend on it.
 */
public final class EtcdApiVersion {
    public static final String SERVER_VERSION = "3.5.30";
    public static final String CLUSTER_VERSION = "3.5.0";

    private EtcdApiVersion() {}
}
