package io.lockstep.cli.keys;

import io.lockstep.api.RangeRequest;
import io.lockstep.cli.usage.CommandFailed;
import picocli.CommandLine.Option;

/** The options that select keys by their revisions. As in etcdctl, 0 or less means no bound. */
final class RevisionFilterOptions {
    @Option(names = "--min-create-rev", paramLabel = "N", description = "Only keys created at this revision or later.")
    long minCreate;

    @Option(
            names = "--max-create-rev",
            paramLabel = "N",
            description = "Only keys created at this revision or earlier.")
    long maxCreate;

    @Option(
            names = "--min-mod-rev",
            paramLabel = "N",
            description = "Only keys last changed at this revision or later.")
    long minMod;

    @Option(
            names = "--max-mod-rev",
            paramLabel = "N",
            description = "Only keys last changed at this revision or earlier.")
    long maxMod;

    void check() {
        requireOrder("create", minCreate, maxCreate);
        requireOrder("mod", minMod, maxMod);
    }

    private static void requireOrder(String kind, long min, long max) {
        if (max > 0 && min > max) {
            throw CommandFailed.usage("--min-" + kind + "-rev is " + min + ", which is above --max-" + kind + "-rev "
                    + max + ": swap them");
        }
    }

    boolean isAnyGiven() {
        return minCreate > 0 || maxCreate > 0 || minMod > 0 || maxMod > 0;
    }

    RangeRequest addTo(RangeRequest request) {
        return request.toBuilder()
                .setMinCreateRevision(Math.max(0, minCreate))
                .setMaxCreateRevision(Math.max(0, maxCreate))
                .setMinModRevision(Math.max(0, minMod))
                .setMaxModRevision(Math.max(0, maxMod))
                .build();
    }
}
