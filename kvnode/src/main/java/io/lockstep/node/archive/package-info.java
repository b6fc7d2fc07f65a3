/**
 * The archive: what the names of its objects mean, which times they can restore, and which of them may be deleted. These
 * rules are pure. {@code archive.write} adds to an archive, and {@code archive.read} uses one. See
 * docs/internals/archive.md.
 */
@NullMarked
package io.lockstep.node.archive;

import org.jspecify.annotations.NullMarked;
