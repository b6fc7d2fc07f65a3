package io.lockstep.node.state.share;

import com.google.protobuf.ByteString;
import com.google.protobuf.TextFormat;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.proto.share.ConflictRule;
import io.lockstep.proto.share.Share;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * Builds the error messages that several rules share, and the commands that they suggest. A peer's operator may read
 * them, so they call each site by its name.
 */
final class ShareErrorMessages {
    private static final Pattern PLAIN = Pattern.compile("[\\w/.:,@=+][\\w/.:,@=+-]*");
    private static final int MAX_SHOWN_BYTES = 1_024;

    private ShareErrorMessages() {}

    static KvException.Rejected refused(String why) {
        return new KvException.Rejected(KvError.SHARE_REFUSED, why);
    }

    static KvException.Rejected notShared(ByteString prefix) {
        return refused(
                "the prefix " + shellWord(prefix) + " is not shared at the site that was asked: kv site status lists"
                        + " its shared prefixes, and kv site share adds one");
    }

    /** Suggests the two ways in which a refused site can rejoin. */
    static String rejoin(Share share, String site, List<String> endpoints) {
        return "at site " + site + ", run " + share(share, endpoints) + " --copy, which replaces its keys, or the same"
                + " with --merge, which may bring deleted keys back";
    }

    static String share(Share share, List<String> endpoints) {
        return "kv site share " + shellWord(share.getPrefix()) + " --with "
                + (endpoints.isEmpty() ? "ENDPOINTS" : shellWord(ByteString.copyFromUtf8(String.join(",", endpoints))));
    }

    static String unshare(Share share) {
        return "kv site unshare " + shellWord(share.getPrefix());
    }

    static String changeTerms(Share share) {
        return "kv site share " + shellWord(share.getPrefix());
    }

    static String terms(ConflictRule rule, long retentionMillis) {
        return "--conflicts " + rule.name().toLowerCase(Locale.ROOT) + " --retention " + duration(retentionMillis);
    }

    /** Formats a duration in the largest unit that divides it. */
    static String duration(long millis) {
        if (millis % 1_000 != 0) {
            return millis + "ms";
        }
        long seconds = millis / 1_000;
        if (seconds % 3_600 == 0) {
            return seconds / 3_600 + "h";
        }
        return seconds % 60 == 0 ? seconds / 60 + "m" : seconds + "s";
    }

    /** Formats a user's bytes on one line, as one word of a shell command. */
    static String shellWord(ByteString bytes) {
        ByteString shown = bytes.substring(0, Math.min(bytes.size(), MAX_SHOWN_BYTES));
        String text = shown.toStringUtf8();
        if (PLAIN.matcher(text).matches()) {
            return text;
        }
        return shown.isValidUtf8() && text.chars().noneMatch(Character::isISOControl)
                ? "'" + text.replace("'", "'\\''") + "'"
                : "$'" + TextFormat.escapeBytes(shown) + "'";
    }

    static String shellWord(String text) {
        return shellWord(ByteString.copyFromUtf8(text));
    }
}
