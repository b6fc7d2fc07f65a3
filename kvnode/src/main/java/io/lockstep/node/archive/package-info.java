/**
 * The archive: what the names of its objects mean, how they form logs, and which of them may be deleted. These rules have
 * no clock, and see a store only as a {@link io.lockstep.node.archive.Listing}. {@code archive.write} adds to an archive,
 * {@code archive.plan} chooses from one, and {@code archive.read} reads that. See docs/internals/archive.md.
 */
@NullMarked
package io.lockstep.node.archive;

import org.jspecify.annotations.NullMarked;
