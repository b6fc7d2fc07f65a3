package io.lockstep.cli.keys;

import io.lockstep.api.ResponseHeader;
import io.lockstep.cli.command.MemberNamesAndEndpoints;
import io.lockstep.client.KvClient;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/**
 * Describes a response header for a person. The notes go to standard error, so that they don't mix with results.
 * Scripts parse the text around a member's id, so the member's name goes before or after that text.
 */
final class ResponseHeaderNotes {
    private static final String PREFIX = "READ_PATH_";

    private ResponseHeaderNotes() {}

    /** Describes how stale a read may be, and how it was served. */
    static String staleness(ResponseHeader header, KvClient client) {
        List<String> names = MemberNamesAndEndpoints.names(client, List.of(header.getMemberId()));
        String served = header.getServed().name().replace(PREFIX, "").toLowerCase(Locale.ROOT);
        String bound = !header.hasStalenessMillis()
                ? "staleness unknown: the member has not yet confirmed how current it is, or a proxy has answered"
                : header.getStalenessMillis() == 0
                        ? "not stale"
                        : "at most " + header.getStalenessMillis() + " ms stale";
        return bound + " (served " + served + " by member " + Long.toHexString(header.getMemberId()) + " at revision "
                + header.getRevision() + ")" + (names.isEmpty() ? "" : " on " + names.get(0));
    }

    /** Names the members that have not confirmed an {@code ack=all} write. Returns an empty string if all have. */
    static String missing(ResponseHeader header, KvClient client) {
        List<Long> members = header.getAckMissingList();
        if (members.isEmpty()) {
            return "";
        }
        List<String> names = MemberNamesAndEndpoints.names(client, members);
        return (names.isEmpty() ? "" : "no answer from " + String.join(", ", names) + ": ")
                + "the write is committed, but these members have not reported it: "
                + members.stream().map(Long::toHexString).collect(Collectors.joining(", "));
    }
}
