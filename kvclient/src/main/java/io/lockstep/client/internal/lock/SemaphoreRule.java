package io.lockstep.client.internal.lock;

import com.google.protobuf.ByteString;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.client.Op;
import io.lockstep.client.PutOptions;
import io.lockstep.client.internal.lock.WaiterKeyLayout.Kind;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The rule of a semaphore: a participant gets its permit when fewer than {@code permits} older participants are left,
 * and they all wait for or hold a permit and agree on the number of permits. It then keeps the permit, since older
 * participants can only leave.
 *
 * <p><b>Near the front</b>, a participant waits for the deletion of any of the {@code permits} keys directly ahead of
 * its own. That is enough: when its turn comes, fewer than {@code permits} older keys are left, so at least one of
 * those keys is gone.
 *
 * <p><b>Further back</b>, a participant should not wake at every release. It watches only the key that is
 * {@code permits} places ahead, whose owner is waiting too. When that owner gets its permit, it rewrites its key, which
 * wakes the participant. So about as many participants wait near the front as there are permits, and all permits can be
 * released at once. With one permit, the participant already watches the key directly ahead, and needs no such write.
 */
record SemaphoreRule(WaiterKeyLayout layout, int permits) implements AcquireRule {
    /** Returns the number of permits, as the value of each key. */
    ByteString number() {
        return ByteString.copyFromUtf8(Integer.toString(permits));
    }

    @Override
    public List<Op> queueReads(long created) {
        return Stream.of(Kind.PERMIT, Kind.LOCK, Kind.READ, Kind.WRITE)
                .map(kind -> AcquireRule.before(created, layout.range(kind), kind == Kind.PERMIT ? 2L * permits : 1))
                .toList();
    }

    @Override
    public boolean counts(KeyValue found) {
        return layout.is(found, MutualExclusionRule.HOLDERS);
    }

    @Override
    public Verdict decide(long created, QueueState queueState) {
        List<KeyValue> before = queueState.before(created, this);
        for (KeyValue each : before) {
            if (!layout.is(each, Set.of(Kind.PERMIT)) || !each.getValue().equals(number())) {
                return AwaitDeletion.of(each);
            }
        }
        if (before.size() < permits) {
            return queueState.hasMore() ? new ScanAllWaiters() : new Acquired();
        }
        if (before.size() >= 2L * permits) {
            return new AwaitChange(before.get(permits - 1).getKey());
        }
        Set<ByteString> next =
                before.stream().limit(permits).map(KeyValue::getKey).collect(Collectors.toSet());
        return new AwaitDeletion(layout.range(Kind.PERMIT), next);
    }

    @Override
    public List<Op> opsOnAcquire(ByteString key) {
        PutOptions unchanged = PutOptions.DEFAULT.keepValue().keepLease();
        return permits == 1 ? List.of() : List.of(Op.put(key, ByteString.EMPTY, unchanged));
    }

    @Override
    public String holder(long created, QueueState queueState) {
        return queueState.oldestBefore(created, this)
                + queueState.before(created, this).stream()
                        .filter(each -> layout.is(each, Set.of(Kind.PERMIT))
                                && !each.getValue().equals(number()))
                        .findAny()
                        .map(other -> "; another caller says that the number of permits is "
                                + other.getValue().toStringUtf8() + ", not " + permits)
                        .orElse("");
    }

    @Override
    public String timeoutReason() {
        return "all permits were taken";
    }
}
