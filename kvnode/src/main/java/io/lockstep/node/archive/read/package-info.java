/**
 * Uses an archive without a cluster: restores the state of a time, verifies the archive, and lists its requests. The
 * thread that opens an archive makes all calls. Each failure is an {@code IOException} with one line for a person.
 */
@NullMarked
package io.lockstep.node.archive.read;

import org.jspecify.annotations.NullMarked;
