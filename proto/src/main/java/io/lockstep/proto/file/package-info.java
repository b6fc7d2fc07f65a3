/** Durable files, and what differs between file systems. It has no state, so any thread may call it. */
@NullMarked
package io.lockstep.proto.file;

import org.jspecify.annotations.NullMarked;
