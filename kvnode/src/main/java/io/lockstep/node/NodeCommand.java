package io.lockstep.node;

import io.lockstep.node.boot.process.NodeProcess;

/**
 * The command {@code kv node}.
 *
 * @deprecated Released by accident, and kept for the programs that use it. Use {@link Main} or {@link KvNode}.
 */
@Deprecated
public final class NodeCommand extends NodeProcess {}
