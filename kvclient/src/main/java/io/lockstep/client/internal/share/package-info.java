/**
 * Sets up a shared prefix at all of its sites. {@code ShareSetupPlanner} decides, and {@code SharedPrefixSetup} makes the calls, on a
 * thread of its own.
 */
@NullMarked
package io.lockstep.client.internal.share;

import org.jspecify.annotations.NullMarked;
