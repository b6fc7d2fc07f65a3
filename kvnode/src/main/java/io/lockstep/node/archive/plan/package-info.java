/**
 * Chooses what to read of an archive: the position that a time, a revision or "latest" means, and what is missing for it.
 * Restores, status, verify and the audit trail all ask {@link io.lockstep.node.archive.plan.RestorePlanner}. It has no clock, and
 * reads only through {@link io.lockstep.node.archive.plan.ArchiveContents}, so a seeded model tests it. One thread uses a planner.
 */
@NullMarked
package io.lockstep.node.archive.plan;

import org.jspecify.annotations.NullMarked;
