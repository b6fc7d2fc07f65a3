package io.lockstep.client.internal.lock;

import io.lockstep.api.RangeResponse;
import io.lockstep.api.TxnResponse;
import io.lockstep.client.Op;
import io.lockstep.client.Txn;
import io.lockstep.client.internal.call.RpcCaller;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Notices when a holder's key is gone although its lease is alive: another client has deleted the key or detached it
 * from the lease, or a promoted site never had it. It reads the keys of all holders of one lease about once a second. A
 * watch would be quicker, but would cost each lock a stream. With polling, a lock that is held briefly costs no call at
 * all.
 *
 * <p>The lock is shared by the event loop and the threads that add and remove holders.
 */
final class HolderKeyPoller {
    private static final long MAX_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** The most reads in one transaction, well below the 128 operations that a server allows by default. */
    private static final int KEYS_PER_READ = 32;

    private final RpcCaller caller;
    private final KeptAliveLease lease;
    private final Set<LockQueueEntry> holders = new HashSet<>();
    private boolean running;

    HolderKeyPoller(RpcCaller caller, KeptAliveLease lease) {
        this.caller = caller;
        this.lease = lease;
    }

    synchronized void add(LockQueueEntry holder) {
        holders.add(holder);
        if (!running) {
            running = true;
            checkLater();
        }
    }

    synchronized void remove(LockQueueEntry holder) {
        holders.remove(holder);
    }

    private void checkLater() {
        caller.balancer().schedule(Math.min(MAX_PAUSE_NANOS, lease.renewalNanos()), () -> {
            List<LockQueueEntry> all = nextRound();
            if (!all.isEmpty()) {
                check(all, 0);
            }
        });
    }

    private synchronized List<LockQueueEntry> nextRound() {
        running = !holders.isEmpty() && lease.isAlive();
        return running ? List.copyOf(holders) : List.of();
    }

    private void check(List<LockQueueEntry> all, int from) {
        List<LockQueueEntry> some = all.subList(from, Math.min(all.size(), from + KEYS_PER_READ));
        List<Op> reads = some.stream().map(holder -> Op.get(holder.key())).toList();
        caller.txn(Txn.of(reads).toRequest()).whenComplete((response, failure) -> {
            if (response != null) {
                judge(some, response);
            }
            if (response != null && from + some.size() < all.size()) {
                check(all, from + some.size());
            } else {
                checkLater();
            }
        });
    }

    private void judge(List<LockQueueEntry> some, TxnResponse response) {
        for (int i = 0; i < some.size(); i++) {
            RangeResponse found = response.getResponses(i).getResponseRange();
            if (found.getKvsCount() == 0
                    || found.getKvs(0).getLease() != lease.id()
                    || found.getKvs(0).getCreateRevision() != some.get(i).created()) {
                some.get(i).keyIsGone();
            } else {
                some.get(i).keyIsThere();
            }
        }
    }
}
