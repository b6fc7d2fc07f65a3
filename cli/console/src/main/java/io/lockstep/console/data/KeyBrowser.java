package io.lockstep.console.data;

import com.google.protobuf.ByteString;
import io.lockstep.api.RangeResponse;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.cli.scan.PagedKeyReader;
import io.lockstep.client.KeyRange;
import io.lockstep.client.KvClient;
import io.lockstep.client.internal.keys.PrefixChildrenScan;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Lists and searches the keys below a prefix, one page at a time. */
public final class KeyBrowser {
    private static final int PAGE = 100;
    private static final int SEARCH_PAGE = 10_000;

    /** After this time a call returns what it has, and the page continues with another call. */
    private static final long BUDGET_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final KvClient client;
    private final ByteString prefix;
    private final long deadline = System.nanoTime() + BUDGET_NANOS;
    private final List<Entry> entries = new ArrayList<>();

    /** @param name the key without the folder that the prefix is in */
    public record Entry(String key, String name, boolean folder) {}

    /**
     * @param next where the following page starts; null at the end
     * @param keys for a list, the keys from its start to the end of the prefix; for a search, the keys that it has read
     */
    public record Listing(List<Entry> entries, @Nullable String next, double keys) {}

    /** The pairs that a search has found. The other fields are those of a {@link Listing}. */
    record Matches(List<KeyValue> pairs, @Nullable String next, long keys) {}

    public KeyBrowser(KvClient client, ByteString prefix) {
        this.client = client;
        this.prefix = prefix;
    }

    /** @param from where an earlier page ended; empty for the first page */
    public Listing list(ByteString from) {
        PrefixChildrenScan children = new PrefixChildrenScan(prefix, "/");
        if (!from.isEmpty()) {
            children.skipTo(from);
        }
        long keys = 0;
        do {
            RangeResponse page = read(children.range(), PAGE - entries.size(), true);
            keys = Math.max(keys, page.getCount());
            children.onPage(page).forEach(child -> add(child.name(), child.isPrefix()));
        } while (!children.isComplete() && mayContinue(entries));
        return new Listing(
                entries,
                children.isComplete()
                        ? null
                        : DisplayBytes.base64(children.range().key()),
                keys);
    }

    /** Finds the keys whose names contain the text, in any case. */
    public Listing search(String text, ByteString from) {
        String wanted = text.toLowerCase(Locale.ROOT);
        Matches found = find(
                pair -> pair.getKey().toStringUtf8().toLowerCase(Locale.ROOT).contains(wanted), from, true);
        found.pairs().forEach(pair -> add(pair.getKey(), false));
        return new Listing(entries, found.next(), found.keys());
    }

    /** Finds the keys that have a lease. It reads their values too, because a read of only keys omits the leases. */
    Matches leased(ByteString from) {
        return find(pair -> pair.getLease() != 0, from, false);
    }

    private Matches find(Predicate<KeyValue> isWanted, ByteString from, boolean keysOnly) {
        KeyRange all = KeyRange.prefix(prefix);
        ByteString next = from.isEmpty() ? all.key() : from;
        List<KeyValue> found = new ArrayList<>();
        long keys = 0;
        do {
            RangeResponse page = read(KeyRange.between(next, all.end()), keysOnly ? SEARCH_PAGE : PAGE, keysOnly);
            for (KeyValue pair : page.getKvsList()) {
                if (isWanted.test(pair)) {
                    if (found.size() == PAGE) {
                        return new Matches(found, DisplayBytes.base64(pair.getKey()), keys);
                    }
                    found.add(pair);
                }
                keys++;
            }
            if (!page.getMore()) {
                return new Matches(found, null, keys);
            }
            next = page.getKvs(page.getKvsCount() - 1).getKey().concat(PagedKeyReader.ZERO);
        } while (mayContinue(found));
        return new Matches(found, DisplayBytes.base64(next), keys);
    }

    private RangeResponse read(KeyRange range, int limit, boolean keysOnly) {
        return StaleReads.send(
                client, StaleReads.of(range).setKeysOnly(keysOnly).setLimit(limit));
    }

    private boolean mayContinue(List<?> found) {
        return found.size() < PAGE && System.nanoTime() - deadline < 0;
    }

    private void add(ByteString key, boolean folder) {
        int start = prefix.toString(StandardCharsets.ISO_8859_1).lastIndexOf('/') + 1;
        ByteString name = start < key.size() ? key.substring(start) : key;
        entries.add(new Entry(DisplayBytes.base64(key), DisplayBytes.key(name).text(), folder));
    }
}
