/**
 * The version of this software. Anybody may read it.
 */
@NullMarked
package io.lockstep.node.version;

import org.jspecify.annotations.NullMarked;
