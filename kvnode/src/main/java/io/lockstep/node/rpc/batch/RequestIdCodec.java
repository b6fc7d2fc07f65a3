package io.lockstep.node.rpc.batch;

import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.proto.log.NumberedBatch;
import io.lockstep.proto.write.BatchRequest;
import io.lockstep.proto.write.RequestId;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;

/** Formats and parses tickets and request ids. */
public final class RequestIdCodec {
    private static final Pattern TICKET = Pattern.compile("([0-9a-f]{1,16})-(\\d{1,18})");
    private static final Pattern WRITER = Pattern.compile("[\\w-]{8,64}");
    private static final Pattern HEADER = Pattern.compile("([^/]*)/([^/]*)(?:/(\\d{1,18}))?");
    private static final int SHOWN_CHARS = 100;

    private RequestIdCodec() {}

    public static String ticket(long timeline, long position) {
        return Long.toHexString(timeline) + "-" + position;
    }

    /** Parses the value of {@code lockstep-request-id}. */
    static RequestId parse(String header) {
        Matcher parts = HEADER.matcher(header);
        require(parts.matches(), "lockstep-request-id", header, "is neither TICKET/WRITER nor TICKET/WRITER/SEQUENCE");
        String sequence = parts.group(3);
        return RequestId.newBuilder()
                .setTicket(parts.group(1))
                .setWriter(parts.group(2))
                .setSequence(sequence == null ? 1 : Long.parseLong(sequence))
                .build();
    }

    /** Returns the command for a request, still without its writes. */
    public static NumberedBatch.Builder numbered(BatchRequest request) {
        RequestId id = request.getId();
        Matcher ticket = TICKET.matcher(id.getTicket());
        long timeline = ticket.matches() ? Long.parseUnsignedLong(ticket.group(1), 16) : 0;
        require(timeline != 0, "the ticket", id.getTicket(), "is not an answer of /v3/writes/ticket");
        require(
                WRITER.matcher(id.getWriter()).matches(),
                "the writer",
                id.getWriter(),
                "must have 8 to 64 letters, digits, - or _: use a random UUID");
        require(id.getSequence() > 0, "the sequence number", id.getSequence(), "must be at least 1");
        return NumberedBatch.newBuilder()
                .setTimeline(timeline)
                .setPosition(Long.parseLong(ticket.group(2)))
                .setWriter(id.getWriter())
                .setSequence(id.getSequence())
                .setChecksum(checksum(request, timeline));
    }

    /** Includes the timeline, because the row of an earlier timeline may describe writes that were lost. */
    private static int checksum(BatchRequest request, long timeline) {
        CRC32C checksum = new CRC32C();
        request.getWritesList().forEach(write -> checksum.update(write.toByteArray()));
        return (int) checksum.getValue() ^ Long.hashCode(timeline);
    }

    private static void require(boolean valid, String what, Object value, String why) {
        if (!valid) {
            String text = value.toString();
            throw new KvException.Rejected(
                    KvError.BATCH_INVALID,
                    what + " \"" + text.substring(0, Math.min(text.length(), SHOWN_CHARS)) + "\" " + why);
        }
    }
}
