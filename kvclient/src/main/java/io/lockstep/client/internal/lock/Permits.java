package io.lockstep.client.internal.lock;

import com.google.protobuf.ByteString;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.client.KeyRange;
import io.lockstep.client.Op;
import io.lockstep.client.PutOptions;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The rule of a semaphore: a participant gets its permit when fewer than {@code permits} older keys are left in the
 * range. It then keeps the permit, since the number of older keys can only shrink.
 *
 * <p><b>Near the front</b>, a participant waits for the deletion of any of the {@code permits} keys directly ahead of
 * its own. That is enough: when its turn comes, fewer than {@code permits} older keys are left, so at least one of
 * those keys is gone.
 *
 * <p><b>Further back</b>, a participant should not wake at every release. It watches only the key that is
 * {@code permits} places ahead, whose owner is waiting too. When that owner gets its permit, it rewrites its key, which
 * wakes the participant. So about as many participants wait near the front as there are permits, and all permits can be
 * released at once.
 *
 * @param range the keys of all holders and waiters
 * @param number the number of permits, as the value of each key. If the key ahead has another number, its owner may
 *     already hold a permit and never rewrite the key, so the participant waits as if it were near the front
 */
record Permits(KeyRange range, int permits, ByteString number) implements Turn {
    @Override
    public List<Op> question(long created, int depth) {
        return List.of(Op.get(range.key(), Turn.before(created, range, 2L * permits * depth)));
    }

    @Override
    public Verdict judge(long created, Look look) {
        List<KeyValue> before = look.before(created);
        if (before.size() < permits) {
            return look.hasMore() ? new LookDeeper(range) : new Come();
        }
        KeyValue ahead = before.get(permits - 1);
        if (before.size() >= 2L * permits && ahead.getValue().equals(number)) {
            return new AwaitChange(ahead.getKey());
        }
        Set<ByteString> next =
                before.stream().limit(permits).map(KeyValue::getKey).collect(Collectors.toSet());
        return new AwaitDeletion(range, next);
    }

    @Override
    public List<Op> announcement(ByteString key) {
        PutOptions unchanged = PutOptions.DEFAULT.keepValue().keepLease();
        return List.of(Op.put(key, ByteString.EMPTY, unchanged));
    }

    @Override
    public String holder(long created, Look look) {
        return look.oldestBefore(created);
    }

    @Override
    public String obstacle() {
        return "all permits were taken";
    }
}
