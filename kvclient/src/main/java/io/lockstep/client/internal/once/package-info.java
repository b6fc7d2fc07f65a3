/**
 * Transactions that happen exactly once even if responses are lost, and the features built on them: updates,
 * {@code commitOnce} and counters. Everything runs on the event loop, except the user's function in an update.
 */
@NullMarked
package io.lockstep.client.internal.once;

import org.jspecify.annotations.NullMarked;
