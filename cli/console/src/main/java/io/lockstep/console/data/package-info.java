/**
 * Reads and changes keys, leases and conflicts for the page. The classes keep nothing between two calls, block the
 * calling thread, and bound every response.
 */
@NullMarked
package io.lockstep.console.data;

import org.jspecify.annotations.NullMarked;
