/**
 * Sets how long tests wait for a condition. It is here for the same reason as {@code io.lockstep.leftovers}: the root
 * pom puts this module's tests on the class path of all tests. JUnit's threads call it.
 */
package io.lockstep.waiting;
