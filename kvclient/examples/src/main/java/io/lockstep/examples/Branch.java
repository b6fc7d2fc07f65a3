package io.lockstep.examples;

import com.google.protobuf.ByteString;
import io.lockstep.client.Consistency;
import io.lockstep.client.Endpoint;
import io.lockstep.client.Found;
import io.lockstep.client.GetOptions;
import io.lockstep.client.KvClient;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** What a shop has at one site: a client of its members, and how stale the stock was that people saw there. */
final class Branch {
    private final String name;
    private final KvClient client;
    private final Map<Consistency, StalenessTally> looks = new LinkedHashMap<>();

    Branch(String name, KvClient client, List<Consistency> waysToLook) {
        this.name = name;
        this.client = client;
        waysToLook.forEach(how -> looks.put(how, new StalenessTally()));
    }

    KvClient client() {
        return client;
    }

    /** With its first endpoint, since both sites may have the same name elsewhere. */
    String name() {
        Endpoint first = client.endpoints().get(0);
        return "site " + name + " (" + first + ")";
    }

    /** At the nearest member of this site. */
    Found look(ByteString key, Consistency how) {
        Found seen = client.keys().read(key, GetOptions.DEFAULT.consistency(how));
        StalenessTally tally = looks.get(how);
        if (tally != null) {
            tally.add(seen.served());
        }
        return seen;
    }

    Stream<TwoSites.Reads> reads() {
        return looks.entrySet().stream()
                .map(entry -> new TwoSites.Reads(
                        name(), text(entry.getKey()), entry.getValue().summary()));
    }

    private static String text(Consistency how) {
        return how instanceof Consistency.AtMost bound ? "at most " + millis(bound.staleness()) + " old" : "stale";
    }

    private static String millis(Duration time) {
        return time.toMillis() + " ms";
    }
}
