package io.lockstep.node.rpc;

/**
 * The level of the etcd API that is reported. Clients parse both as three numbers and choose what they ask for by them. The calls and
 * fields of 3.6 and 3.7 are served too: clients find those by trying, while scripts and the targets of Downgrade depend on these numbers.
 */
public final class ApiLevel {
    public static final String SERVER_VERSION = "3.5.30";
    public static final String CLUSTER_VERSION = "3.5.0";

    private ApiLevel() {}
}
