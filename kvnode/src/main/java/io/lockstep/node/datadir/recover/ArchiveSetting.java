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
public record ArchiveSetting(String url, String keyFile) {
    public static final ArchiveSetting NONE = new ArchiveSetting("", "");

    /** Returns what the settings on this machine name, or else the reports among the files. */
    public static ArchiveSetting first(List<ArchiveSetting> own, List<Path> files) throws IOException {
        List<ArchiveSetting> all = new ArrayList<>(own);
        for (Path file : files) {
            if (DataCopy.isReport(file)) {
                var report = DataCopy.parse(file);
                all.add(new ArchiveSetting(report.getArchive(), report.getArchiveKeyFile()));
            }
        }
        return new ArchiveSetting(first(all, ArchiveSetting::url), first(all, ArchiveSetting::keyFile));
    }

    private static String first(List<ArchiveSetting> all, Function<ArchiveSetting, String> part) {
        return all.stream()
                .map(part)
                .filter(text -> !text.isEmpty())
                .findFirst()
                .orElse("");
    }
}
