/**
 * Users of the Java client's numbered writes, each on its own thread, and the checker of invariants W1 to W4. The
 * workloads {@code once} and {@code sites} run them.
 */
@NullMarked
package io.lockstep.jepsen.recipe.numbered;

import org.jspecify.annotations.NullMarked;
