/**
 * The service {@code Shares}: the status and the changes of shared prefixes, the pages that peers pull, and conflicts.
 * Its handlers start on an event loop, read rows on the read pool, and wait for updates without a thread. Only
 * {@code rpc.port} calls this package.
 */
@NullMarked
package io.lockstep.node.rpc.share;

import org.jspecify.annotations.NullMarked;
