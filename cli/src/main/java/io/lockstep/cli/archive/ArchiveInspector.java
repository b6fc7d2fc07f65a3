package io.lockstep.cli.archive;

import io.lockstep.cli.admin.ArchiveLagWarning;
import io.lockstep.cli.command.Console;
import io.lockstep.cli.output.ArchivePrinter;
import io.lockstep.cli.output.OutputBuffer;
import io.lockstep.cli.output.SitePrinter;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.cli.usage.RawArgumentBytes;
import io.lockstep.client.KeyRange;
import io.lockstep.node.archive.ObjectName;
import io.lockstep.node.archive.RestorableRange;
import io.lockstep.node.archive.plan.LogCoverage;
import io.lockstep.node.archive.plan.LogExcerpt;
import io.lockstep.node.archive.plan.PlanRefusedException;
import io.lockstep.node.archive.plan.RestoreCoverage;
import io.lockstep.node.archive.plan.RestorePlanner;
import io.lockstep.node.archive.plan.RestoreTarget;
import io.lockstep.node.archive.read.ArchiveVerifier;
import io.lockstep.node.archive.read.AuditRecord;
import io.lockstep.node.archive.read.AuditTrail;
import io.lockstep.node.base.position.TimeToLogPosition;
import io.lockstep.proto.failure.ExceptionMessages;
import io.lockstep.proto.text.ShellQuoting;
import io.lockstep.proto.time.TimestampFormat;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Implements {@code kv archive status}, {@code verify} and {@code log}. Each method returns an exit code. */
record ArchiveInspector(String url, @Nullable String keyFile, Console console) {
    int status(boolean json) {
        return ArchiveOpener.use(url, keyFile, console, (archive, listener) -> {
            RestorePlanner planner = archive.planner();
            long endMillis = 0;
            List<RestorableRange> ranges = planner.restorableRanges();
            for (RestorableRange range : ranges) {
                if (endMillis != 0 && endMillis < range.first().millis() && !json) {
                    say("gap from " + TimestampFormat.of(endMillis) + " to "
                            + TimestampFormat.of(range.first().millis()));
                }
                long bytes = archive.catalog()
                        .bytes(Stream.concat(
                                range.bases().stream().flatMap(ObjectName::pieces), range.segments().stream()));
                print(out -> new ArchivePrinter(json).restorableRange(out, range, bytes));
                endMillis = Math.max(endMillis, range.endMillis());
            }
            for (RestorableRange range : ranges) {
                archive.tryKey(range.bases().get(0));
                archive.tryKey(range.last());
            }
            if (!json && ranges.stream().allMatch(ArchiveInspector::endsInTheFuture)) {
                say("the newest time is in the future");
            } else if (!json) {
                say("the newest time is " + SitePrinter.number(ageMillis(ranges) / 1000) + " s ago");
            }
            planner.warnings().forEach(console::note);
            Optional<PlanRefusedException> refusal = refusalOfLatest(planner);
            if (refusal.filter(why -> why.why() == PlanRefusedException.Why.UNKNOWN_HISTORY)
                    .isPresent()) {
                console.note("the archive has several logs: \"kv archive verify\" tells whether they are one history");
                return CommandFailed.DONE;
            }
            return report(refusal.map(ExceptionMessages::of).stream().toList());
        });
    }

    private static boolean endsInTheFuture(RestorableRange range) {
        return TimeToLogPosition.isFuture(range.endMillis(), System.currentTimeMillis());
    }

    /**
     * Returns the age of the newest restorable time, or 0 if there is none. It ignores ranges that end in the future,
     * which would hide that the others are old.
     */
    private static long ageMillis(List<RestorableRange> ranges) {
        long now = System.currentTimeMillis();
        return ranges.stream()
                .filter(range -> !endsInTheFuture(range))
                .mapToLong(range -> Math.max(0, now - range.endMillis()))
                .min()
                .orElse(0);
    }

    private Optional<PlanRefusedException> refusalOfLatest(RestorePlanner planner) throws IOException {
        try {
            planner.plan(RestoreTarget.LATEST, "", console::note);
            return Optional.empty();
        } catch (PlanRefusedException refused) {
            return Optional.of(refused);
        }
    }

