/** A program that only the build runs. It is not part of the jar. */
@NullMarked
package io.lockstep.isolated.build;

import org.jspecify.annotations.NullMarked;
