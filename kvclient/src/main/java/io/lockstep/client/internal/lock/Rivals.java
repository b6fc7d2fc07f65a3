package io.lockstep.client.internal.lock;

import com.google.protobuf.ByteString;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.client.KeyRange;
import io.lockstep.client.Op;
import java.util.List;
import java.util.Set;

/**
 * The rule of a lock: a participant's turn comes when no older key with a lease is left in the range. Until then, it
 * waits for the deletion of the key directly ahead of its own.
 *
 * @param range the keys of the participants to wait for; it may contain the participant's own key
 * @param obstacle see {@link Turn#obstacle}
 */
public record Rivals(KeyRange range, String obstacle) implements Turn {
    Rivals(KeyRange range) {
        this(range, "waited behind other callers");
    }

    /** Returns the rule for the lock or election with this name. */
    static Rivals forName(ByteString name) {
        return new Rivals(KeyRange.prefix(name.concat(ByteString.copyFromUtf8("/"))));
    }

    @Override
    public List<Op> question(long created, int depth) {
        return List.of(Op.get(range.key(), Turn.before(created, range, depth)));
    }

    @Override
    public Verdict judge(long created, Look look) {
        List<KeyValue> before = look.before(created);
        if (before.isEmpty()) {
            return look.hasMore() ? new LookDeeper(range) : new Come();
        }
        ByteString next = before.get(0).getKey();
        return new AwaitDeletion(KeyRange.single(next), Set.of(next));
    }

    @Override
    public String holder(long created, Look look) {
        return look.oldestBefore(created);
    }
}
