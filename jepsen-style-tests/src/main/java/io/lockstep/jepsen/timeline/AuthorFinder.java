package io.lockstep.jepsen.timeline;

import io.lockstep.jepsen.timeline.Observation.Call;
import io.lockstep.jepsen.timeline.Observation.Change;
import io.lockstep.jepsen.timeline.Observation.LeaseGranted;
import io.lockstep.jepsen.timeline.Observation.RevocationSent;
import io.lockstep.jepsen.timeline.Observation.WriteAnswered;
import io.lockstep.jepsen.timeline.Observation.WriteSent;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Finds the call that has made a change. A response that names the change's revision proves it. Otherwise the call is
 * among the recent ones whose revision is unknown, and that name the key.
 */
final class AuthorFinder {
    /** How long after its request a write may still take effect. This outlasts an outage of the cluster. */
    private static final double MAX_DELAY_SECONDS = 20;

    /** How far apart the response to a revocation and its deletions may be observed. */
    private static final double SAME_TIME_SECONDS = 1;

    private static final int MAX_CANDIDATES = 200;

    private final Map<Call, WriteAnswered> responses = new HashMap<>();
    private final Map<Long, List<WriteSent>> byRevision = new HashMap<>();
    private final NavigableMap<Double, WriteSent> withoutRevision = new TreeMap<>();
    private final Map<Long, NavigableMap<Double, Integer>> revokers = new HashMap<>();
    private final Map<Long, NavigableSet<Double>> grantSeconds = new HashMap<>();

    /**
     * @param answered whether the copy has learnt the outcome
     * @param proven whether a response names the change's revision
     * @param atomic whether the call read or compared the key in the same step
     */
    record Author(Call call, boolean answered, boolean proven, boolean atomic) {
        String name() {
            return Entry.nameOf(call.copy());
        }
    }

    /** A program may choose the same ID again, so a lease is identified by the time of its grant too. */
    record Lease(long id, double grantSeconds) {}

    AuthorFinder(List<Observation> observations) {
        for (Observation observation : observations) {
            if (observation instanceof WriteAnswered response) {
                responses.put(response.call(), response);
            } else if (observation instanceof RevocationSent revocation) {
                revokers.computeIfAbsent(revocation.lease(), id -> new TreeMap<>())
                        .put(revocation.seconds(), revocation.copy());
            } else if (observation instanceof LeaseGranted grant) {
                grantSeconds
                        .computeIfAbsent(grant.lease(), id -> new TreeSet<>())
                        .add(grant.seconds());
            }
        }
        for (Observation observation : observations) {
            if (observation instanceof WriteSent write) {
                index(write);
            }
        }
    }

    private void index(WriteSent write) {
        WriteAnswered response = responses.get(write.call());
        for (long revision : response == null ? List.of(0L) : response.revisions()) {
            if (revision == 0) {
                withoutRevision.put(write.seconds(), write);
            } else {
                byRevision.computeIfAbsent(revision, same -> new ArrayList<>()).add(write);
            }
        }
    }

    /** Returns the copies that may have made the change, with the latest such call of each. */
    List<Author> candidates(Change change) {
        List<Author> proven = authors(byRevision.getOrDefault(change.revision(), List.of()), change);
        if (!proven.isEmpty()) {
            return proven;
        }
        return authors(
                withoutRevision
                        .subMap(change.seconds() - MAX_DELAY_SECONDS, true, change.seconds(), true)
                        .descendingMap()
                        .values(),
                change);
    }

    private List<Author> authors(Collection<WriteSent> writes, Change change) {
        Map<Integer, Author> byCopy = new TreeMap<>();
        writes.stream()
                .limit(MAX_CANDIDATES)
                .filter(write -> write.seconds() <= change.seconds())
                .filter(write -> (change.deleted() ? write.deletions() : write.puts())
                        .stream().anyMatch(keys -> keys.contains(change.key())))
                .forEach(write -> byCopy.putIfAbsent(write.call().copy(), author(write, change)));
        return List.copyOf(byCopy.values());
    }

    private Author author(WriteSent write, Change change) {
        Call call = write.call();
        WriteAnswered response = responses.get(call);
        return new Author(
                call,
                response != null && response.delivered(),
                response != null && response.revisions().contains(change.revision()),
                write.atomicPuts().stream().anyMatch(keys -> keys.contains(change.key())));
    }

    /** Returns whether a member has reported a success of this call, even if the copy did not get that response. */
    boolean hasResponse(Call call) {
        return responses.containsKey(call);
    }

    /** Returns the lease to which this put has attached its key. */
    Lease leaseOf(Change put) {
        Double granted = grantSeconds
                .getOrDefault(put.lease(), Collections.emptyNavigableSet())
                .floor(put.seconds());
        return new Lease(put.lease(), granted == null ? Double.NEGATIVE_INFINITY : granted);
    }

    /** Returns the first copy that had asked to revoke this lease by then. */
    Optional<Integer> revoker(Lease lease, double seconds) {
        return Optional.ofNullable(revokersOf(lease.id()).ceilingEntry(lease.grantSeconds()))
                .filter(revocation -> revocation.getKey() <= seconds)
                .map(Map.Entry::getValue);
    }

    /** Returns whether a request that could not be decoded has revoked some lease at about this time. */
    boolean unknownLeaseRevoked(double seconds) {
        return !revokersOf(0)
                .subMap(seconds - SAME_TIME_SECONDS, seconds + SAME_TIME_SECONDS)
                .isEmpty();
    }

    private NavigableMap<Double, Integer> revokersOf(long lease) {
        return revokers.getOrDefault(lease, Collections.emptyNavigableMap());
    }
}
