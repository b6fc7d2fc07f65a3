package io.lockstep.node.datadir.recover;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * The archive that a member's settings name.
 *
 * @param url empty if they name none
 * @param keyFile empty if they name none
 */
public record ArchiveLocation(String url, String keyFile) {
    public static final ArchiveLocation NONE = new ArchiveLocation("", "");

    /**
     * Returns the archive that the settings on this machine name, or else the one that a report among the files names.
     */
    public static ArchiveLocation first(List<ArchiveLocation> own, List<Path> files) throws IOException {
        List<ArchiveLocation> all = new ArrayList<>(own);
        for (Path file : files) {
            if (SurvivingReplica.isReport(file)) {
                var report = SurvivingReplica.parse(file);
                all.add(new ArchiveLocation(report.getArchive(), report.getArchiveKeyFile()));
            }
        }
        return new ArchiveLocation(first(all, ArchiveLocation::url), first(all, ArchiveLocation::keyFile));
    }

    private static String first(List<ArchiveLocation> all, Function<ArchiveLocation, String> part) {
        return all.stream()
                .map(part)
                .filter(text -> !text.isEmpty())
                .findFirst()
                .orElse("");
    }
}
