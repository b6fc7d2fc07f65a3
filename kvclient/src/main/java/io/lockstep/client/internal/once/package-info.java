/**
 * Transactions that happen exactly once although answers get lost, and what is built on them: updates, the user's
 * own transactions and the counter. The event loop runs each step, except for the user's function in an update.
 */
@NullMarked
package io.lockstep.client.internal.once;

import org.jspecify.annotations.NullMarked;
