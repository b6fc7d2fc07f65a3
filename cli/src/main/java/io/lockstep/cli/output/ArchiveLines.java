package io.lockstep.cli.output;

import com.google.protobuf.ByteString;
import io.lockstep.client.KeyRange;
import io.lockstep.node.archive.Stretch;
import io.lockstep.node.archive.read.Request;
import io.lockstep.proto.text.ShellWord;
import io.lockstep.proto.time.Times;

/** The lines of {@code kv archive}: plain, or one JSON object each. Only commands that have the server's classes use it. */
public record ArchiveLines(boolean json) {
    public void stretch(Text out, Stretch stretch, long bytes) {
        String from = Times.of(stretch.first().millis());
        String until = Times.of(stretch.endMillis());
        String cluster = Long.toHexString(stretch.first().run().clusterId());
        if (json) {
            out.line(new Json()
                    .text("from", from)
                    .text("until", until)
                    .number("from_revision", stretch.first().revision())
                    .number("until_revision", stretch.last().revision())
                    .text("cluster", cluster)
                    .text("folder", stretch.first().run().chain())
                    .number("bases", stretch.bases().size())
                    .number("bytes", bytes)
                    .toString());
            return;
        }
        out.line("restorable from " + from + " (revision " + stretch.first().revision() + ") to " + until
                + " (revision " + stretch.last().revision() + ")");
        out.line("  cluster " + cluster + ", " + stretch.bases().size()
                + (stretch.bases().size() == 1 ? " base, " : " bases, ") + Go.size(bytes) + " in "
                + stretch.first().run().chain() + "/");
    }

    public void request(Text out, Request request) {
        String time = Times.of(request.millis());
        if (json) {
            Json line = new Json()
                    .text("time", time)
                    .text("author", request.author())
                    .text("action", request.action());
            if (!request.key().isEmpty()) {
                line.textOrBytes("key", request.key());
            }
            out.line((request.end().isEmpty() ? line : line.textOrBytes("end", request.end()))
                    .text("subject", request.subject())
                    .toString());
        } else {
            out.line(time + "\t" + KeyLines.author(request.author()) + "\t" + request.action() + "\t"
                    + (request.key().isEmpty() ? request.subject() : keys(new KeyRange(request.key(), request.end()))));
        }
    }

    /** Writes a range as {@code kv del} takes it. */
    private static String keys(KeyRange range) {
        String key = ShellWord.of(range.key());
        if (range.equals(KeyRange.prefix(ByteString.EMPTY))) {
            return "'' --prefix";
        }
        if (range.equals(KeyRange.prefix(range.key()))) {
            return key + " --prefix";
        }
        return range.equals(KeyRange.from(range.key()))
                ? key + " --from-key"
                : range.end().isEmpty() ? key : key + " " + ShellWord.of(range.end());
    }
}