    int verify(PointInTimeArgument since) {
        return ArchiveOpener.use(url, keyFile, console, (archive, listener) -> {
            try (ScratchDirectory scratch = new ScratchDirectory(ScratchDirectory.standardParent(console), console)) {
                RestorePlanner planner = archive.planner(scratch.path, listener);
                planner.warnings().forEach(console::note);
                planner.logCoverage().gaps(since.target(), RestoreTarget.LATEST).forEach(console::note);
                RestoreCoverage coverage = planner.coverage(since.target());
                List<String> faults = new ArrayList<>(coverage.holes(RestoreTarget.LATEST));
                if (!since.equals(PointInTimeArgument.START)) {
                    faults.addAll(coverage.gaps());
                }
                for (RestorableRange range : coverage.restorableRanges()) {
                    try {
                        long revision = ArchiveVerifier.of(archive, range, scratch.path, listener);
                        say("verified from " + TimestampFormat.of(range.first().millis()) + " to "
                                + TimestampFormat.of(range.endMillis()) + ", up to revision " + revision);
                    } catch (IOException failed) {
                        faults.add(ExceptionMessages.of(failed));
                    }
                }
                refusalOfLatest(planner).map(ExceptionMessages::of).ifPresent(faults::add);
                if (coverage.restorableRanges().isEmpty() && faults.isEmpty()) {
                    faults.add("it has nothing since " + since.target() + ": see the leader's log");
                }
                long ageMillis = ageMillis(coverage.restorableRanges());
                if (ageMillis > ArchiveLagWarning.MAX_LAG_MILLIS) {
                    Consumer<String> report = since.equals(PointInTimeArgument.START) ? console::note : faults::add;
                    report.accept("the last " + SitePrinter.number(ageMillis / 60_000)
                            + " minutes can't be restored: if the cluster runs, see \"kv status\"");
                }
                return report(faults);
            }
        });
    }

    /** @param keys null for all requests, also those without a key */
    int log(PointInTimeArgument since, PointInTimeArgument until, @Nullable KeyRange keys, boolean json) {
        return ArchiveOpener.use(url, keyFile, console, (archive, listener) -> {
            AtomicBoolean isEmpty = new AtomicBoolean(true);
            Consumer<AuditRecord> reader = auditRecord -> {
                if (keys == null || auditRecord.touches(keys.key(), keys.end())) {
                    isEmpty.set(false);
                    print(out -> new ArchivePrinter(json).request(out, auditRecord));
                }
            };
            try (ScratchDirectory scratch = since.revision() > 0 || until.revision() > 0
                    ? new ScratchDirectory(ScratchDirectory.standardParent(console), console)
                    : null) {
                RestorePlanner planner = scratch == null ? archive.planner() : archive.planner(scratch.path, listener);
                List<LogExcerpt> excerpts = planner.excerpts(since.target(), until.target(), console::note);
                if (!since.equals(PointInTimeArgument.START)
                        && !excerpts.isEmpty()
                        && excerpts.get(0).afterIndex() < 0) {
                    console.note("the archive's log begins later than --since, at "
                            + excerpts.get(0).branch().first().inWords());
                }
                AuditTrail.read(archive, excerpts, reader, listener);
                return reportUnseen(planner, since, until, isEmpty.get());
            }
        });
    }

    /** Says what the audit trail could not see. A gap is a failure if the user has asked for a span that overlaps it. */
    private int reportUnseen(
            RestorePlanner planner, PointInTimeArgument since, PointInTimeArgument until, boolean isEmpty)
            throws IOException {
        LogCoverage log = planner.logCoverage();
        if (isEmpty) {
            console.note("no such request was found in the archive: " + log.extent());
        } else if (log.endsBefore(until.target())) {
            console.note("the archive ends earlier than --until: " + log.extent());
        }
        List<String> faults = new ArrayList<>(planner.coverage(since.target()).holes(until.target()));
        boolean hasSpan = !since.equals(PointInTimeArgument.START) || !until.equals(PointInTimeArgument.LATEST);
        log.gaps(since.target(), until.target()).forEach(hasSpan ? faults::add : console::note);
        return report(faults);
    }

    private int report(List<String> faults) {
        faults.stream()
                .distinct()
                .forEach(fault ->
                        console.error("the archive " + ShellQuoting.of(RawArgumentBytes.text(url)) + ": " + fault));
        return faults.isEmpty() ? CommandFailed.DONE : CommandFailed.FAILED;
    }

    private void say(String line) {
        print(out -> out.line(line));
    }

    private void print(Consumer<OutputBuffer> lines) {
        OutputBuffer out = console.buffer();
        lines.accept(out);
        try {
            out.writeTo(console.out());
        } catch (IOException closed) {
            throw new UncheckedIOException(closed);
        }
    }
}
