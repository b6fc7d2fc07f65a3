/**
 * Sends changes to watchers: at once to those that are up to date, and from the history on disk to the others. {@link
 * io.lockstep.node.serve.watch.WatchHub} has two threads: {@code lockstep-watch} owns all of
 * {@link io.lockstep.node.serve.watch.WatchCore} and sends the events, {@code lockstep-watch-reads} reads history. The apply
 * thread only hands over its batches; {@code rpc} opens the streams.
 */
@NullMarked
package io.lockstep.node.serve.watch;

import org.jspecify.annotations.NullMarked;
