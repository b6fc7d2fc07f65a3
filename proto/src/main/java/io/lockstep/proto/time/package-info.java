/** Parses durations for the server and the command line. It has no state, so any thread may call it. */
package io.lockstep.proto.time;
