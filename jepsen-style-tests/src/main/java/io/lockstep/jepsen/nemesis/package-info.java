/**
 * The faults, and the nemesis that injects them. A seed decides the kind, time and target of each fault. One thread
 * injects each fault, verifies its effect, undoes it and records it.
 */
@NullMarked
package io.lockstep.jepsen.nemesis;

import org.jspecify.annotations.NullMarked;
