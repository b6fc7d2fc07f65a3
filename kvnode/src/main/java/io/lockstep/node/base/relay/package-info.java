/**
 * A TCP relay that injects network faults: its gates delay or hold back bytes. Embedded clusters, the fault tests and
 * other tests use it, and a node does not. A relay has threads of its own. This is not an API.
 */
@NullMarked
package io.lockstep.node.base.relay;

import org.jspecify.annotations.NullMarked;
