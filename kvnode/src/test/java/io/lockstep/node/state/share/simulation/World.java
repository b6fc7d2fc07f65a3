package io.lockstep.node.state.share.simulation;

import io.lockstep.node.state.storage.Database;
import io.lockstep.proto.share.ConflictRule;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** What the parts of one run share: chance, the true time, the sites, and the story of what has happened. */
final class World {
    static final long RETENTION_MILLIS = TimeUnit.HOURS.toMillis(1);
    /** No two clocks are further apart than this. */
    static final long MAX_SKEW_MILLIS = TimeUnit.MINUTES.toMillis(6);

    final Random random;
    final Database empty;
    /** Where the twins of the sites are kept, or null if they have none. */
    final Path disk;

    /** The feature level. A twin on disk would draw other marks, so its runs have level 3. */
    final int level;

    final ConflictRule rule;
    final List<String> keys;
    final List<Site> sites = new ArrayList<>();
    long nowMillis = TimeUnit.DAYS.toMillis(20_000);

    private final Map<String, Long> done;
    private final List<String> story = new ArrayList<>();
    private long numbers;

    World(int seed, Database empty, Path disk, Map<String, Long> done) {
        this.random = new Random(new SplittableRandom(seed).nextLong());
        this.empty = empty;
        this.disk = disk;
        this.done = done;
        this.level = disk != null || seed % 4 == 0 ? 3 : 4;
        this.rule = oneIn(2) ? ConflictRule.KEEP : ConflictRule.NEWEST;
        this.keys = IntStream.range(0, any(List.of(1, 2, 2, 4, 4, 8, 24)))
                .mapToObj(key -> "k/" + (char) ('a' + key))
                .toList();
    }

    boolean oneIn(int times) {
        return random.nextInt(times) == 0;
    }

    <T> T any(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    long nextNumber() {
        return ++numbers;
    }

    List<Site> sharing() {
        return sites.stream().filter(Site::shares).toList();
    }

    List<Site> others(Site site) {
        return sharing().stream().filter(other -> other != site).toList();
    }

    Site named(String name) {
        return sites.stream().filter(site -> site.name.equals(name)).findAny().orElseThrow();
    }

    void count(String what) {
        done.merge(what, 1L, Long::sum);
    }

    void tell(Object who, String what, Object detail) {
        count(what);
        story.add(who + ": " + what + " " + detail);
    }

    String lastLines(int most) {
        return String.join("\n", story.subList(Math.max(0, story.size() - most), story.size()));
    }
}
