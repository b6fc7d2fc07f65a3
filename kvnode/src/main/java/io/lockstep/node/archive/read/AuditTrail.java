package io.lockstep.node.archive.read;

import io.lockstep.node.archive.Branch;
import io.lockstep.node.archive.Name;
import io.lockstep.node.archive.plan.Excerpt;
import io.lockstep.node.datadir.backup.ReadListener;
import io.lockstep.node.state.apply.ApplyException;
import io.lockstep.node.state.apply.Author;
import io.lockstep.node.state.apply.LogEntry;
import io.lockstep.proto.archive.ArchivedEntry;
import io.lockstep.proto.failure.Reason;
import io.lockstep.proto.log.CommandBatch;
import io.lockstep.proto.time.Times;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Lists the requests in an archive's log. Whether one was rejected, or which branch it took, is not in the log. */
public final class AuditTrail {
    private AuditTrail() {}

    /** Passes on the requests of some excerpts, and warns between two of them. */
    public static void read(Archive archive, List<Excerpt> excerpts, Consumer<Request> reader, ReadListener listener)
            throws IOException {
        long total = archive.catalog().bytes(excerpts.stream().flatMap(excerpt -> excerpt.segments().stream()));
        long done = 0;
        List<Branch> listed = new ArrayList<>();
        for (Excerpt excerpt : excerpts) {
            List<Name> all = excerpt.segments();
            long shared = all.stream()
                    .takeWhile(name -> listed.stream().anyMatch(branch -> branch.has(name)))
                    .count();
            List<Name> wanted = all.subList((int) shared, all.size());
            if (!listed.isEmpty() && !wanted.isEmpty()) {
                listener.warning("the log has a gap before "
                        + Times.of(wanted.get(0).millis()) + ", or another cluster's begins there");
            }
            listed.add(excerpt.branch());
            try (Downloads downloads = new Downloads(archive.vault, wanted)) {
                for (Name name : wanted) {
                    listener.progress("reading the log", done, total);
                    for (ArchivedEntry entry : downloads.segment(name).getEntriesList()) {
                        if (entry.getIndex() > excerpt.afterIndex() && entry.getIndex() <= excerpt.lastIndex()) {
                            read(entry, reader);
                        }
                    }
                    done += archive.catalog().bytes(Stream.of(name));
                }
            }
        }
    }

    static void read(ArchivedEntry entry, Consumer<Request> reader) throws IOException {
        CommandBatch batch = decode(entry);
        batch.getCommandsList()
                .forEach(command -> new Requests(batch.getTimeMillis(), Author.of(command), reader).of(command));
    }

    static CommandBatch decode(ArchivedEntry entry) throws IOException {
        try {
            return LogEntry.decode(entry.getData().asReadOnlyByteBuffer());
        } catch (ApplyException e) {
            throw new IOException(Reason.of(e), e);
        }
    }
}
