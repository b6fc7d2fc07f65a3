/**
 * Writes the archive. One thread of the leader reads applied entries from the log, and uploads them with a backup now and
 * then. Nothing waits for this thread, and it holds nothing back (invariant A4).
 */
@NullMarked
package io.lockstep.node.archive.write;

import org.jspecify.annotations.NullMarked;
