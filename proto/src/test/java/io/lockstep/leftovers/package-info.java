/**
 * Fails a test that leaves a node, a thread or a process behind. It is here because every module is built after this
 * one; the root pom puts it on the class path of all tests. JUnit's threads call it.
 */
package io.lockstep.leftovers;
