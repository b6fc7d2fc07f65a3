package io.lockstep.node.base.admission;

import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeSet;

/**
 * What each user, and each connection of a user, holds and waits for. Users are compared first, so more connections gain
 * a user nothing. A client that neither holds nor waits takes no memory, and only those that wait are kept in order.
 */
final class ClientShares {
    /** A connection must leave this fraction of what it holds free for others, and so must a user. */
    private static final int CONNECTION_HEADROOM = 8;

    private static final int USER_HEADROOM = 16;

    private static final Comparator<Share> BY_DEMAND =
            Comparator.comparingLong(Share::demand).thenComparingLong(share -> share.turn);
    private static final Comparator<Share> BY_BACKLOG =
            Comparator.<Share>comparingLong(share -> share.backlog).thenComparingLong(share -> share.turn);
    private static final Comparator<Claim> BY_ARRIVAL = Comparator.comparingLong(claim -> claim.sequence);

    private final Map<String, User> users = new HashMap<>();
    private final Ranking<User> waitingUsers = new Ranking<>();
    private long turns;

    private static class Share {
        long held;
        /** The queue space of the waiting claims; positive if there are any. */
        long backlog;
        /** When the share began to wait or was last served. Equal shares take turns by it. */
        long turn;

        long demand() {
            return held;
        }

        boolean isUnused() {
            return held == 0 && backlog == 0;
        }
    }

    private static final class User extends Share {
        final Map<Object, Connection> connections = new HashMap<>(4);
        final Ranking<Connection> waiting = new Ranking<>();
    }

    private static final class Connection extends Share {
        final TreeSet<Claim> claims = new TreeSet<>(BY_ARRIVAL);

        /** Includes the next claim, so that a large one that does not fit blocks no small ones of others. */
        @Override
        long demand() {
            return held + claims.first().weight;
        }
    }

    /** The shares that wait. A share must be removed before it changes. */
    private static final class Ranking<S extends Share> {
        final TreeSet<S> byDemand = new TreeSet<>(BY_DEMAND);
        final TreeSet<S> byBacklog = new TreeSet<>(BY_BACKLOG);

        void remove(S share) {
            if (share.backlog > 0) {
                byDemand.remove(share);
                byBacklog.remove(share);
            }
        }

        void add(S share) {
            if (share.backlog > 0) {
                byDemand.add(share);
                byBacklog.add(share);
            }
        }
    }

    /**
     * Changes the shares of the claim's client.
     *
     * @param held added to what they hold
     * @param backlog positive if the claim enters the queue, and negative if it leaves
     */
    void update(Claim claim, long held, long backlog) {
        User user = users.computeIfAbsent(claim.client.user(), name -> new User());
        Connection connection = user.connections.computeIfAbsent(claim.client.connection(), key -> new Connection());
        waitingUsers.remove(user);
        user.waiting.remove(connection);
        if (backlog > 0) {
            connection.claims.add(claim);
        } else if (backlog < 0) {
            connection.claims.remove(claim);
        }
        add(user, held, backlog);
        add(connection, held, backlog);
        user.waiting.add(connection);
        waitingUsers.add(user);
        if (connection.isUnused()) {
            user.connections.remove(claim.client.connection());
        }
        if (user.isUnused()) {
            users.remove(claim.client.user());
        }
    }

    private void add(Share share, long held, long backlog) {
        if (share.backlog == 0 || held > 0) {
            share.turn = ++turns;
        }
        share.held += held;
        share.backlog += backlog;
    }

    /** Returns how much of the budget this client must leave free. Callers without a name are not one user. */
    long headroom(ClientId client) {
        User user = users.get(client.user());
        return user == null
                ? 0
                : heldBy(client) / CONNECTION_HEADROOM + (client.user().isEmpty() ? 0 : user.held / USER_HEADROOM);
    }

    private long heldBy(ClientId client) {
        User user = users.get(client.user());
        Connection connection = user == null ? null : user.connections.get(client.connection());
        return connection == null ? 0 : connection.held;
    }

    /** Returns about how many claims start until the client's newest has, if all who wait take turns and never run out. */
    long turnsUntilServed(ClientId client) {
        User user = users.get(client.user());
        Connection connection = user == null ? null : user.connections.get(client.connection());
        return user == null || connection == null
                ? 0
                : (long) connection.claims.size() * user.waiting.byDemand.size() * waitingUsers.byDemand.size();
    }

    /** Returns the oldest claim of the client that holds least. Some claim must be waiting. */
    Claim nextToStart() {
        return waitingUsers.byDemand.first().waiting.byDemand.first().claims.first();
    }

    /** Returns the newest claim of the client with the largest backlog. Some claim must be waiting. */
    Claim nextToEvict() {
        return waitingUsers.byBacklog.last().waiting.byBacklog.last().claims.last();
    }

    boolean isEmpty() {
        return users.isEmpty();
    }
}
