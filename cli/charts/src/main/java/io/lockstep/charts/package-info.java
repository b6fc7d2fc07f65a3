/** The charts of the console, and the single-file pages that use them. */
@NullMarked
package io.lockstep.charts;

import org.jspecify.annotations.NullMarked;
