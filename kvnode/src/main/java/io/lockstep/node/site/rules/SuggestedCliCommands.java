package io.lockstep.node.site.rules;

import io.lockstep.proto.host.TlsPolicy;
import io.lockstep.proto.site.Site;
import io.lockstep.proto.timeline.SiteEndpoints;

/**
 * Builds the {@code kv} commands that messages recommend. Each has {@code --endpoints}, because it would otherwise go
 * to whichever site the operator's environment names.
 */
public final class SuggestedCliCommands {
    private SuggestedCliCommands() {}

    static String promote(Site at, boolean force) {
        return command("promote" + (force ? " --force" : ""), at);
    }

    public static String follow(Site at, Site source, boolean force) {
        return command("follow " + urls(source) + (force ? " --force" : ""), at);
    }

    static String followElsewhere(Site at) {
        return command("follow NEW_ENDPOINTS", at);
    }

    static String followWithUsers(Site at, Site source) {
        return command("follow " + urls(source) + " --with-users", at);
    }

    static String switchTo(Site at) {
        return command("switch", at);
    }

    static String abort(Site at) {
        return command("switch --abort", at);
    }

    static String lost(Site at) {
        return command("lost", at);
    }

    public static String forget(Site at, Site other) {
        return command(
                "forget " + SiteEndpoints.current(other).stream().findFirst().orElse("ENDPOINT"), at);
    }

    static String status(Site at) {
        return command("status", at);
    }

    static String recover(Site at) {
        return "\"kv recover --endpoints " + urls(at) + "\"";
    }

    static String recover(Site at, Site leader) {
        return "\"kv recover --endpoints " + urls(at) + " --other-endpoints " + urls(leader) + "\"";
    }

    static String finishUpgrade(Site at) {
        return "\"kv upgrade finish --endpoints " + urls(at) + "\"";
    }

    private static String command(String words, Site at) {
        return "\"kv site " + words + " --endpoints " + urls(at) + "\"";
    }

    /** A site may advertise URLs of both kinds, and a command that is copied must not choose plain text for the operator. */
    private static String urls(Site site) {
        return String.join(",", TlsPolicy.preferTls(SiteEndpoints.current(site)));
    }
}
