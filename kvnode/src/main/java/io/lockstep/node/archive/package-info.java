/**
 * The archive, which gives point-in-time recovery: what the names of its objects mean, how the objects form logs, and
 * which of them may be deleted. These rules have no clock, and see a store only through
 * {@link io.lockstep.node.archive.ObjectLister}. The subpackages write an archive, plan a restore, and read it. See
 * docs/internals/archive.md.
 */
@NullMarked
package io.lockstep.node.archive;

import org.jspecify.annotations.NullMarked;
