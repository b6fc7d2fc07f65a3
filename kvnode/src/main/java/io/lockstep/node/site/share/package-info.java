/**
 * The leader's work for shared prefixes: it pulls pages from each peer and proposes them, and proposes the garbage
 * collection of the rows. It also proves how far this site lags behind its peers. The share thread owns everything
 * here; any thread may ask {@link ShareLinkSupervisor} for the state of a link.
 */
@NullMarked
package io.lockstep.node.site.share;

import org.jspecify.annotations.NullMarked;
