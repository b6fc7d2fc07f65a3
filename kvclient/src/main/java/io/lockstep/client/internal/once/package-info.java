/**
 * Transactions that happen exactly once even if answers are lost, and the features built on them: updates,
 * {@code commitOnce} and counters. The event loop runs each step, except the user's function in an update.
 */
@NullMarked
package io.lockstep.client.internal.once;

import org.jspecify.annotations.NullMarked;
