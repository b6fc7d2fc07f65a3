/**
 * Keeps the objects of an archive: in a folder, or in a store of another module, and with a checksum or encrypted. It knows
 * nothing of their meaning. All calls block, and any thread may make them.
 */
@NullMarked
package io.lockstep.node.archive.store;

import org.jspecify.annotations.NullMarked;
