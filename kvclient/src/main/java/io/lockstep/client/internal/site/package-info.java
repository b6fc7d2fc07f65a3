/** The steps of a planned switch between two sites, and of aborting it. The event loop runs each step. */
@NullMarked
package io.lockstep.client.internal.site;

import org.jspecify.annotations.NullMarked;
