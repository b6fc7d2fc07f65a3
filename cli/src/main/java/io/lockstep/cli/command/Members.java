package io.lockstep.cli.command;

import io.lockstep.api.Member;
import io.lockstep.client.Consistency;
import io.lockstep.client.Endpoint;
import io.lockstep.client.KvClient;
import java.util.LinkedHashMap;
import java.util.Map;

/** Finds the client addresses of all members of a cluster. */
public final class Members {
    private Members() {}

    /**
     * Returns the endpoints by their advertised URLs. The read is stale, so that it works without a quorum.
     *
     * @throws IllegalArgumentException if a member advertises an invalid URL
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
