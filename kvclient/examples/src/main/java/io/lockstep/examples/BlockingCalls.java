package io.lockstep.examples;

import io.lockstep.api.RangeRequest;
import io.lockstep.client.ClientException;
import io.lockstep.client.Endpoint;
import io.lockstep.client.Found;
import io.lockstep.client.KvClient;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** Blocking forms of the calls that only return a future: site operations, and reads at a chosen member. */
final class BlockingCalls {
    private BlockingCalls() {}

    /** Reads at the given member, without failing over to another. */
    static Found at(KvClient client, Endpoint member, RangeRequest request) {
        return Found.of(of(client.raw().range(member, request)));
    }

    /** @throws ClientException if the call fails */
    static <A> A of(CompletableFuture<A> call) {
        try {
            return call.join();
        } catch (CompletionException failed) {
            throw failed.getCause() instanceof ClientException known ? known : failed;
        }
    }
}
