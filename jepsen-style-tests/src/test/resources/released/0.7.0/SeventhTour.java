package released;

import com.google.protobuf.ByteString;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.RangeResponse;
import io.lockstep.client.*;
import io.lockstep.node.config.NodeLimits;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionException;

/** Uses each part that 0.7.0 added to the Java API, and notes what it sees. */
public final class SeventhTour {
    public static List<String> run(String endpoint, String prefix) {
        List<String> seen = new ArrayList<>();
        try (KvClient client = KvClient.builder().endpoints(endpoint).build()) {
            Keyspace keys = client.keys().withPrefix(prefix);
            keys.put("a", "x".repeat(10_000));
            keys.put("b", "tea");
            RangeRequest first = RangeRequest.newBuilder()
                    .setKey(ByteString.copyFromUtf8(prefix + "a"))
                    .setRangeEnd(ByteString.copyFromUtf8(prefix + "c"))
                    .setLimit(1)
                    .build();
            RangeResponse page = client.raw().page(first, 100_000).join();
            seen.add("keys of a page: " + page.getKvsCount() + ", more: " + page.getMore());
            try {
                client.raw().page(first, 1_000).join();
            } catch (CompletionException tooLarge) {
                seen.add("page that is too large: " + ((ClientException) tooLarge.getCause()).code());
            }
        }
        NodeLimits limits = NodeLimits.DEFAULT.withMaxTxnOps(500).withMaxRequestBytes(2_000_000);
        seen.add("limits: " + limits.maxTxnOps() + " and " + limits.maxRequestBytes());
        return seen;
    }
}
