/**
 * Inspects, builds, exports and restores backups without a running node, for {@code kv snapshot} and
 * {@code bin/etcdutl}. All work is done on the caller's thread.
 */
@NullMarked
package io.lockstep.node.datadir.restore;

import org.jspecify.annotations.NullMarked;
