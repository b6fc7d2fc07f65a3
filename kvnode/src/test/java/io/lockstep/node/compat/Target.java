package io.lockstep.node.compat;

import com.google.protobuf.Message;
import java.util.concurrent.CompletableFuture;

/** Something that answers the requests of the differential test: a connection to a server, or one with a planted difference. */
interface Target {
    /** Sends the request without waiting for its response; an error of the server is a response. */
    CompletableFuture<Response> ask(Message request);

    default Response call(Message request) {
        return ask(request).join();
    }
}
