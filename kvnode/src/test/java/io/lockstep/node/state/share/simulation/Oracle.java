package io.lockstep.node.state.share.simulation;

import io.lockstep.proto.log.Command;
import io.lockstep.proto.share.Conflict;
import io.lockstep.proto.share.ConflictRule;
import io.lockstep.proto.share.Row;
import io.lockstep.proto.share.Share;
import io.lockstep.proto.share.Version;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Checks S8 and S9 at a site after each of its commands.
 *
 * <p>The oracle numbers every write, and notes which writes its writer could read. That {@link Knowledge} travels with
 * the rows of each page. A site must hold exactly the writes that it has learned of and that nobody has replaced,
 * unless rule 5 or 7 lets it drop one. The oracle never looks at a row's {@code seen}.
 */
final class Oracle {
    private static final int MAX_VERSIONS = 17;

    /** @param value is null for a deletion */
    private record Write(int number, String value, Version version, long atMillis) {
        boolean isDeletion() {
            return value == null;
        }

        boolean isEqualTo(Write other) {
            return Objects.equals(value, other.value);
        }

        @Override
        public String toString() {
            return (isDeletion() ? "deletion" : value) + " (write " + number + " of " + version.getSite() + ")";
        }
    }

    private record Name(String key, long origin, long number) {
        Name(String key, Version version) {
            this(key, version.getOrigin(), version.getNumber());
        }
    }

    private final World world;
    private final List<Write> writes = new ArrayList<>();
    private final Map<Name, Write> byName = new HashMap<>();
    private final Set<String> keysWithForgottenDeletions = new HashSet<>();
    /** The writes that a site had when it came back without the check for forgotten deletions. */
    private final BitSet unchecked = new BitSet();

    Oracle(World world) {
        this.world = world;
    }

    /** Runs a client's command, which must give the keys these values. A resolution replaces all versions. */
    void write(Site site, Command.Builder command, Map<String, String> changes) {
        Map<String, BitSet> readable = new HashMap<>();
        changes.keySet().forEach(key -> readable.put(key, readable(site, key, command.hasResolve())));
        site.mustRun(command);
        changes.forEach((key, value) -> {
            if (world.keys.contains(key)) {
                List<Version> versions = site.store.versions(key);
                if (versions.isEmpty()
                        || versions.get(0).getOrigin() != site.share().getOrigin()
                        || byName.containsKey(new Name(key, versions.get(0)))) {
                    throw violation("a site's own write is not its new visible version", site, key);
                }
                site.knowledge.put(key, known(site, key).without(readable.get(key)));
                register(site, key, value, versions.get(0));
            }
        });
        check(site, false);
    }

    private BitSet readable(Site site, String key, boolean withHidden) {
        List<Write> held = held(site, key);
        BitSet readable = numbers(held.stream().filter(write -> withHidden || write.isEqualTo(held.get(0))));
        // A deletion that the site has forgotten and holds again may be hidden.
        return Knowledge.plus(readable, Knowledge.minus(known(site, key).forgotten(), numbers(held.stream())));
    }

    private void register(Site site, String key, String value, Version version) {
        Write write = new Write(writes.size(), value, version, world.nowMillis);
        writes.add(write);
        byName.put(new Name(key, version), write);
        site.knowledge.put(key, known(site, key).with(write.number()));
    }

    /** Returns the keys from before the sharing that the site has yet to adopt. Call it before a command. */
    Map<String, String> unadopted(Site site) {
        if (site.shares() && site.share().getStage() == Share.Stage.READY) {
            return Map.of();
        }
        Map<String, String> keys = site.store.keys(Site.FIRST_KEY, Site.END);
        keys.keySet().removeIf(key -> !site.store.versions(key).isEmpty());
        return keys;
    }

    /** Each of the keys must still be there, or have become a write of the site. */
    void adopted(Site site, Map<String, String> unadopted) {
        unadopted.forEach((key, value) -> {
            List<Version> versions = site.store.versions(key);
            Optional<Version> adopted = versions.stream()
                    .filter(version -> !byName.containsKey(new Name(key, version)))
                    .findAny();
            if (adopted.isPresent()) {
                world.count("adopted keys");
                register(site, key, value, adopted.get());
            } else if (!versions.isEmpty() || !value.equals(site.store.value(key))) {
                throw violation("S8: the value " + value + " from before the sharing is lost", site, key);
            }
        });
    }

    void merged(Site site, List<Row> rows, Map<String, Knowledge> ofSender) {
        for (Row row : rows) {
            String key = row.getKey().toStringUtf8();
            if (ofSender.containsKey(key)) {
                site.knowledge.put(key, known(site, key).learning(ofSender.get(key)));
            }
        }
    }

    void mayBringBackKeys(Site site) {
        site.knowledge.values().forEach(known -> unchecked.or(known.live()));
    }

    /** The deletion may also be forgotten after the join, before the first page of the site that has joined. */
    private boolean mayReturn(String key, Write write) {
        return unchecked.get(write.number()) && keysWithForgottenDeletions.contains(key);
    }

