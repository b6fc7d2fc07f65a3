package io.lockstep.jepsen.workload;

import io.lockstep.harness.cluster.SharedPrefix;
import io.lockstep.jepsen.history.Action;
import io.lockstep.jepsen.history.ConflictingVersion;
import io.lockstep.jepsen.history.Consistency;
import io.lockstep.jepsen.history.Operation;
import io.lockstep.jepsen.history.Outcome;
import io.lockstep.jepsen.history.Response;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/**
 * Writes to shared prefixes at two sites, and resolves some of the conflicts. A few hot keys get conflicts even while
 * the link is up. The cold keys are a sliding window, so most keys end with a short history in which a lost or
 * resurrected write can't hide behind later ones.
 */
public final class SharedPrefixWorkload implements Workload {
    public static final String NAME = "shared";
    private static final int HOT_KEYS = 2;
    private static final int HOT_PERCENT = 20;
    private static final int COLD_KEYS = 50;
    private static final int VALUES_PER_NEW_KEY = 20;
    private static final int MOST_AT_ONCE = 3;
    /** The share of writes with {@code ack=sites}. It is small, because each blocks its thread during a cut. */
    private static final int SITES_PERCENT = 3;

    // The client threads share the fields below, which this object's lock guards.
    private final Map<Integer, List<ConflictingVersion>> listedByThread = new HashMap<>();
    private int values;
    private boolean sawConflict;
    private boolean sawBound;
    private boolean sawConfirmation;

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public synchronized Action next(int thread, SplittableRandom random) {
        List<ConflictingVersion> listed = listedByThread.remove(thread);
        if (listed != null) {
            String key = listed.get(random.nextInt(listed.size())).key();
            List<ConflictingVersion> rivals =
                    listed.stream().filter(rival -> rival.key().equals(key)).toList();
            return new Action.Resolve(key, rivals, random.nextInt(4) == 0 ? null : newValue());
        }
        int percent = random.nextInt(100);
        if (percent < 65) {
            return change(random);
        }
        String key = key(random);
        if (percent < 75) {
            return new Action.ListConflicts(key.substring(0, key.length() - 1));
        }
        return percent < 80 ? new Action.AskLag(prefix(random)) : new Action.Read(key, Consistency.LINEARIZABLE);
    }

    private Action change(SplittableRandom random) {
        boolean awaitsSites = random.nextInt(100) < SITES_PERCENT;
        int percent = random.nextInt(100);
        if (percent < 25) {
            return new Action.Replace(Map.of(), percent < 20 ? List.of(key(random)) : neighbours(random), awaitsSites);
        }
        String value = newValue();
        if (percent < 80) {
            return new Action.Replace(Map.of(key(random), value), List.of(), awaitsSites);
        }
        Map<String, String> puts = new HashMap<>();
        for (int count = random.nextInt(1, MOST_AT_ONCE + 1); count > 0; count--) {
            puts.put(key(random), value);
        }
        String deleted = key(random);
        return new Action.Replace(puts, puts.containsKey(deleted) ? List.of() : List.of(deleted), awaitsSites);
    }

    private String newValue() {
        return "v." + values++;
    }

    private static String prefix(SplittableRandom random) {
        SharedPrefix[] all = SharedPrefix.values();
        return all[random.nextInt(all.length)].text();
    }

    private String key(SplittableRandom random) {
        return random.nextInt(100) < HOT_PERCENT
                ? prefix(random) + "hot" + random.nextInt(HOT_KEYS)
                : coldKey(prefix(random), coldNumber(random));
    }

    private List<String> neighbours(SplittableRandom random) {
        String prefix = prefix(random);
        int first = coldNumber(random);
        return IntStream.range(first, first + MOST_AT_ONCE)
                .mapToObj(number -> coldKey(prefix, number))
                .toList();
    }

    private int coldNumber(SplittableRandom random) {
        return values / VALUES_PER_NEW_KEY + random.nextInt(COLD_KEYS);
    }

    private static String coldKey(String prefix, int number) {
        return String.format(Locale.ROOT, "%s%06d", prefix, number);
    }

    @Override
    public synchronized void ended(int thread, Operation operation) {
        if (operation.outcome() != Outcome.OK) {
            return;
        }
        Response response = operation.known();
        if (!response.rivals().isEmpty()) {
            listedByThread.put(thread, response.rivals());
            sawConflict = true;
        }
        sawBound |= operation.action() instanceof Action.AskLag && response.stalenessMillis() != Response.UNPROVEN;
        sawConfirmation |= operation.action() instanceof Action.Replace write
                && write.awaitsSites()
                && !write.puts().isEmpty()
                && response.acknowledged().missing().isEmpty();
    }

    @Override
    public synchronized boolean needsMoreTime() {
        return !(sawConflict && sawBound && sawConfirmation);
    }

    @Override
    public synchronized boolean isUnderWay(int thread) {
        return listedByThread.containsKey(thread);
    }

    /** Returns nothing, because the sites are read only once they have come to rest. */
    @Override
    public List<Action> finalReads() {
        return List.of();
    }
}
