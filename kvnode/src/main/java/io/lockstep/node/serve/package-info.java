/**
 * What a running member does between the client port and the replicated state: it proposes writes, lets reads through,
 * notifies watchers, expires leases, changes the membership and runs background maintenance. Each subpackage names its
 * threads. This is not an API.
 */
@NullMarked
package io.lockstep.node.serve;

import org.jspecify.annotations.NullMarked;
