/**
 * Converts the user's arguments to values, lays out the help, and explains mistakes in the arguments. The classes do
 * not use the network. Every command may call them, on any thread.
 */
@NullMarked
package io.lockstep.cli.usage;

import org.jspecify.annotations.NullMarked;
