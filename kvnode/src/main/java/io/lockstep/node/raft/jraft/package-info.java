/**
 * Wraps the node of the JRaft library, and holds the workarounds that it needs: access to its private fields and
 * methods, its options and system properties, a subclass of the node, and the requests that a member sends to itself.
 * The comments of each class say which threads may call it.
 */
@NullMarked
package io.lockstep.node.raft.jraft;

import org.jspecify.annotations.NullMarked;
