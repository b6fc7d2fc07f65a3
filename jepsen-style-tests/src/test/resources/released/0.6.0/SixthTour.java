package released;

import io.lockstep.api.LeaseTimeToLiveRequest;
import io.lockstep.client.*;
import io.lockstep.proto.history.RevisionAtRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Uses each part that 0.6.0 added to the client, and notes what it sees. */
public final class SixthTour {
    public static List<String> run(String endpoint, String prefix) {
        List<String> seen = new ArrayList<>();
        try (KvClient client = KvClient.builder().endpoints(endpoint).timeout(Duration.ofSeconds(60)).build();
                Lease lease = client.keys().openLease(Duration.ofMinutes(10))) {
            Keyspace keys = client.keys().withPrefix(prefix);
            keys.put("cart", "tea");
            Change put = keys.history("cart").get(0);
            LeaseTimeToLiveRequest ttl = LeaseTimeToLiveRequest.newBuilder()
                    .setID(lease.id())
                    .setMinRevision(put.revision())
                    .build();
            seen.add("granted for: " + client.raw().timeToLive(ttl).join().getGrantedTTL());
            RevisionAtRequest stale = RevisionAtRequest.newBuilder()
                    .setTimeMillis(put.time().orElseThrow().toEpochMilli())
                    .setSerializable(true)
                    .setMinRevision(put.revision())
                    .build();
            seen.add("found by a stale read: " + (client.raw().revisionAt(stale).join().getRevision() >= put.revision()));
            try {
                keys.counter("cart").add(1);
            } catch (ClientException noNumber) {
                seen.add("rethrown as: " + noNumber.withCurrentStack().getClass().getSimpleName());
            }
        }
        return seen;
    }
}
