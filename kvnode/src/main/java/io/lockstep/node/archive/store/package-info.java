/**
 * Stores the objects of an archive, in a folder or in a store that another module provides. It adds checksums and
 * optional encryption, and knows nothing of the objects' meaning. All calls block, and any thread may make them.
 */
@NullMarked
package io.lockstep.node.archive.store;

import org.jspecify.annotations.NullMarked;
