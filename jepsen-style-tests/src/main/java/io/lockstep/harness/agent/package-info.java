/** Code of the fault tests that runs inside the process of a node, on the threads of that node. */
@NullMarked
package io.lockstep.harness.agent;

import org.jspecify.annotations.NullMarked;
