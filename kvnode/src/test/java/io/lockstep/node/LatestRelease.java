package io.lockstep.node;

import io.lockstep.node.base.version.Version;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/**
 * The newest release in the changelog, apart from the version that is being built. It changes as soon as the next
 * version begins, so the tests that use it fail until that release has its commit and its sample.
 */
public record LatestRelease(String version, String commit) {
    private static final Path CHANGELOG = Path.of("../CHANGELOG.md");
    private static final Pattern SECTION = Pattern.compile("(?m)^## (\\d+\\.\\d+\\.\\d+).*(?:\\s+Commit `(\\w+)`)?");

    public static LatestRelease read() throws IOException {
        MatchResult section = SECTION.matcher(Files.readString(CHANGELOG))
                .results()
                .filter(each -> !each.group(1).equals(Version.TEXT.replace("-SNAPSHOT", "")))
                .findFirst()
                .orElseThrow();
        String version = section.group(1);
        return new LatestRelease(
                version,
                Objects.requireNonNull(section.group(2), "name the commit of " + version + " in the changelog"));
    }

    /** Returns the level of a cluster that this release has bootstrapped, which is the highest that it supports. */
    public int featureLevel() throws IOException {
        String sample = "/stored-by-" + commit + ".zip.gz";
        try (InputStream file = Objects.requireNonNull(
                        getClass().getResourceAsStream(sample), "make " + sample + " with StoredSample");
                ZipInputStream in = new ZipInputStream(new GZIPInputStream(file))) {
            for (ZipEntry entry = in.getNextEntry(); entry != null; entry = in.getNextEntry()) {
                if (entry.getName().equals("stopped/state/FORMAT")) {
                    String format = new String(in.readAllBytes(), StandardCharsets.UTF_8);
                    // Level 1 has the format 2.
                    return Integer.parseInt(format.replace("lockstep-state", "").strip()) - 1;
                }
            }
        }
        throw new AssertionError(sample + " has no state");
    }
}
