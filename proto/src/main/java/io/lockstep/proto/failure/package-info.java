/** How the server and the commands put a failure into words. Not part of the API. Any thread. */
package io.lockstep.proto.failure;
