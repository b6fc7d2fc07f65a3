/**
 * Starts a node: connects the parts of all packages below, opens its ports, and gives it metrics, a log and a process.
 * Only the root package calls it. This is not an API.
 */
@NullMarked
package io.lockstep.node.boot;

import org.jspecify.annotations.NullMarked;
