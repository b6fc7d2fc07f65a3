package io.lockstep.client.internal.lock;

import io.lockstep.api.LeaseGrantRequest;
import io.lockstep.api.LeaseGrantResponse;
import io.lockstep.api.LeaseGrpc;
import io.lockstep.api.LeaseKeepAliveResponse;
import io.lockstep.api.LeaseLeasesRequest;
import io.lockstep.api.LeaseLeasesResponse;
import io.lockstep.api.LeaseRevokeRequest;
import io.lockstep.api.LeaseRevokeResponse;
import io.lockstep.api.LeaseTimeToLiveRequest;
import io.lockstep.api.LeaseTimeToLiveResponse;
import io.lockstep.client.internal.call.RpcCaller;
import java.util.concurrent.CompletableFuture;

/** The calls of etcd's lease service. */
public record LeaseCalls(RpcCaller caller) {
    public CompletableFuture<LeaseGrantResponse> grant(long ttlSeconds, long id) {
        return caller.write(
                LeaseGrpc.getLeaseGrantMethod(),
                LeaseGrantRequest.newBuilder().setTTL(ttlSeconds).setID(id).build());
    }

    public CompletableFuture<LeaseRevokeResponse> revoke(long id) {
        return caller.write(
                LeaseGrpc.getLeaseRevokeMethod(),
                LeaseRevokeRequest.newBuilder().setID(id).build());
    }

    public CompletableFuture<LeaseTimeToLiveResponse> timeToLive(long id, boolean keys) {
        return caller.read(
                LeaseGrpc.getLeaseTimeToLiveMethod(),
                LeaseTimeToLiveRequest.newBuilder().setID(id).setKeys(keys).build());
    }

    public CompletableFuture<LeaseLeasesResponse> list() {
        return caller.read(LeaseGrpc.getLeaseLeasesMethod(), LeaseLeasesRequest.getDefaultInstance());
    }

    public CompletableFuture<LeaseKeepAliveResponse> keepAliveOnce(long id) {
        return caller.read(LeaseKeepAliveLoop.ONCE, LeaseKeepAliveLoop.request(id));
    }
}
