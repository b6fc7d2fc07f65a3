package io.lockstep.cli.command;

import io.lockstep.api.Member;
import io.lockstep.client.Consistency;
import io.lockstep.client.Endpoint;
import io.lockstep.client.KvClient;
import java.util.LinkedHashMap;
import java.util.Map;

/** The client ports of all members of a cluster, as one of the endpoints lists them. */
public final class Members {
    private Members() {}

    /**
     * By what the members call them. Stale, so that it also works when there is no quorum: then it is needed most.
     *
     * @throws IllegalArgumentException if a member was given no proper one
     */
    public static Map<String, Endpoint> of(KvClient client) {
        Map<String, Endpoint> members = new LinkedHashMap<>();
        for (Member member :
                Waiting.on(client.cluster().members(Consistency.stale())).getMembersList()) {
            for (String url : member.getClientURLsList()) {
                members.put(url, Endpoint.parse(url));
            }
        }
        return members;
    }
}
