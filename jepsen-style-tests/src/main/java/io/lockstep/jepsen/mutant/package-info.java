/**
 * Bugs that are planted in the server or the Java client, one at a time, to check that the fault tests find them. Each
 * bug is a patch of the sources, and is never part of a normal build. The caller's thread runs everything.
 */
@NullMarked
package io.lockstep.jepsen.mutant;

import org.jspecify.annotations.NullMarked;
