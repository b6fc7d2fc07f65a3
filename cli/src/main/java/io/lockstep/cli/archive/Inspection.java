package io.lockstep.cli.archive;

import io.lockstep.cli.admin.ArchiveNote;
import io.lockstep.cli.command.Console;
import io.lockstep.cli.output.ArchiveLines;
import io.lockstep.cli.output.SitePrinter;
import io.lockstep.cli.output.Text;
import io.lockstep.cli.usage.Bytes;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.client.KeyRange;
import io.lockstep.node.archive.Name;
import io.lockstep.node.archive.Stretch;
import io.lockstep.node.archive.plan.Coverage;
import io.lockstep.node.archive.plan.Excerpt;
import io.lockstep.node.archive.plan.Moment;
import io.lockstep.node.archive.plan.PlanRefusedException;
import io.lockstep.node.archive.plan.Planner;
import io.lockstep.node.archive.read.AuditTrail;
import io.lockstep.node.archive.read.Request;
import io.lockstep.node.archive.read.Verification;
import io.lockstep.node.base.position.TimeToPosition;
import io.lockstep.proto.failure.Reason;
import io.lockstep.proto.text.ShellWord;
import io.lockstep.proto.time.Times;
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
record Inspection(String url, @Nullable String keyFile, Console console) {
    int status(boolean json) {
        return Archives.use(url, keyFile, console, (archive, listener) -> {
            Planner planner = archive.planner();
            long endMillis = 0;
            List<Stretch> stretches = planner.stretches();
            for (Stretch stretch : stretches) {
                if (endMillis != 0 && endMillis < stretch.first().millis() && !json) {
                    say("gap from " + Times.of(endMillis) + " to "
                            + Times.of(stretch.first().millis()));
                }
                long bytes = archive.catalog()
                        .bytes(Stream.concat(
                                stretch.bases().stream().flatMap(Name::pieces), stretch.segments().stream()));
                print(out -> new ArchiveLines(json).stretch(out, stretch, bytes));
                endMillis = Math.max(endMillis, stretch.endMillis());
            }
            for (Stretch stretch : stretches) {
                archive.tryKey(stretch.bases().get(0));
                archive.tryKey(stretch.last());
            }
            if (!json && stretches.stream().allMatch(Inspection::endsInTheFuture)) {
                say("the newest time is in the future");
            } else if (!json) {
                say("the newest time is " + SitePrinter.number(ageMillis(stretches) / 1000) + " s ago");
            }
            planner.warnings().forEach(console::note);
            Optional<PlanRefusedException> refusal = refusalOfLatest(planner);
            if (refusal.filter(why -> why.why() == PlanRefusedException.Why.UNKNOWN_HISTORY)
                    .isPresent()) {
                console.note("the archive has several logs: \"kv archive verify\" tells whether they are one history");
                return CommandFailed.DONE;
            }
            return report(refusal.map(Reason::of).stream().toList());
        });
    }

    private static boolean endsInTheFuture(Stretch stretch) {
        return TimeToPosition.isFuture(stretch.endMillis(), System.currentTimeMillis());
    }

    /**
     * Returns the age of the newest restorable time. It ignores times in the future, which would hide that the others
     * are old, and returns 0 if there is no other.
     */
    private static long ageMillis(List<Stretch> stretches) {
        long now = System.currentTimeMillis();
        return stretches.stream()
                .filter(stretch -> !endsInTheFuture(stretch))
                .mapToLong(stretch -> Math.max(0, now - stretch.endMillis()))
                .min()
                .orElse(0);
    }

    private Optional<PlanRefusedException> refusalOfLatest(Planner planner) throws IOException {
        try {
            planner.plan(Moment.LATEST, "", console::note);
            return Optional.empty();
        } catch (PlanRefusedException refused) {
            return Optional.of(refused);
        }
    }

    int verify(Asked since) {
        return Archives.use(url, keyFile, console, (archive, listener) -> {
            try (Scratch scratch = new Scratch(Scratch.standardParent(console), console)) {
                Planner planner = archive.planner(scratch.path, listener);
                planner.warnings().forEach(console::note);
                Coverage coverage = planner.coverage(since.moment());
                List<String> faults = new ArrayList<>(coverage.holes(Moment.LATEST));
                if (!since.equals(Asked.START)) {
                    faults.addAll(coverage.gaps());
                }
                for (Stretch stretch : coverage.stretches()) {
                    try {
                        long revision = Verification.of(archive, stretch, scratch.path, listener);
                        say("verified from " + Times.of(stretch.first().millis()) + " to "
                                + Times.of(stretch.endMillis()) + ", up to revision " + revision);
                    } catch (IOException failed) {
                        faults.add(Reason.of(failed));
                    }
                }
                refusalOfLatest(planner).map(Reason::of).ifPresent(faults::add);
                if (coverage.stretches().isEmpty() && faults.isEmpty()) {
                    faults.add("it has nothing since " + since.moment() + ": see the leader's log");
                }
                long ageMillis = ageMillis(coverage.stretches());
                if (ageMillis > ArchiveNote.MAX_LAG_MILLIS) {
                    console.note("the archive has no changes from the last " + SitePrinter.number(ageMillis / 60_000)
                            + " minutes: if the cluster runs, see \"kv status\"");
                }
                return report(faults);
            }
        });
    }

    /** @param keys null for all requests, also those without a key */
    int log(Asked since, Asked until, @Nullable KeyRange keys, boolean json) {
        return Archives.use(url, keyFile, console, (archive, listener) -> {
            AtomicBoolean isEmpty = new AtomicBoolean(true);
            Consumer<Request> reader = request -> {
                if (keys == null || request.touches(keys.key(), keys.end())) {
                    isEmpty.set(false);
                    print(out -> new ArchiveLines(json).request(out, request));
                }
            };
            try (Scratch scratch = since.revision() > 0 || until.revision() > 0
                    ? new Scratch(Scratch.standardParent(console), console)
                    : null) {
                Planner planner = scratch == null ? archive.planner() : archive.planner(scratch.path, listener);
                List<Excerpt> excerpts = planner.excerpts(since.moment(), until.moment(), console::note);
                if (!since.equals(Asked.START)
                        && !excerpts.isEmpty()
                        && excerpts.get(0).afterIndex() < 0) {
                    console.note("the archive's log begins later than --since, at "
                            + excerpts.get(0).branch().first().inWords());
                }
                AuditTrail.read(archive, excerpts, reader, listener);
                if (isEmpty.get()) {
                    console.note("the archive has no such request");
                }
                return report(planner.coverage(since.moment()).holes(until.moment()));
            }
        });
    }

    private int report(List<String> faults) {
        faults.stream()
                .distinct()
                .forEach(fault -> console.error("the archive " + ShellWord.of(Bytes.text(url)) + ": " + fault));
        return faults.isEmpty() ? CommandFailed.DONE : CommandFailed.FAILED;
    }

    private void say(String line) {
        print(out -> out.line(line));
    }

    private void print(Consumer<Text> lines) {
        Text text = console.text();
        lines.accept(text);
        try {
            text.writeTo(console.out());
        } catch (IOException closed) {
            throw new UncheckedIOException(closed);
        }
    }
}
