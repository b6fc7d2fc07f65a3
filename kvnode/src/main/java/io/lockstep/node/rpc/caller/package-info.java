/**
 * Who makes a call, and what its metadata asks for. These are immutable values, which any thread may read.
 */
@NullMarked
package io.lockstep.node.rpc.caller;

import org.jspecify.annotations.NullMarked;
