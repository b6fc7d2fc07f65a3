/**
 * Programs that the scripts in {@code src/main/build} run to make the distribution: the client's jar, the manual pages,
 * and the rehearsals from which the JVM learns to start quickly. Each is a process of its own, and none is installed.
 */
@NullMarked
package io.lockstep.dist;

import org.jspecify.annotations.NullMarked;
