/** Profiles the CPU time of running servers for {@code kv bench profile}, on the command's thread. */
@NullMarked
package io.lockstep.bench.profile;

import org.jspecify.annotations.NullMarked;
