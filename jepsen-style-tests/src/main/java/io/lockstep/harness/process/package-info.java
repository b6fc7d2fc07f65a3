/**
 * Child processes and what they need on this machine: shell commands, required programs, preloaded libraries, and the
 * temporary folder of a run. Any thread may call it. The rest of the harness builds on this package.
 */
@NullMarked
package io.lockstep.harness.process;

import org.jspecify.annotations.NullMarked;
