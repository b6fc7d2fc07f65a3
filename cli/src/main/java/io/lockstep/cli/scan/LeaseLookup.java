package io.lockstep.cli.scan;

import io.lockstep.api.LeaseTimeToLiveRequest;
import io.lockstep.api.LeaseTimeToLiveResponse;
import io.lockstep.cli.command.InterruptibleWait;
import io.lockstep.client.KvClient;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Looks up many leases, with a bounded number of calls in flight. */
public final class LeaseLookup {
    private static final int AT_ONCE = 100;

    private LeaseLookup() {}

    /** Returns the responses by lease id. A lease that does not exist has a negative TTL. */
    public static Map<Long, LeaseTimeToLiveResponse> of(KvClient client, List<Long> ids) {
        return of(client, ids, 0);
    }

    /** @param minRevision if positive, any member with this revision may answer; etcd ignores it */
    public static Map<Long, LeaseTimeToLiveResponse> of(KvClient client, List<Long> ids, long minRevision) {
        LeaseTimeToLiveRequest.Builder request =
                LeaseTimeToLiveRequest.newBuilder().setMinRevision(minRevision);
        Map<Long, LeaseTimeToLiveResponse> leases = new LinkedHashMap<>();
        for (int from = 0; from < ids.size(); from += AT_ONCE) {
            Map<Long, CompletableFuture<LeaseTimeToLiveResponse>> asked = new LinkedHashMap<>();
            for (long id : ids.subList(from, Math.min(from + AT_ONCE, ids.size()))) {
                asked.put(id, client.raw().timeToLive(request.setID(id).build()));
            }
            asked.forEach((id, response) -> leases.put(id, InterruptibleWait.await(response)));
        }
        return leases;
    }
}
