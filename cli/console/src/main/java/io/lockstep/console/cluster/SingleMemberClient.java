package io.lockstep.console.cluster;

import io.lockstep.client.Endpoint;
import io.lockstep.client.KvClient;

/**
 * One member, with a client that calls no other.
 *
 * @param options the options with which {@code kv} reaches the member, each after a space
 */
public record SingleMemberClient(String name, KvClient client, String options) {
    public Endpoint endpoint() {
        return client.endpoints().get(0);
    }
}
