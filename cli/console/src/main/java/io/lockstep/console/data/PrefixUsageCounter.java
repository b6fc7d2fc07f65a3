package io.lockstep.console.data;

import com.google.protobuf.ByteString;
import io.lockstep.cli.output.PrefixUsage;
import io.lockstep.cli.scan.UsageTree;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.client.KeyRange;
import io.lockstep.client.KvClient;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;

/**
 * Counts keys and bytes by prefix, as {@code kv du} does. A count reads all values, so only one runs at a time. Thread
 * safe.
 */
public final class PrefixUsageCounter {
    private static final UsageTree.Shape SHAPE = new UsageTree.Shape("/", 2, 10);

    private final Semaphore counting = new Semaphore(1);

    /** @param others how many small children the row stands for; 0 in the row of a prefix or a key */
    public record Row(
            DisplayBytes name, boolean folder, int depth, double keys, double bytes, double writes, double others) {}

    public List<Row> count(KvClient client, ByteString prefix) {
        if (!counting.tryAcquire()) {
            throw new CommandFailed("an earlier count is still running; this one starts after it");
        }
        try {
            UsageTree tree = new UsageTree(prefix, SHAPE);
            client.raw()
                    .scan(
                            StaleReads.of(KeyRange.prefix(prefix)).build(),
                            chunk -> chunk.getKvsList().forEach(tree::add));
            List<Row> rows = new ArrayList<>();
            list(tree.result(), 0, rows);
            return rows;
        } finally {
            counting.release();
        }
    }

    private static void list(PrefixUsage usage, int depth, List<Row> rows) {
        rows.add(row(usage, depth, 0));
        usage.children().forEach(child -> list(child, depth + 1, rows));
        if (usage.others() > 0) {
            rows.add(row(usage.rest(), depth + 1, usage.others()));
        }
    }

    private static Row row(PrefixUsage usage, int depth, long others) {
        return new Row(
                DisplayBytes.key(usage.name()),
                usage.isPrefix(),
                depth,
                usage.keys(),
                usage.bytes(),
                usage.writes(),
                others);
    }
}
