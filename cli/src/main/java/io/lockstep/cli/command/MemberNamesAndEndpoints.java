package io.lockstep.cli.command;

import io.lockstep.api.Member;
import io.lockstep.cli.output.ControlCharEscaper;
import io.lockstep.client.ClientException;
import io.lockstep.client.Consistency;
import io.lockstep.client.Endpoint;
import io.lockstep.client.KvClient;
import io.lockstep.proto.host.TlsPolicy;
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
            for (String url : urls(client, member)) {
                members.put(url, Endpoint.parse(url));
            }
        }
        return members;
    }

    /**
     * Returns the member's URLs that the client may call. If there is none, it returns all of them: the client refuses
     * those calls and says why, so that a command does not overlook the member.
     */
    public static List<String> urls(KvClient client, Member member) {
        List<String> allowed = member.getClientURLsList().stream()
                .filter(policy(client)::allows)
                .toList();
        return allowed.isEmpty() ? member.getClientURLsList() : allowed;
    }

    /** Whether the client refuses to call this member, because the call would be plain text. */
    public static boolean isSkipped(KvClient client, Endpoint member) {
        return !policy(client).allows(member.url());
    }

    /** The client has applied its TLS settings to its endpoints already. */
    private static TlsPolicy policy(KvClient client) {
        return new TlsPolicy(
                false, client.endpoints().stream().map(Endpoint::url).toList());
    }
}
