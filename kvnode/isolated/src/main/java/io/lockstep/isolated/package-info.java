/**
 * A real cluster for tests, which shares no library with the application: the nodes run in this JVM, but in a class
 * loader of their own. Put {@link io.lockstep.isolated.Lockstep} on a JUnit test, or start an {@link
 * io.lockstep.isolated.IsolatedCluster} yourself. Tests may call it from any thread.
 */
@NullMarked
package io.lockstep.isolated;

import org.jspecify.annotations.NullMarked;
