package io.lockstep.cli.output;

import io.lockstep.client.SharedPrefix;
import io.lockstep.client.SharedPrefix.Peer;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** Prints the shared prefixes of a site, as lines or as JSON. */
public final class SharedPrefixPrinter {
    private SharedPrefixPrinter() {}

    /** Prints the result of a command that changed these prefixes. The JSON form leaves out the messages. */
    public static void changed(OutputBuffer out, Format format, List<SharedPrefix> shares, List<String> messages) {
        switch (format) {
            case simple -> messages.forEach(out::line);
            case json ->
                out.line(new JsonObjectBuilder()
                        .raw("shares", JsonObjectBuilder.array(shares, SharedPrefixPrinter::json))
                        .toString());
            case fields, table, protobuf -> throw new UnsupportedOutputFormat();
        }
    }

    /** Returns a line for the prefix, such as "a shares carts/ (keep): 1 open conflict", and one for each peer. */
    public static List<String> lines(SharedPrefix share) {
        String dropped = share.droppedVersions() == 0
                ? ""
                : "; " + count(share.droppedVersions(), "losing version") + " dropped, since a key had too many";
        String stage = switch (share.stage()) {
            case READY -> "";
            case ADOPTING -> "; still adding its existing keys to the shared prefix";
            case COPYING -> "; still copying the keys of a peer";
        };
        String first =
                share.site() + " shares " + share.prefix().toStringUtf8() + " (" + lowerCase(share.rule()) + "): "
                        + count(share.conflicts(), "open conflict") + dropped + stage
                        + (share.peers().isEmpty() ? "; it has no peer" : "");
        return Stream.concat(
                        Stream.of(first),
                        share.peers().stream().map(peer -> "  with " + peer.name() + ": " + link(peer)))
                .toList();
    }

    /** Returns the state of a link and its proven bound, such as "cut, at most 4,100 ms behind". */
    public static String link(Peer peer) {
        if (peer.idle()) {
            return "idle until this site leads";
        }
        String state = peer.cut() ? "cut, " : peer.stopped() ? "stopped, " : peer.connected() ? "" : "not connected, ";
        return state
                + peer.behind()
                        .map(behind -> "at most " + SitePrinter.number(behind.toMillis()) + " ms behind")
                        .orElse("lag unknown");
    }

    /**
     * Returns a line for each link that does not work.
     *
     * @param site the option that names this site, for the command that heals a link here
     */
    static Stream<String> problems(List<SharedPrefix> shares, String site) {
        return shares.stream()
                .flatMap(share -> share.peers().stream()
                        .filter(peer -> !peer.works())
                        .map(peer -> share.prefix().toStringUtf8() + ": " + problem(peer) + (peer.cut() ? site : "")));
    }

    /** Returns why the link to this peer does not work. */
    public static String problem(Peer peer) {
        String cut = "the link to " + peer.name() + " is cut: run kv site heal " + peer.name();
        return peer.problem().orElse(peer.cut() ? cut : peer.name() + " does not answer");
    }

    /** Returns a text such as "1 key" or "1,200 keys". */
    public static String count(long number, String noun) {
        return SitePrinter.number(number) + " " + noun + (number == 1 ? "" : "s");
    }

    static JsonObjectBuilder json(SharedPrefix share) {
        return new JsonObjectBuilder()
                .textOrBytes("prefix", share.prefix())
                .text("site", share.site())
                .text("rule", lowerCase(share.rule()))
                .raw("retention_millis", share.retention().toMillis())
                .text("stage", lowerCase(share.stage()))
                .raw("conflicts", share.conflicts())
                .number("deletions", share.deletions())
                .number("dropped_versions", share.droppedVersions())
                .array("peers", share.peers(), SharedPrefixPrinter::json);
    }

    private static JsonObjectBuilder json(Peer peer) {
        JsonObjectBuilder json = SitePrinter.site(peer.name(), peer.site())
                .raw("connected", peer.connected())
                .flag("cut", peer.cut())
                .flag("stopped", peer.stopped())
                .flag("idle", peer.idle())
                .number("received_bytes", peer.receivedBytes());
        peer.behind().ifPresent(behind -> json.raw("behind_millis", behind.toMillis()));
        return json.text("problem", peer.works() ? "" : problem(peer));
    }

    private static String lowerCase(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }
}
