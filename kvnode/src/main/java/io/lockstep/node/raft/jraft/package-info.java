/**
 * JRaft's node, and the workarounds around it: its private members, options and properties, our subclass, and the requests that a
 * member sends to itself. Each class says which thread may call it.
 */
@NullMarked
package io.lockstep.node.raft.jraft;

import org.jspecify.annotations.NullMarked;
