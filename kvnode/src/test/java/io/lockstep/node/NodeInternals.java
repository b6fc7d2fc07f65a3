package io.lockstep.node;

import io.lockstep.node.boot.wiring.Node;

/** Lets tests of other packages reach the node behind the public handle. */
public final class NodeInternals {
    private NodeInternals() {}

    public static Node of(KvNode node) {
        return node.inner();
    }
}
