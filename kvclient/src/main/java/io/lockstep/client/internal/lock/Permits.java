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
 * The turn comes when fewer than {@code permits} older keys are left in the range. It stays: an older key can only vanish.
 *
 * <p><b>Near the front</b>, a participant waits for one of the {@code permits} keys next before its own to be deleted. That
 * is enough: once it may go, fewer than that many older keys are left, so at least one of these is gone.
 *
 * <p><b>Further back</b>, it must not hear of every release. It watches only the key that is {@code permits} places before
 * its own, whose participant waits too. When that one gets its permit after a wait, it writes its key again, and this
 * one looks again. So about as many participants wait near the front as there are permits, and all permits can be returned
 * at once.
 *
 * @param range the keys of all that have a permit or wait for one
 * @param number the number of permits as the key's value. A participant that names another number may have its permit
 *     already, and would not say so: then this one stays near the front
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
