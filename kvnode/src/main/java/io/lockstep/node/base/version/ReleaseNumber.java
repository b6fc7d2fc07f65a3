package io.lockstep.node.base.version;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The first two numbers of a version. They decide which members work together, so a release's snapshots and patches
 * count as that release.
 */
public record ReleaseNumber(int major, int minor) {
    /** The oldest release that a member works with. Its highest feature level is the lowest at which a cluster serves. */
    public static final ReleaseNumber PREVIOUS = new ReleaseNumber(0, 9);

    private static final Pattern VERSION = Pattern.compile("(\\d{1,9})\\.(\\d{1,9})\\..*");

    /** Returns the release of a version such as "0.10.0-SNAPSHOT"; empty if the text is no version. */
    public static Optional<ReleaseNumber> of(String version) {
        Matcher numbers = VERSION.matcher(version);
        return numbers.matches()
                ? Optional.of(new ReleaseNumber(Integer.parseInt(numbers.group(1)), Integer.parseInt(numbers.group(2))))
                : Optional.empty();
    }

    /** The release of this software. */
    public static ReleaseNumber own() {
        return of(Version.TEXT).orElseThrow();
    }

    /** Whether the version belongs to an earlier release than this one. False if the text is no version. */
    public boolean isNewerThan(String version) {
        return of(version)
                .filter(other -> major == other.major ? minor > other.minor : major > other.major)
                .isPresent();
    }

    @Override
    public String toString() {
        return major + "." + minor + ".0";
    }
}
