/** What the server and the client both need to know about batches of numbered writes. Any thread; not an API. */
@NullMarked
package io.lockstep.proto.batch;

import org.jspecify.annotations.NullMarked;
