package io.lockstep.jepsen.timeline;

import io.lockstep.jepsen.timeline.AuthorFinder.Author;
import io.lockstep.jepsen.timeline.AuthorFinder.Lease;
import io.lockstep.jepsen.timeline.Entry.Weight;
import io.lockstep.jepsen.timeline.Observation.Change;
import io.lockstep.jepsen.timeline.Observation.Read;
import io.lockstep.jepsen.timeline.Observation.RenewalRefused;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Words the changes and reads of keys: who made them, and what is unusual about them. It takes them in time order. */
final class KeyNarrator {
    /** A copy that ends sooner after an expiry has had no time to react. */
    private static final double REACTION_SECONDS = 5;

    /** A read may rightly miss a change that was made while it was in flight. */
    private static final double STALE_AFTER_SECONDS = 1;

    /** Beyond this many reads that no write has followed, the oldest is forgotten. */
    private static final int MAX_READS = 1000;

    private static final String UNKNOWN = "a client";

    private final AuthorFinder authors;
    private final Map<String, Double> endSeconds;
    private final Map<String, Double> lastLeasedPutSeconds = new HashMap<>();
    private final Map<Bytes, NavigableMap<Long, Version>> versions = new HashMap<>();
    private final Map<CopyAndKey, LastRead> lastReads = new LinkedHashMap<>();
    private final Map<String, Entry> lastExpiries = new HashMap<>();
    /** The first copy that has put a key with each lease. */
    private final Map<Lease, String> holders = new HashMap<>();

    private final Set<Long> expiredLeases = new HashSet<>();

    private record Version(Change change, String author, boolean answered, Entry entry) {}

    private record CopyAndKey(String copy, Bytes key) {}

    private record LastRead(long revision, Entry entry) {}

    /** @param endSeconds when each copy ended, by its name */
    KeyNarrator(List<Observation> observations, Map<String, Double> endSeconds) {
        this.authors = new AuthorFinder(observations);
        this.endSeconds = endSeconds;
        for (Observation observation : observations) {
            if (observation instanceof Change change && change.lease() != 0) {
                authors.candidates(change)
                        .forEach(author -> lastLeasedPutSeconds.put(Entry.nameOf(author.copy()), change.seconds()));
            }
        }
    }

    /** Returns the leases whose expiry has deleted a key. */
    Set<Long> expiredLeases() {
        return expiredLeases;
    }

    /** Forgets all keys, because they may have changed unobserved. */
    void forget() {
        versions.clear();
        lastReads.clear();
    }

    Entry change(Change change) {
        List<Author> candidates = authors.candidates(change);
        String author = candidates.size() == 1 ? Entry.nameOf(candidates.get(0).copy()) : UNKNOWN;
        boolean answered = candidates.size() != 1 || candidates.get(0).answered();
        Version before = versionAt(change.key(), change.revision());
        Entry entry;
        if (!change.deleted()) {
            if (change.lease() != 0
                    && !author.equals(UNKNOWN)
                    && (before == null || before.change().lease() != change.lease())) {
                holders.putIfAbsent(authors.leaseOf(change), author);
            }
            boolean atomic = candidates.stream().anyMatch(Author::atomic);
            entry = unlessAnswered(ifDetached(put(change, author, before, atomic), change, before), answered);
        } else if (before == null
                || before.change().lease() == 0
                || candidates.stream().anyMatch(Author::proven)) {
            entry = unlessAnswered(deletion(change, author, before), answered);
        } else {
            entry = endOfLease(change, before, !candidates.isEmpty() || authors.unknownLeaseRevoked(change.seconds()));
        }
        versions.computeIfAbsent(change.key(), key -> new TreeMap<>())
                .put(change.revision(), new Version(change, author, answered, entry));
        if (answered) {
            lastReads.remove(new CopyAndKey(author, change.key()));
        }
        return entry;
    }

    private @Nullable Version versionAt(Bytes key, long revision) {
        Map.Entry<Long, Version> found =
                versions.getOrDefault(key, Collections.emptyNavigableMap()).floorEntry(revision);
        return found == null ? null : found.getValue();
    }

    private static Entry unlessAnswered(Entry entry, boolean answered) {
        return answered ? entry : entry.with(Entry.NO_ANSWER, Weight.NOTABLE, List.of());
    }

    private static Entry entry(Change change, String copy, String text) {
        return Entry.ofStore(change.seconds(), copy, text, List.of(change.key()));
    }

    private static String equalsValue(Change put) {
        return put.value().size() == 0 ? "" : " = " + put.value().quoted();
    }

    private String holder(Change put) {
        return holders.getOrDefault(authors.leaseOf(put), UNKNOWN);
    }

    private String withLease(Change put, String author) {
        if (put.lease() == 0) {
            return "";
        }
        String holder = holder(put);
        return holder.equals(author) || holder.equals(UNKNOWN) ? " with a lease" : " with the lease of " + holder;
    }

    private static Entry ifDetached(Entry entry, Change put, @Nullable Version before) {
        return put.lease() == 0 && before != null && before.change().lease() != 0
                ? entry.with(
                        "; this put had no lease, so the key no longer expires",
                        Weight.SUSPICIOUS,
                        List.of(before.entry()))
                : entry;
    }

