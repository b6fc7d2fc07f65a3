/**
 * Writes the archive. One thread of the leader reads applied entries from the log and uploads them, and periodically a
 * full backup. Nothing waits for this thread, and it never delays the truncation of the log (invariant A4).
 */
@NullMarked
package io.lockstep.node.archive.write;

import org.jspecify.annotations.NullMarked;
