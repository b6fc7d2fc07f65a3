/**
 * One test from beginning to end: it starts a cluster, runs clients and faults, heals the cluster, reads the final
 * state, runs the checkers and writes the report. The caller's thread blocks meanwhile; the client threads and the
 * nemesis thread end with the test.
 */
@NullMarked
package io.lockstep.jepsen.run;

import org.jspecify.annotations.NullMarked;
