package io.lockstep.node.state.mvcc;

import com.google.common.base.Utf8;
import io.lockstep.api.mvcc.Event;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.StandardCharsets;

/**
 * Who made a change, and when. A stamp is excluded from all size limits and hashes (invariant A6).
 *
 * @param millis the leader's wall clock time; 0 if it is unknown
 * @param author such as "user ada"; empty if it is unknown. A long one is truncated, since each change stores it
 */
public record ChangeStamp(long millis, String author) {
    public static final ChangeStamp UNKNOWN = new ChangeStamp(0, "");

    private static final int MAX_AUTHOR_BYTES = 76;
    private static final String CUT = "...";

    /** The largest stored size. */
    static final int MAX_BYTES = Long.BYTES + 1 + MAX_AUTHOR_BYTES;

    public ChangeStamp {
        author = shortened(author);
    }

    /** Cuts an author to the stored size, between two characters. */
    public static String shortened(String author) {
        if (Utf8.encodedLength(author) <= MAX_AUTHOR_BYTES) {
            return author;
        }
        CharBuffer text = CharBuffer.wrap(author);
        StandardCharsets.UTF_8.newEncoder().encode(text, ByteBuffer.allocate(MAX_AUTHOR_BYTES - CUT.length()), true);
        return author.substring(0, text.position()) + CUT;
    }

    public static ChangeStamp of(Event event) {
        return new ChangeStamp(event.getTimeMillis(), event.getAuthor());
    }

    public boolean isKnown() {
        return millis != 0;
    }

    int storedBytes() {
        return isKnown() ? Long.BYTES + 1 + Utf8.encodedLength(author) : 0;
    }

    void writeTo(ByteBuffer row) {
        byte[] name = author.getBytes(StandardCharsets.UTF_8);
        row.putLong(millis).put((byte) name.length).put(name);
    }

    static ChangeStamp readFrom(ByteBuffer row) {
        long millis = row.getLong();
        byte[] name = new byte[row.get()];
        row.get(name);
        return new ChangeStamp(millis, new String(name, StandardCharsets.UTF_8));
    }

    /** Returns the size of the stamp that is stored at this offset. */
    static int storedBytesAt(byte[] row, int offset) {
        return Long.BYTES + 1 + row[offset + Long.BYTES];
    }
}
