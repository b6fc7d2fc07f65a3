/**
 * The checker for transactions that read lists and append to them. The reads reveal the order of the appends, and so
 * the dependencies between transactions. A serial order exists exactly if these have no cycle. All functions are pure,
 * so any thread may call them.
 */
@NullMarked
package io.lockstep.jepsen.check.append;

import org.jspecify.annotations.NullMarked;
