/** Formats sizes and shell arguments for messages. It has no state, so any thread may call it. */
@NullMarked
package io.lockstep.proto.text;

import org.jspecify.annotations.NullMarked;
