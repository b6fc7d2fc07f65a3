/**
 * The checkers for two sites that both write (S7 to S10), as pure functions. Each write's response names the value that
 * it replaced, so the checkers know which values must remain, and which must be gone. Begin reading at
 * {@link io.lockstep.jepsen.check.shared.SharedPrefixCheckers}.
 */
@NullMarked
package io.lockstep.jepsen.check.shared;

import org.jspecify.annotations.NullMarked;
