/**
 * Where a member keeps its data: a plain folder, or a file system on a loop device that can lose power, fill up or
 * freeze. A cluster creates the disks, and the thread that injects faults changes them.
 */
@NullMarked
package io.lockstep.harness.disk;

import org.jspecify.annotations.NullMarked;
