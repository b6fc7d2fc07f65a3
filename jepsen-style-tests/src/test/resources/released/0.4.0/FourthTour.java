package released;

import io.lockstep.client.*;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;

/** Uses each part that 0.4.0 added to the client, and notes what it sees. */
public final class FourthTour {
    private static final Duration HOUR = Duration.ofHours(1);

    public static List<String> run(String endpoint, String prefix) {
        List<String> seen = new ArrayList<>();
        try (KvClient client = connect(endpoint)) {
            Keyspace keys = client.keys().withPrefix(prefix);
            keys.put("cart", "tea");
            long then = keys.revisionAt(keys.history("cart").get(0).time().orElseThrow());
            keys.delete("cart");
            seen.add("at that time: " + keys.read("cart", GetOptions.DEFAULT.revision(then)).first().orElseThrow().value());
            keys.history(KeyRange.prefix("c"), 0, 0, change -> seen.add(
                    change.keyValue().key() + ", " + change.deleted() + ", " + change.author() + ", " + (change.revision() > then)));
            seen.add("changes: " + keys.async().history("cart").join().size());
            seen.add("added: " + keys.add("visits", 2, HOUR) + ", " + keys.async().add("visits", 1, HOUR).join());
            seen.add("bounded: " + keys.add("visits", 9, 0, 10, HOUR));
            seen.add("expires: " + (keys.read("visits").first().orElseThrow().lease() != 0));
        }
        return seen;
    }

    /** Shares the prefix between two sites, resolves their conflicts at once, and changes the rule. */
    public static List<String> share(String endpoint, String otherEndpoint, String prefix) throws Exception {
        List<String> seen = new ArrayList<>();
        try (KvClient a = connect(endpoint);
                KvClient b = connect(otherEndpoint)) {
            ShareOptions keep = ShareOptions.DEFAULT.withRule(SharedPrefix.Rule.KEEP).withSaver(revision -> seen.add("saved"));
            a.shares().share(prefix, b, keep.withName("a").withTheirName("b")).join();
            List<KvClient> both = List.of(a, b);
            both.forEach(site -> site.shares().cut(prefix).join());
            a.keys().put(prefix + "cart", "tea");
            b.keys().put(prefix + "cart", "pen");
            CountDownLatch found = new CountDownLatch(1);
            try (Registration watching = a.keys().watchConflicts(prefix, conflict -> found.countDown())) {
                both.forEach(site -> site.shares().heal(prefix).join());
                found.await();
            }
            seen.add("resolved: " + a.keys().resolveAll(prefix, "a") + ", " + a.keys().get(prefix + "cart"));
            seen.add("left: " + a.keys().resolveAll(prefix));
            ShareOptions newest = ShareOptions.DEFAULT.withRule(SharedPrefix.Rule.NEWEST);
            seen.add("rule at the peer: " + b.shares().change(prefix, newest).join().rule());
            both.forEach(site -> site.shares().unshare(prefix, true).join());
        }
        return seen;
    }

    private static KvClient connect(String endpoint) {
        return KvClient.builder().endpoints(endpoint).timeout(Duration.ofSeconds(60)).nativeTransport(false).build();
    }
}