    /** @param tended whether the last command was one that may drop old versions and forget deletions */
    void check(Site site, boolean tended) {
        Map<String, List<String>> conflicts = new TreeMap<>();
        long deletions = 0;
        for (String key : world.keys) {
            List<Write> held = held(site, key);
            requireNothingReplaced(site, key, held);
            requireNothingLost(site, key, held, tended);
            requireVisible(site, key, held);
            if (isConflict(held)) {
                conflicts.put(key, held.stream().map(Write::value).toList());
            } else if (!held.isEmpty() && held.get(0).isDeletion()) {
                deletions++;
            }
        }
        Map<String, List<String>> listed = listed(site);
        Share share = site.share();
        if (!listed.equals(conflicts)) {
            throw new AssertionError("S8: site " + site + " lists " + listed + " instead of " + conflicts);
        }
        if (share.getConflicts() != conflicts.size() || share.getDeletions() != deletions) {
            throw new AssertionError("site " + site + " counts " + share.getConflicts() + " conflicts and "
                    + share.getDeletions() + " deletions, and has " + conflicts.size() + " and " + deletions);
        }
    }

    private static Map<String, List<String>> listed(Site site) {
        Map<String, List<String>> listed = new TreeMap<>();
        for (Conflict conflict : site.conflicts()) {
            listed.put(
                    conflict.getKey().toStringUtf8(),
                    conflict.getVersionsList().stream()
                            .map(version -> version.getDeleted()
                                    ? null
                                    : version.getValue().toStringUtf8())
                            .toList());
        }
        return listed;
    }

    private void requireNothingReplaced(Site site, String key, List<Write> held) {
        for (Write write : held) {
            if (known(site, key).live().get(write.number()) || mayReturn(key, write)) {
                continue;
            }
            if (!write.isDeletion()) {
                throw violation("S9: " + write + " was replaced or deleted, and is back", site, key);
            }
            // A replaced deletion does no harm where it only repeats another one.
            if (isConflict(held) && (write.equals(held.get(0)) || !held.get(0).isDeletion())) {
                throw violation("S8: " + write + " was replaced, and is listed as a conflict", site, key);
            }
        }
    }

    private void requireNothingLost(Site site, String key, List<Write> held, boolean tended) {
        Knowledge known = known(site, key);
        BitSet missing = Knowledge.minus(known.live(), numbers(held.stream()));
        for (Write write : missing.stream().mapToObj(writes::get).toList()) {
            world.count(excuse(key, write, held, tended)
                    .orElseThrow(() -> violation("S8: " + write + " is lost, and nobody has replaced it", site, key)));
        }
        if (!missing.isEmpty()) {
            site.knowledge.put(key, held.isEmpty() ? known.forgetting() : known.without(missing));
            if (held.isEmpty()) {
                keysWithForgottenDeletions.add(key);
                world.tell(site, "forget", key);
            }
        }
    }

    /** Returns the rule that allows a site to lack a write that nobody has replaced. */
    private Optional<String> excuse(String key, Write write, List<Write> held, boolean tended) {
        boolean isDue = tended && world.nowMillis - write.atMillis() >= World.RETENTION_MILLIS - World.MAX_SKEW_MILLIS;
        if (mayReturn(key, write)) {
            return Optional.of("dropped after an unchecked return");
        }
        if (held.isEmpty()) {
            return Optional.of("forgotten deletions").filter(rule -> isDue && write.isDeletion());
        }
        long olderMicros =
                held.get(0).version().getClockMicros() - write.version().getClockMicros();
        if (write.isDeletion() && olderMicros > TimeUnit.MILLISECONDS.toMicros(World.RETENTION_MILLIS)) {
            return Optional.of("dropped old deletions");
        }
        if (olderMicros >= 0 && held.size() == MAX_VERSIONS) {
            return Optional.of("dropped by the bound");
        }
        return Optional.of("dropped by newest")
                .filter(rule -> olderMicros >= 0 && isDue && world.rule == ConflictRule.NEWEST);
    }

    private void requireVisible(Site site, String key, List<Write> held) {
        if (held.isEmpty() && site.share().getStage() != Share.Stage.READY) {
            return;
        }
        String value = site.store.value(key);
        if (!Objects.equals(value, held.isEmpty() ? null : held.get(0).value())) {
            throw violation("S8: clients read " + value + ", which is not the visible version", site, key);
        }
    }

    private static boolean isConflict(List<Write> held) {
        return held.stream().anyMatch(write -> !write.isEqualTo(held.get(0)));
    }

    private List<Write> held(Site site, String key) {
        List<Write> held = new ArrayList<>();
        for (Version version : site.store.versions(key)) {
            held.add(Objects.requireNonNull(byName.get(new Name(key, version)), "a version that nobody has written"));
        }
        return held;
    }

    private static Knowledge known(Site site, String key) {
        return site.knowledge.getOrDefault(key, Knowledge.NONE);
    }

    private static BitSet numbers(Stream<Write> writes) {
        BitSet numbers = new BitSet();
        writes.forEach(write -> numbers.set(write.number()));
        return numbers;
    }

    private AssertionError violation(String what, Site site, String key) {
        List<Write> held = site.store.versions(key).stream()
                .map(version -> byName.get(new Name(key, version)))
                .toList();
        return new AssertionError(what + "; site " + site + " has " + key + " = " + held);
    }
}
