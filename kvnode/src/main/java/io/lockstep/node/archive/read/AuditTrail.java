package io.lockstep.node.archive.read;

import com.google.common.collect.Range;
import io.lockstep.node.apply.ApplyException;
import io.lockstep.node.apply.Author;
import io.lockstep.node.apply.LogEntry;
import io.lockstep.node.archive.Catalog;
import io.lockstep.node.archive.Name;
import io.lockstep.node.backup.ReadListener;
import io.lockstep.proto.archive.ArchivedEntry;
import io.lockstep.proto.failure.Reason;
import io.lockstep.proto.log.CommandBatch;
import io.lockstep.proto.time.Times;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Lists the requests in an archive's log. Whether one was rejected, or which branch it took, is not in the log. */
public final class AuditTrail {
    /** A segment may hold entries from a little after the time that it completes. */
    private static final long LATE_MILLIS = 60_000;

    private AuditTrail() {}

    /** Passes on the requests from one time to another, both included, and warns where some are missing. */
    public static void read(Archive archive, Range<Long> millis, Consumer<Request> reader, ReadListener listener)
            throws IOException {
        Catalog catalog = archive.catalog();
        List<Name> all = catalog.segments();
        List<Name> wanted = all.stream()
                .filter(name -> name.millis() >= millis.lowerEndpoint() - LATE_MILLIS)
                .filter(name -> catalog.before(name).map(Name::millis).orElse(0L) <= millis.upperEndpoint())
                .toList();
        long total = catalog.bytes(wanted.stream());
        long done = 0;
        try (Downloads downloads = new Downloads(archive.vault, wanted)) {
            for (Name name : wanted) {
                listener.progress("reading the log", done, total);
                if (catalog.before(name).isEmpty() && !name.equals(all.get(0)) && millis.contains(name.millis())) {
                    listener.warning("the log has a gap before " + Times.of(name.millis())
                            + ", or another cluster's begins there");
                }
                for (ArchivedEntry entry : downloads.segment(name).getEntriesList()) {
                    read(entry, request -> {
                        if (millis.contains(request.millis())) {
                            reader.accept(request);
                        }
                    });
                }
                done += catalog.bytes(Stream.of(name));
            }
        }
    }

    private static void read(ArchivedEntry entry, Consumer<Request> reader) throws IOException {
        try {
            CommandBatch batch = LogEntry.decode(entry.getData().asReadOnlyByteBuffer());
            batch.getCommandsList()
                    .forEach(command -> new Requests(batch.getTimeMillis(), Author.of(command), reader).of(command));
        } catch (ApplyException e) {
            throw new IOException(Reason.of(e), e);
        }
    }
}
