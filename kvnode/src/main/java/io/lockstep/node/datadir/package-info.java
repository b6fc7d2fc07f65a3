/**
 * The data directory as a whole: its lock, the member that it belongs to, and its backup, restore and disaster
 * recovery. Most of this runs on the caller's thread, before a node starts or while none runs. This is not an API.
 */
@NullMarked
package io.lockstep.node.datadir;

import org.jspecify.annotations.NullMarked;
