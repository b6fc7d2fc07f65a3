/**
 * Sends changes and progress notifications to watchers. A watcher that is up to date receives each change at once. A
 * watcher that is behind is served from the history on disk.
 *
 * <p>{@link io.lockstep.node.serve.watch.WatchHub} has two threads. The thread {@code lockstep-watch}, called the watch
 * thread, owns all state of {@link io.lockstep.node.serve.watch.WatchCore} and sends the events. The thread
 * {@code lockstep-watch-reads} reads history. The apply thread does nothing more than hand over each batch of changes.
 * The package {@code rpc} opens the streams.
 */
@NullMarked
package io.lockstep.node.serve.watch;

import org.jspecify.annotations.NullMarked;
