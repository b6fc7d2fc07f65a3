/**
 * The throwaway sites of {@code kv tour}, which run in its own process, and the steps of the guided tour. Any thread may
 * call; the calls block.
 */
@NullMarked
package io.lockstep.console.tour;

import org.jspecify.annotations.NullMarked;
