/**
 * Transactions that happen exactly once although answers get lost, and the counter. The event loop runs each step.
 */
@NullMarked
package io.lockstep.client.internal.once;

import org.jspecify.annotations.NullMarked;
