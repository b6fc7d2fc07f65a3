package io.lockstep.client.internal.keys;

import com.google.protobuf.ByteString;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.RangeResponse;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.client.KeyRange;
import io.lockstep.client.internal.call.BlockingCallAdapter;
import io.lockstep.client.internal.call.RpcCaller;
import io.lockstep.proto.range.PageHeader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;

/**
 * Finds the children of a prefix without reading the keys below them. {@link #list} does the reads itself.
 * {@code kv ls} and the console do their own, and this class only chooses the ranges.
 *
 * <p>A page that ends at {@code a/b/1} continues at {@code a/b0}, the first key after the prefix {@code a/b/}. Each
 * page has {@link #KEYS_PER_CHILD} keys for each child of the previous page. So plain keys and small folders are read
 * in long pages, and a large subtree costs one short page.
 */
public final class PrefixChildrenScan {
    /** Reading this many keys costs less than the call that would skip them. */
    private static final int KEYS_PER_CHILD = 64;

    private static final int LARGEST_PAGE = 4096;

    /** @param isPrefix whether the name ends with the separator, and so stands for all keys below it */
    public record Child(ByteString name, boolean isPrefix) {}

    private final int prefixBytes;
    private final String separator;
    private final ByteString end;
    private ByteString from;
    private int limit = KEYS_PER_CHILD;
    private boolean isComplete;

    /** @param separator one char per byte; not empty */
    public PrefixChildrenScan(ByteString prefix, String separator) {
        KeyRange all = KeyRange.prefix(prefix);
        this.prefixBytes = prefix.size();
        this.separator = separator;
        this.from = all.key();
        this.end = all.end();
    }

    /** Returns the full names of all children, linearizably and as of one revision. Blocks. */
    public static List<ByteString> list(RpcCaller caller, ByteString prefix, LongConsumer onPageRevision) {
        PrefixChildrenScan scan = new PrefixChildrenScan(prefix, "/");
        RangeRequest.Builder request =
                RangeRequest.newBuilder().setRangeEnd(scan.end).setKeysOnly(true);
        List<ByteString> names = new ArrayList<>();
        while (!scan.isComplete) {
            RangeRequest next = request.setKey(scan.from).setLimit(scan.limit).build();
            RangeResponse page = BlockingCallAdapter.await(
                    () -> PageHeader.read(next, rest -> caller.page(rest, Integer.MAX_VALUE)));
            if (request.getRevision() == 0) {
                request.setRevision(page.getHeader().getRevision());
            }
            onPageRevision.accept(request.getRevision());
            scan.onPage(page).forEach(child -> names.add(child.name()));
        }
        return names;
    }

    /** Continues an earlier listing, whose next {@link #range} began at this key. */
    public void skipTo(ByteString key) {
        from = key;
    }

    public boolean isComplete() {
        return isComplete;
    }

    /** Returns the range to read next. */
    public KeyRange range() {
        return KeyRange.between(from, end);
    }

    public int limit() {
        return limit;
    }

    /** Returns the children in a page that was read from {@link #range}, and advances the range. */
    public List<Child> onPage(RangeResponse page) {
        List<Child> found = new ArrayList<>();
        for (KeyValue key : page.getKvsList()) {
            Child child = childOf(key.getKey());
            if (found.isEmpty() || !found.get(found.size() - 1).equals(child)) {
                found.add(child);
            }
        }
        isComplete = !page.getMore() || found.isEmpty();
        if (!isComplete) {
            Child last = found.get(found.size() - 1);
            from = last.isPrefix()
                    ? KeyRange.prefix(last.name()).end()
                    : last.name().concat(ByteString.copyFrom(new byte[1]));
            isComplete = from.equals(end);
            limit = Math.min(KEYS_PER_CHILD * found.size(), LARGEST_PAGE);
        }
        return found;
    }

    private Child childOf(ByteString key) {
        int at = key.toString(StandardCharsets.ISO_8859_1).indexOf(separator, prefixBytes);
        return at < 0 ? new Child(key, false) : new Child(key.substring(0, at + separator.length()), true);
    }
}
