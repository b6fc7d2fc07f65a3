package io.lockstep.cli.output;

import io.lockstep.node.archive.RestorableRange;
import io.lockstep.node.archive.read.AuditRecord;
import io.lockstep.proto.time.TimestampFormat;

/** The lines of {@code kv archive}: plain, or one JSON object each. Only commands that have the server's classes use it. */
public record ArchivePrinter(boolean json) {
    public void restorableRange(OutputBuffer out, RestorableRange range, long bytes) {
        String from = TimestampFormat.of(range.first().millis());
        String until = TimestampFormat.of(range.endMillis());
        String cluster = Long.toHexString(range.first().run().clusterId());
        if (json) {
            out.line(new JsonObjectBuilder()
                    .text("from", from)
                    .text("until", until)
                    .number("from_revision", range.first().revision())
                    .number("until_revision", range.last().revision())
                    .text("cluster", cluster)
                    .text("folder", range.first().run().chain())
                    .number("bases", range.bases().size())
                    .number("bytes", bytes)
                    .toString());
            return;
        }
        out.line("restorable from " + from + " (revision " + range.first().revision() + ") to " + until + " (revision "
                + range.last().revision() + ")");
        out.line("  cluster " + cluster + ", " + range.bases().size()
                + (range.bases().size() == 1 ? " base, " : " bases, ") + GoStyleFormat.size(bytes) + " in "
                + range.first().run().chain() + "/");
    }

    public void request(OutputBuffer out, AuditRecord auditRecord) {
        String time = TimestampFormat.of(auditRecord.millis());
        if (json) {
            JsonObjectBuilder line = new JsonObjectBuilder()
                    .text("time", time)
                    .text("author", auditRecord.author())
                    .text("action", auditRecord.action());
            if (!auditRecord.key().isEmpty()) {
                line.textOrBytes("key", auditRecord.key());
            }
            out.line((auditRecord.end().isEmpty() ? line : line.textOrBytes("end", auditRecord.end()))
                    .text("subject", auditRecord.subject())
                    .toString());
        } else {
            out.line(time + "\t" + LsAndHistoryPrinter.author(auditRecord.author()) + "\t" + auditRecord.action() + "\t"
                    + auditRecord.details());
        }
    }
}
