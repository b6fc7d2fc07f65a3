/**
 * The two kinds of time in a node: that of background maintenance, which a test can advance, and the real time of
 * deadlines. Any package and any thread may use them. This is not an API.
 */
@NullMarked
package io.lockstep.node.base.clock;

import org.jspecify.annotations.NullMarked;
