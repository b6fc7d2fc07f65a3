/**
 * The replicated state machine and its storage. Every member must compute the same state from the same log. Only the
 * apply thread writes it; other threads read published views. This is not an API.
 */
@NullMarked
package io.lockstep.node.state;

import org.jspecify.annotations.NullMarked;
