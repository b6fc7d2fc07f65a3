/**
 * The commands of {@code kv bench}. They parse options, call the subpackages and print the results. They run on the
 * command line's thread, and leave nothing running when they return.
 */
@NullMarked
package io.lockstep.bench;

import org.jspecify.annotations.NullMarked;
