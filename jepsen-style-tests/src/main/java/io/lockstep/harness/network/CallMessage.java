package io.lockstep.harness.network;

import com.google.protobuf.Message;
import org.jspecify.annotations.Nullable;

/**
 * A request or a response that has passed a {@link ClientLink}. A message that is compressed, malformed or too large
 * appears as the default instance of its type.
 *
 * @param sentNanos when the request passed, which also identifies the call
 * @param request for a response on a watch stream, the request that created its watch
 * @param response null if this is the request itself
 * @param delivered false if the client had given up, or the link has dropped the response
 */
public record CallMessage(
        long sentNanos, Message request, @Nullable Message response, boolean delivered) {}
