/**
 * The multi-version key space: revisions, views, ranges, comparisons and compaction. The package has no threads of its
 * own. The apply thread makes all changes, any thread may read a view, and a background thread deletes compacted
 * history.
 */
@NullMarked
package io.lockstep.node.state.mvcc;

import org.jspecify.annotations.NullMarked;
