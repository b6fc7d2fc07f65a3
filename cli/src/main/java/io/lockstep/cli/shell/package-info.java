/**
 * The command {@code kv shell}, a prompt that runs other commands through {@code Kv}. The main thread reads lines. At a
 * terminal each command runs on its own thread, so that Ctrl-C can interrupt it.
 */
@NullMarked
package io.lockstep.cli.shell;

import org.jspecify.annotations.NullMarked;
