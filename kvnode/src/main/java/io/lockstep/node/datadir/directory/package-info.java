/**
 * The data directory as a whole: its lock, its permissions, and reading it while no node runs. The thread that starts a
 * node or a restore calls it.
 */
@NullMarked
package io.lockstep.node.datadir.directory;

import org.jspecify.annotations.NullMarked;
