/**
 * What all commands are built on: the console, the options that select a cluster, passwords, progress, and the
 * reporting of errors. Every command may call these classes from its own thread; only progress is drawn by another
 * thread.
 */
@NullMarked
package io.lockstep.cli.command;

import org.jspecify.annotations.NullMarked;
