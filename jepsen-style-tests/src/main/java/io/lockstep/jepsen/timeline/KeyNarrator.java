package io.lockstep.jepsen.timeline;

import io.lockstep.jepsen.timeline.AuthorFinder.Author;
import io.lockstep.jepsen.timeline.AuthorFinder.Lease;
import io.lockstep.jepsen.timeline.Entry.Weight;
import io.lockstep.jepsen.timeline.Observation.Call;
import io.lockstep.jepsen.timeline.Observation.Change;
import io.lockstep.jepsen.timeline.Observation.ConditionHeld;
import io.lockstep.jepsen.timeline.Observation.Read;
import io.lockstep.jepsen.timeline.Observation.RenewalRefused;
import io.lockstep.jepsen.timeline.Observation.TxnRefused;
import io.lockstep.jepsen.timeline.Observation.WriteSent;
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
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Words the changes and reads of keys: who made them, and what is unusual about them. It takes them in time order. */
final class KeyNarrator {
    /** A copy that ends sooner after an expiry has had no time to react. */
    private static final double REACTION_SECONDS = 5;

    /** A read may rightly miss a change that was made while it was in flight. */
    private static final double STALE_AFTER_SECONDS = 1;

    /** Beyond this many reads that no write has followed, the oldest is forgotten. */
    private static final int MAX_READS = 1000;

    /** A serializable read is compared with this many of the changes after its revision. */
    private static final int MAX_MISSED_CHANGES = 1000;

    private static final String UNKNOWN = "a client";
    private static final String NO_RESPONSE = "the copy got no response";

    private final AuthorFinder authors;
    private final Map<String, Double> endSeconds;
    private final Set<Bytes> expiringKeys;
    private final Set<Call> callsWithEffect = new HashSet<>();
    private final Map<Long, String> conditionsByRevision = new HashMap<>();
    private final Map<CopyAndFamily, Double> lastLeasedPutSeconds = new HashMap<>();
    private final Map<CopyAndFamily, Long> currentLeases = new HashMap<>();
    private final NavigableMap<Long, List<Version>> versionsByRevision = new TreeMap<>();
    private final Map<Bytes, NavigableMap<Long, Version>> versions = new HashMap<>();
    private final Map<CopyAndKey, LastRead> lastReads = new LinkedHashMap<>();
    /** The expiry that has taken a key from each copy, until the copy puts such a key with a lease again. */
    private final Map<String, Entry> lostKeys = new HashMap<>();

    /** The first copy that has put a key with each lease. */
    private final Map<Lease, String> holders = new HashMap<>();

    private final Set<Long> expiredLeases = new HashSet<>();

    private record Version(Change change, String author, boolean answered, Entry entry) {}

    private record CopyAndKey(String copy, Bytes key) {}

    private record CopyAndFamily(String copy, String family) {}

    private record LastRead(long revision, Entry entry) {}

