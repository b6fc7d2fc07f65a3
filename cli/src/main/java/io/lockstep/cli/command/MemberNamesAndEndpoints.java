package io.lockstep.cli.command;

import io.lockstep.api.Member;
import io.lockstep.cli.output.ControlCharEscaper;
import io.lockstep.client.ClientException;
import io.lockstep.client.Consistency;
import io.lockstep.client.Endpoint;
import io.lockstep.client.KvClient;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Finds the names and client addresses of the members of a cluster. */
public final class MemberNamesAndEndpoints {
    private MemberNamesAndEndpoints() {}

    /** Returns the names of these members, for a note. It omits names that can't be looked up now. */
    public static List<String> names(KvClient client, List<Long> ids) {
        try {
            List<Member> all = list(client);
            return ids.stream()
                    .flatMap(id -> all.stream().filter(member -> member.getID() == id))
                    .map(member -> ControlCharEscaper.line(member.getName()))
                    .filter(name -> !name.isEmpty())
                    .toList();
        } catch (ClientException unanswered) {
            return List.of();
        }
    }

    /** Returns the member list. The read is stale, so that it works without a quorum. */
    public static List<Member> list(KvClient client) {
        return InterruptibleWait.await(client.cluster().members(Consistency.stale()))
                .getMembersList();
    }

    /**
     * Returns the endpoints by their advertised URLs.
     *
     * @throws IllegalArgumentException if a member advertises an invalid URL
     */
    public static Map<String, Endpoint> of(KvClient client) {
        Map<String, Endpoint> members = new LinkedHashMap<>();
        for (Member member : list(client)) {
            for (String url : member.getClientURLsList()) {
                members.put(url, Endpoint.parse(url));
            }
        }
        return members;
    }
}
