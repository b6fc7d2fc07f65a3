/**
 * Programs that the scripts in {@code src/main/build} run to make the distribution: the client's jar, the manual pages,
 * and the training runs for the JVM's class archives, which shorten its start. Each is a process of its own, and none
 * is installed.
 */
@NullMarked
package io.lockstep.dist;

import org.jspecify.annotations.NullMarked;
