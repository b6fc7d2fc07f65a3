package io.lockstep.node.archive.read;

import io.lockstep.node.archive.LogBranch;
import io.lockstep.node.archive.ObjectName;
import io.lockstep.node.archive.plan.LogExcerpt;
import io.lockstep.node.datadir.backup.ReadProgressListener;
import io.lockstep.node.state.apply.ApplyException;
import io.lockstep.node.state.apply.CommandAuthor;
import io.lockstep.node.state.apply.LogEntryDecoder;
import io.lockstep.proto.archive.ArchivedEntry;
import io.lockstep.proto.failure.ExceptionMessages;
import io.lockstep.proto.log.CommandBatch;
import io.lockstep.proto.time.TimestampFormat;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Lists the requests in an archive's log. Whether one was rejected, or which branch it took, is not in the log. */
public final class AuditTrail {
    private AuditTrail() {}

    /** Passes on the audit records of the excerpts, and warns between one excerpt and the next. */
    public static void read(
            ArchiveReader archive,
            List<LogExcerpt> excerpts,
            Consumer<AuditRecord> reader,
            ReadProgressListener listener)
            throws IOException {
        long total = archive.catalog().bytes(excerpts.stream().flatMap(excerpt -> excerpt.segments().stream()));
        long done = 0;
        List<LogBranch> listed = new ArrayList<>();
        for (LogExcerpt excerpt : excerpts) {
            List<ObjectName> all = excerpt.segments();
            long shared = all.stream()
                    .takeWhile(name -> listed.stream().anyMatch(branch -> branch.has(name)))
                    .count();
            List<ObjectName> wanted = all.subList((int) shared, all.size());
            if (!listed.isEmpty() && !wanted.isEmpty()) {
                listener.warning("the log has a gap before "
                        + TimestampFormat.of(wanted.get(0).millis()) + ", or another cluster's begins there");
            }
            listed.add(excerpt.branch());
            try (ObjectPrefetcher prefetcher = new ObjectPrefetcher(archive.archiveStore, wanted)) {
                for (ObjectName name : wanted) {
                    listener.progress("reading the log", done, total);
                    for (ArchivedEntry entry : prefetcher.segment(name).getEntriesList()) {
                        if (entry.getIndex() > excerpt.afterIndex() && entry.getIndex() <= excerpt.lastIndex()) {
                            read(entry, reader);
                        }
                    }
                    done += archive.catalog().bytes(Stream.of(name));
                }
            }
        }
    }

    static void read(ArchivedEntry entry, Consumer<AuditRecord> reader) throws IOException {
        CommandBatch batch = decode(entry);
        batch.getCommandsList()
                .forEach(command ->
                        new AuditRecordExtractor(batch.getTimeMillis(), CommandAuthor.of(command), reader).of(command));
    }

    static CommandBatch decode(ArchivedEntry entry) throws IOException {
        try {
            return LogEntryDecoder.decode(entry.getData().asReadOnlyByteBuffer());
        } catch (ApplyException e) {
            throw new IOException(ExceptionMessages.of(e), e);
        }
    }
}
