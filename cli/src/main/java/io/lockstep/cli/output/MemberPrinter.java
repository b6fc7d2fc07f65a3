package io.lockstep.cli.output;

import io.lockstep.api.Member;
import io.lockstep.api.MemberAddResponse;
import io.lockstep.api.ResponseHeader;
import io.lockstep.client.Endpoint;
import io.lockstep.proto.text.ShellQuoting;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Prints responses to membership changes as etcdctl does, but with {@code LOCKSTEP_} variables. */
public record MemberPrinter(Format format) {
    public void added(OutputBuffer out, MemberAddResponse response) {
        switch (format) {
            case simple -> {
                out.line("Member " + GoStyleFormat.id(response.getMember().getID()) + " added to cluster "
                        + GoStyleFormat.id(response.getHeader().getClusterId()));
                out.line("");
            }
            case json ->
                out.line(JsonPrinter.withHeader(response.getHeader())
                        .raw("member", JsonPrinter.member(response.getMember(), false))
                        .array("members", response.getMembersList(), MemberPrinter::json)
                        .toString());
            case fields, table, protobuf -> throw new UnsupportedOutputFormat();
        }
    }

    /**
     * Returns the variables with which the new member joins, as lines. Their names begin with {@code prefix}.
     *
     * @param name the new member's name, which the cluster does not know yet
     * @param peerUrls the peer URLs as the user gave them
     */
    public static List<String> joinVariables(
            String prefix, MemberAddResponse response, String name, List<String> peerUrls) {
        return List.of(
                variable(prefix + "NAME", name),
                variable(prefix + "INITIAL_CLUSTER", cluster(response, name)),
                variable(prefix + "INITIAL_ADVERTISE_PEER_URLS", String.join(",", peerUrls)),
                variable(prefix + "INITIAL_CLUSTER_STATE", "existing"));
    }

    /** Returns the command that starts the new member's node; empty if no node of Lockstep can use its peer URL. */
    public static Optional<String> nodeCommand(MemberAddResponse response, String name) {
        return clientUrl(response)
                .map(url ->
                        "kv node --name " + ShellQuoting.of(name) + " --data-dir " + ShellQuoting.of(name + ".lockstep")
                                + " --listen-peer-urls "
                                + ShellQuoting.of(peerUrls(response))
                                + (response.getMember().getPeerURLsCount() > 1
                                        ? " --initial-advertise-peer-urls " + ShellQuoting.of(peerUrls(response))
                                        : "")
                                + " --listen-client-urls " + ShellQuoting.of(url)
                                + " --initial-cluster-state existing --initial-cluster "
                                + ShellQuoting.of(cluster(response, name)));
    }

    /** Returns the variables with the listen URLs, as lines; none if no node of Lockstep can use the peer URL. */
    public static List<String> listenVariables(MemberAddResponse response) {
        return clientUrl(response)
                .map(url -> List.of(
                        variable("LOCKSTEP_LISTEN_PEER_URLS", peerUrls(response)),
                        variable("LOCKSTEP_LISTEN_CLIENT_URLS", url)))
                .orElse(List.of());
    }

    private static String peerUrls(MemberAddResponse response) {
        return String.join(",", response.getMember().getPeerURLsList());
    }

    /** The client port is the one below the peer port, as 2379 is below 2380. By default, both listen on loopback. */
    private static Optional<String> clientUrl(MemberAddResponse response) {
        Endpoint peer;
        try {
            peer = Endpoint.parse(response.getMember().getPeerURLs(0));
        } catch (IllegalArgumentException onlyForEtcd) {
            return Optional.empty();
        }
        boolean tls = response.getMembersList().stream()
                .flatMap(member -> member.getClientURLsList().stream())
                .anyMatch(url -> url.startsWith("https://"));
        String host = peer.host().contains(":") ? "[" + peer.host() + "]" : peer.host();
        return Optional.of((tls ? "https://" : "http://") + host + ":" + (peer.port() - 1));
    }

    private static String variable(String name, String value) {
        return name + "=" + GoStyleFormat.quote(value);
    }

    /** Returns the initial cluster. It omits other members that have not started, since they have no name yet. */
    private static String cluster(MemberAddResponse response, String name) {
        return response.getMembersList().stream()
                .filter(member -> !member.getName().isEmpty()
                        || member.getID() == response.getMember().getID())
                .flatMap(member -> member.getPeerURLsList().stream()
                        .map(url ->
                                (member.getID() == response.getMember().getID() ? name : member.getName()) + "=" + url))
                .collect(Collectors.joining(","));
    }

    /** @param what the verb for the message, such as "removed from" */
    public void changed(OutputBuffer out, ResponseHeader header, List<Member> members, long id, String what) {
        switch (format) {
            case simple ->
                out.line("Member " + GoStyleFormat.id(id) + " " + what + " cluster "
                        + GoStyleFormat.id(header.getClusterId()));
            case json ->
                out.line(JsonPrinter.withHeader(header)
                        .array("members", members, MemberPrinter::json)
                        .toString());
            case fields, table, protobuf -> throw new UnsupportedOutputFormat();
        }
    }

    private static JsonObjectBuilder json(Member member) {
        return JsonPrinter.member(member, false);
    }
}
