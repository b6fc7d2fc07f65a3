package io.lockstep.proto.share;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * What a site lacks of the protection that another site gives to the same keys. Standbys, switches and shared prefixes
 * all decide by this one comparison, in the server and in the client.
 *
 * @param users whether only the other site has auth enabled
 * @param certificates whether only the other site requires client certificates
 */
public record ProtectionGap(boolean users, boolean certificates) {
    /** The usual way to close a gap in users. It has no quotes, or kv would add this site's endpoints to the command. */
    public static final String CREATE_USERS = "create its users and run kv auth enable there";

    /** Returns the gap, unless the copy allows it. A site that does not report its certificates is not held to them. */
    public static Optional<ProtectionGap> of(Protection source, Protection copy) {
        boolean users = source.getUsers() && !copy.getUsers();
        boolean certificates = source.getCertificates() && copy.hasCertificates() && !copy.getCertificates();
        return (users || certificates) && !copy.getAllowsOpen()
                ? Optional.of(new ProtectionGap(users, certificates))
                : Optional.empty();
    }

    /** Returns a line for the operator if either of two sites that share a prefix is less protected than the other. */
    public static Optional<String> ofPeers(String name, Protection site, String otherName, Protection other) {
        return ofPeer(name, site, otherName, other).or(() -> ofPeer(otherName, other, name, site));
    }

    private static Optional<String> ofPeer(String sourceName, Protection source, String copyName, Protection copy) {
        return of(source, copy)
                .map(gap -> gap.describe(sourceName, copyName) + ", where anybody can read and change shared keys: "
                        + gap.steps(copyName, CREATE_USERS));
    }

    /** Returns a clause such as "auth is enabled at the source but not at this site". */
    public String describe(String sourceName, String copyName) {
        List<String> missing = new ArrayList<>();
        if (users) {
            missing.add("auth is enabled");
        }
        if (certificates) {
            missing.add("client certificates are required");
        }
        return String.join(" and ", missing) + " at " + sourceName + " but not at " + copyName;
    }

    /** Returns what the operator must do at the site that has the gap. */
    public String steps(String copyName, String forUsers) {
        List<String> steps = new ArrayList<>();
        if (certificates) {
            steps.add("start its members with https:// client URLs, --cert-file, --key-file and --trusted-ca-file");
        }
        if (users) {
            steps.add(forUsers);
        }
        return "to protect " + copyName + ", " + String.join(", then ", steps)
                + "; to leave it open, start its members with --site-allow-open";
    }
}
