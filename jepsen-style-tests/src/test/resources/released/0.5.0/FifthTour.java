package released;

import io.lockstep.client.*;
import io.lockstep.proto.history.RevisionAtRequest;
import io.lockstep.proto.history.RevisionAtResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Uses each part that 0.5.0 added to the client, and notes what it sees. */
public final class FifthTour {
    public static List<String> run(String endpoint, String prefix) {
        List<String> seen = new ArrayList<>();
        try (KvClient client = KvClient.builder().endpoints(endpoint).timeout(Duration.ofSeconds(60)).build()) {
            Keyspace keys = client.keys().withPrefix(prefix);
            keys.put("cart", "tea");
            Change put = keys.history("cart").get(0);
            RevisionAtRequest request = RevisionAtRequest.newBuilder()
                    .setTimeMillis(put.time().orElseThrow().toEpochMilli())
                    .build();
            RevisionAtResponse found = client.raw().revisionAt(request).join();
            seen.add("found by its time: " + (found.getRevision() >= put.revision()));
            seen.add("the cluster has a time: " + (found.getClusterMillis() > 0));
            seen.add("overtakes itself: " + client.sites().overtake(client).handle((done, failure) -> failure == null).join());
        }
        return seen;
    }
}