    /** @param endSeconds when each copy ended, by its name */
    KeyNarrator(List<Observation> observations, Set<Bytes> expiringKeys, Map<String, Double> endSeconds) {
        this.authors = new AuthorFinder(observations);
        this.endSeconds = endSeconds;
        this.expiringKeys = expiringKeys;
        for (Observation observation : observations) {
            if (observation instanceof Change change) {
                for (Author author : authors.candidates(change)) {
                    callsWithEffect.add(author.call());
                    if (change.lease() != 0) {
                        lastLeasedPutSeconds.put(
                                new CopyAndFamily(author.name(), change.key().family()), change.seconds());
                    }
                }
            } else if (observation instanceof ConditionHeld condition) {
                conditionsByRevision.put(condition.revision(), condition.text());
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
        versionsByRevision.clear();
        lostKeys.clear();
        lastReads.clear();
    }

    Entry change(Change change) {
        List<Author> candidates = authors.candidates(change);
        String author = candidates.size() == 1 ? candidates.get(0).name() : UNKNOWN;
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
            entry = ifDetached(put(change, author, before, atomic), change, before);
            entry = unlessAnswered(ifAfterExpiry(entry, change), answered);
        } else if (before == null
                || before.change().lease() == 0
                || candidates.stream().anyMatch(Author::proven)) {
            entry = unlessAnswered(deletion(change, author, before), answered);
        } else {
            entry = endOfLease(change, before, !candidates.isEmpty() || authors.unknownLeaseRevoked(change.seconds()));
        }
        Version version = new Version(change, author, answered, entry);
        versions.computeIfAbsent(change.key(), key -> new TreeMap<>()).put(change.revision(), version);
        versionsByRevision
                .computeIfAbsent(change.revision(), same -> new ArrayList<>())
                .add(version);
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
        return answered ? entry : entry.with("; it took effect, but " + NO_RESPONSE, Weight.NOTABLE, List.of());
    }

    private static Entry entry(Change change, String copy, String text) {
        return Entry.ofStore(change.seconds(), copy, text, List.of(change.key()));
    }

    private String condition(Change change) {
        return conditionsByRevision.getOrDefault(change.revision(), "");
    }

    private Entry ifAfterExpiry(Entry entry, Change put) {
        String copy = entry.copy();
        if (put.lease() != 0) {
            String family = put.key().family();
            currentLeases.put(new CopyAndFamily(copy, family), put.lease());
            lostKeys.computeIfPresent(
                    copy, (same, lost) -> lost.keys().getFirst().family().equals(family) ? null : lost);
        }
        Entry expiry = lostKeys.get(copy);
        return expiry == null
                ? entry
                : entry.with(
                        "; its lease on " + expiry.keys().getFirst().quoted() + " had expired",
                        Weight.NOTABLE,
                        List.of(expiry));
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
        String value = change.value().asValue();
        String lease = withLease(change, author);
        Entry entry =
                entry(change, author, author + " put " + change.key().quoted() + value + lease + condition(change));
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
        Entry entry = entry(change, author, author + " deleted " + change.key().quoted() + condition(change));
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
        Optional.ofNullable(lostKeys.get(author)).ifPresent(expiry -> {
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
        boolean routine = ranOn < 0 || expiringKeys.contains(change.key());
        Entry entry = entry(change, holder, "the lease of " + holder + " expired, which deleted " + key)
                .with("", routine ? Weight.ROUTINE : Weight.NOTABLE, List.of(before.entry()));
        if (routine) {
            return entry;
        }
        CopyAndFamily held = new CopyAndFamily(holder, change.key().family());
        if (ranOn > REACTION_SECONDS && lastLeasedPutSeconds.getOrDefault(held, 0.0) <= change.seconds()) {
            String never = String.format(
                    Locale.ROOT,
                    "; %s ran for another %.0f s, but never put such a key with a lease again",
                    holder,
                    ranOn);
            entry = entry.with(never, Weight.SUSPICIOUS, List.of());
        }
        if (currentLeases.remove(held, before.change().lease())) {
            lostKeys.put(holder, entry);
        }
        return entry;
    }

    /** Words a transaction whose condition was false, with the state of the keys that it compared. */
    Entry refused(TxnRefused txn) {
        String copy = Entry.nameOf(txn.copy());
        List<Bytes> compared = txn.refusal().compared();
        List<Bytes> keys = Stream.concat(txn.refusal().unwritten().stream(), compared.stream())
                .distinct()
                .toList();
        Entry entry = Entry.ofStore(
                txn.seconds(), copy, copy + " sent " + txn.refusal().text(), keys);
        for (Bytes key : compared) {
            Version version = versionAt(key, txn.revision());
            if (version != null) {
                Change change = version.change();
                String state =
                        change.deleted() ? " was deleted" : change.value().asValue() + " was put";
                entry = entry.with(
                        "; " + key.quoted() + state + " at revision " + change.revision(),
                        Weight.ROUTINE,
                        List.of(version.entry()));
            }
        }
        return txn.delivered() ? entry : entry.with("; " + NO_RESPONSE, Weight.NOTABLE, List.of());
    }

    /** Words a write that got an error or no response, unless a recorded change may be its work. */
    Optional<Entry> ifFailed(WriteSent write) {
        if (authors.hasResponse(write.call()) || callsWithEffect.contains(write.call())) {
            return Optional.empty();
        }
        String copy = Entry.nameOf(write.call().copy());
        List<Bytes> keys = Stream.concat(write.puts().stream(), write.deletions().stream())
                .filter(KeyRange::isOneKey)
                .map(KeyRange::key)
                .distinct()
                .toList();
        return keys.stream().findFirst().map(first -> {
            String text = copy + " tried to change " + first.quoted() + (keys.size() > 1 ? " and others" : "");
            return Entry.ofStore(write.seconds(), copy, text, keys)
                    .with(
                            "; the call got an error or no response, and no such change was recorded",
                            Weight.NOTABLE,
                            List.of());
        });
    }

    Entry read(Read read) {
        String copy = Entry.nameOf(read.copy());
        Bytes key = read.keys().key();
        Entry entry =
                Entry.ofRead(read.seconds(), copy, copy + " read " + read.keys().quoted(), key);
        if (!read.keys().isOneKey() || read.revision() == 0) {
            forgetReads(read.copy(), read.keys());
            return ifStale(entry, read);
        }
        Version seen = versionAt(key, read.revision() - (read.beforeWrite() ? 1 : 0));
        if (seen != null) {
            String value = seen.change().deleted()
                    ? ", which was missing"
                    : seen.change().value().asValue();
            entry = entry.with(value);
        }
        Version after = versionAt(key, read.revision());
        if (read.beforeWrite() && after != null && after.change().revision() == read.revision()) {
            return entry.with(", before the same transaction changed it");
        }
        entry = ifStale(entry, read);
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

    private Entry ifStale(Entry entry, Read read) {
        if (!read.serializable() || read.revision() == 0) {
            return entry;
        }
        return versionsByRevision.tailMap(read.revision(), false).values().stream()
                .flatMap(List::stream)
                .limit(MAX_MISSED_CHANGES)
                .filter(version -> read.keys().contains(version.change().key()))
                .findFirst()
                .map(missed -> withMissedChange(entry, missed))
                .orElse(entry);
    }

    private static Entry withMissedChange(Entry read, Version missed) {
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
