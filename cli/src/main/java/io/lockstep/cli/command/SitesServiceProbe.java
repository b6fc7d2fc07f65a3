package io.lockstep.cli.command;

import io.grpc.Status;
import io.lockstep.client.ClientException;
import io.lockstep.client.KvClient;

/** Finds out whether an endpoint serves the calls for sites. etcd and its grpc-proxy don't. */
public final class SitesServiceProbe {
    private SitesServiceProbe() {}

    /** @throws ClientException if the call fails for another reason */
    public static boolean isServed(KvClient client) {
        try {
            InterruptibleWait.await(client.sites().status());
            return true;
        } catch (ClientException failed) {
            if (failed.code() != Status.Code.UNIMPLEMENTED) {
                throw failed;
            }
            return false;
        }
    }
}