    private Entry put(Change change, String author, @Nullable Version before, boolean atomic) {
        String value = equalsValue(change);
        String lease = withLease(change, author);
        Entry entry = entry(change, author, author + " put " + change.key().quoted() + value + lease);
        if (before == null || before.change().deleted() || author.equals(UNKNOWN)) {
            return entry;
        }
        if (before.author().equals(author)) {
            boolean repeats = !before.answered() && before.change().value().equals(change.value());
            return repeats
                    ? entry.with(
                            " again, although its unanswered put had taken effect",
                            Weight.SUSPICIOUS,
                            List.of(before.entry()))
                    : entry;
        }
        LastRead read = lastReads.get(new CopyAndKey(author, change.key()));
        if (atomic
                || read == null
                || read.revision() >= before.change().revision()
                || before.author().equals(UNKNOWN)) {
            return entry;
        }
        return entry.with(
                ", which overwrote " + before.change().value().quoted() + ", put by " + before.author() + " after "
                        + author + " had last read the key",
                Weight.HARMFUL,
                List.of(read.entry(), before.entry()));
    }

    private Entry deletion(Change change, String author, @Nullable Version before) {
        Entry entry = entry(change, author, author + " deleted " + change.key().quoted());
        if (before == null
                || author.equals(UNKNOWN)
                || before.author().equals(UNKNOWN)
                || before.author().equals(author)) {
            return entry;
        }
        if (before.change().lease() == 0) {
            return entry.with(", which " + before.author() + " had put", Weight.ROUTINE, List.of(before.entry()));
        }
        String holder = holder(before.change());
        if (holder.equals(author) || holder.equals(UNKNOWN)) {
            return entry;
        }
        List<Entry> related = new ArrayList<>(List.of(before.entry()));
        Optional.ofNullable(lastExpiries.get(author)).ifPresent(expiry -> {
            related.add(expiry);
            related.addAll(expiry.related());
        });
        return entry.with(", which " + holder + " held", Weight.HARMFUL, related);
    }

    /** @param maybeDeleted whether a call with an unknown revision may have deleted the key */
    private Entry endOfLease(Change change, Version before, boolean maybeDeleted) {
        String holder = holder(before.change());
        String key = change.key().quoted();
        Optional<String> revoker = authors.revoker(authors.leaseOf(before.change()), change.seconds())
                .map(Entry::nameOf);
        if (revoker.isPresent()) {
            String lease = revoker.get().equals(holder) ? "its lease" : "the lease of " + holder;
            return entry(change, revoker.get(), revoker.get() + " revoked " + lease + ", which deleted " + key);
        }
        if (maybeDeleted || holder.equals(UNKNOWN)) {
            return entry(change, holder, key + " of " + holder + " was deleted, either by a call or by an expiry");
        }
        expiredLeases.add(before.change().lease());
        double ranOn = endSeconds.getOrDefault(holder, Double.NaN) - change.seconds();
        Entry entry = entry(change, holder, "the lease of " + holder + " expired, which deleted " + key)
                .with("", ranOn < 0 ? Weight.ROUTINE : Weight.NOTABLE, List.of(before.entry()));
        if (ranOn > REACTION_SECONDS && lastLeasedPutSeconds.getOrDefault(holder, 0.0) <= change.seconds()) {
            String never = String.format(
                    Locale.ROOT, "; %s ran for another %.0f s, but never put a key with a lease again", holder, ranOn);
            entry = entry.with(never, Weight.SUSPICIOUS, List.of());
        }
        lastExpiries.put(holder, entry);
        return entry;
    }

    Entry read(Read read) {
        String copy = Entry.nameOf(read.copy());
        Bytes key = read.keys().key();
        Entry entry = Entry.ofStore(
                read.seconds(), copy, copy + " read " + read.keys().quoted(), List.of(key));
        if (!read.keys().isOneKey() || read.revision() == 0) {
            forgetReads(read.copy(), read.keys());
            return entry;
        }
        Version seen = versionAt(key, read.revision() - (read.beforeWrite() ? 1 : 0));
        if (seen != null) {
            String value = seen.change().deleted() ? ", which was missing" : equalsValue(seen.change());
            entry = entry.with(value, Weight.ROUTINE, List.of());
        }
        Version after = versionAt(key, read.revision());
        if (read.beforeWrite() && after != null && after.change().revision() == read.revision()) {
            return entry.with(", before the same transaction changed it", Weight.ROUTINE, List.of());
        }
        Map.Entry<Long, Version> missed =
                versions.getOrDefault(key, Collections.emptyNavigableMap()).higherEntry(read.revision());
        if (read.serializable() && missed != null) {
            entry = ifStale(entry, missed.getValue());
        }
        lastReads.put(new CopyAndKey(copy, key), new LastRead(read.revision(), entry));
        if (lastReads.size() > MAX_READS) {
            lastReads.remove(lastReads.keySet().iterator().next());
        }
        return entry;
    }

    /** The copy may have learnt newer values of these keys, as from a watch. */
    void forgetReads(int copy, KeyRange keys) {
        String name = Entry.nameOf(copy);
        lastReads.keySet().removeIf(last -> last.copy().equals(name) && keys.contains(last.key()));
    }

    private static Entry ifStale(Entry read, Version missed) {
        double age = read.seconds() - missed.change().seconds();
        boolean own = missed.author().equals(read.copy()) && missed.answered();
        String words = String.format(Locale.ROOT, "; this serializable read missed a change made %.1f s earlier", age);
        return age > STALE_AFTER_SECONDS || own ? read.with(words, Weight.SUSPICIOUS, List.of(missed.entry())) : read;
    }

    /** Words a keep-alive that came too late. */
    Entry renewalRefused(RenewalRefused refusal) {
        String copy = Entry.nameOf(refusal.copy());
        String text = copy + " sent a keep-alive, and was told that its lease no longer exists";
        return Entry.ofStore(refusal.seconds(), copy, text, List.of()).with("", Weight.NOTABLE, List.of());
    }
}
