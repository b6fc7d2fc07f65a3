package io.lockstep.cli.archive;

import com.google.common.collect.Range;
import io.lockstep.cli.command.Console;
import io.lockstep.cli.output.ArchiveLines;
import io.lockstep.cli.output.SitePrinter;
import io.lockstep.cli.output.Text;
import io.lockstep.cli.usage.Bytes;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.client.KeyRange;
import io.lockstep.node.archive.Name;
import io.lockstep.node.archive.Stretch;
import io.lockstep.node.archive.read.AuditTrail;
import io.lockstep.node.archive.read.Request;
import io.lockstep.node.archive.read.Verification;
import io.lockstep.proto.failure.Reason;
import io.lockstep.proto.text.ShellWord;
import io.lockstep.proto.time.Times;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Does the work of the commands of {@code kv archive}. Each method returns an exit code. */
record Inspection(String url, @Nullable String keyFile, Console console) {
    int status(boolean json) {
        return Archives.use(url, keyFile, console, (archive, listener) -> {
            long endMillis = 0;
            for (Stretch stretch : archive.stretches()) {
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
            if (!json) {
                say("the newest time is "
                        + SitePrinter.number(Math.max(0, System.currentTimeMillis() - endMillis) / 1000) + " s ago");
            }
            return report(archive.stranded().stream().toList());
        });
    }

    int verify(long fromMillis) {
        return Archives.use(url, keyFile, console, (archive, listener) -> {
            List<String> faults = new ArrayList<>(archive.holes(fromMillis));
            archive.stranded().ifPresent(faults::add);
            List<Stretch> stretches = archive.stretches().stream()
                    .filter(stretch -> stretch.endMillis() >= fromMillis)
                    .map(stretch -> stretch.from(fromMillis))
                    .toList();
            if (stretches.isEmpty() && faults.isEmpty()) {
                faults.add("it has nothing since " + Times.of(fromMillis) + ": see the leader's log");
            }
            for (Stretch stretch : stretches) {
                try (Scratch scratch = new Scratch(Scratch.standardParent(console), console)) {
                    long revision = Verification.of(archive, stretch, scratch.path, listener);
                    say("verified from " + Times.of(stretch.first().millis()) + " to " + Times.of(stretch.endMillis())
                            + ", up to revision " + revision);
                } catch (IOException failed) {
                    faults.add(Reason.of(failed));
                }
            }
            return report(faults);
        });
    }

    /** @param keys null for all requests, also those without a key */
    int log(Range<Long> millis, @Nullable KeyRange keys, boolean json) {
        return Archives.use(url, keyFile, console, (archive, listener) -> {
            AtomicBoolean isEmpty = new AtomicBoolean(true);
            Consumer<Request> reader = request -> {
                if (keys == null || request.touches(keys.key(), keys.end())) {
                    isEmpty.set(false);
                    print(out -> new ArchiveLines(json).request(out, request));
                }
            };
            AuditTrail.read(archive, millis, reader, listener);
            if (isEmpty.get()) {
                console.note("the archive has no such request");
            }
            return report(archive.holes(millis.lowerEndpoint()));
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
