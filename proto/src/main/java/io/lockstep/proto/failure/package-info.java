/** Turns exceptions into messages, for the server and the commands. Not part of the API. Any thread may call it. */
package io.lockstep.proto.failure;
