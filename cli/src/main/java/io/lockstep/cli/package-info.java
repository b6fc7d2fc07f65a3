/**
 * The entry point of {@code kv}, and the table of its commands. Each command is a class in a subpackage that reads its
 * options, does one thing on the main thread and returns an exit code. A command is loaded only when it is typed,
 * because startup is most of its run time.
 */
@NullMarked
package io.lockstep.cli;

import org.jspecify.annotations.NullMarked;
