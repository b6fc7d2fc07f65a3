/**
 * The decisions about sites: which one leads, whom a standby may follow, and what the operator should do. They are
 * functions of the states of the sites, without threads, clock or I/O, so that a simulation can check them. The other
 * packages of {@code site} call them, on any thread.
 */
@NullMarked
package io.lockstep.node.site.rules;

import org.jspecify.annotations.NullMarked;
