package io.lockstep.node.serve.watch;

import com.google.protobuf.ByteString;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import io.lockstep.node.state.apply.AppliedChanges;
import io.lockstep.node.state.mvcc.ChangeChunk;
import io.lockstep.node.state.mvcc.ChangeHistory;
import io.lockstep.node.state.mvcc.ChangeHistory.ChangeFilter;
import io.lockstep.node.state.mvcc.ChangeStamp;
import io.lockstep.node.state.mvcc.KeyChange;
import io.lockstep.node.state.mvcc.StoredKeyValue;
import io.lockstep.node.state.mvcc.StoredKeyValues;
import java.util.ArrayList;
import java.util.List;

/** The complete history of a store, in memory, with its compact revision. */
final class History implements ChangeHistory {
    final List<KeyChange> changes = new ArrayList<>();
    long revision = 1;
    long compactRevision = -1;

    /** Adds one revision for each list of changes; a key that begins with '-' is deleted. */
    AppliedChanges batch(List<List<String>> revisions) {
        long after = revision;
        List<KeyChange> batch = new ArrayList<>();
        for (List<String> keys : revisions) {
            revision++;
            keys.forEach(key -> batch.add(change(key, revision)));
        }
        changes.addAll(batch);
        return new AppliedChanges(after, revision, batch);
    }

    private static KeyChange change(String key, long revision) {
        ByteString name = ByteString.copyFromUtf8(key.replaceFirst("^-", ""));
        KeyValue kv = KeyValue.newBuilder()
                .setKey(name)
                .setModRevision(revision)
                .setVersion(1)
                .setCreateRevision(revision)
                .build();
        StoredKeyValue previous =
                StoredKeyValues.of(kv.toBuilder().setModRevision(revision - 1).build());
        return new KeyChange(
                revision, name, key.startsWith("-") ? null : kv, previous, new ChangeStamp(revision, "ann"));
    }

    @Override
    public ChangeChunk changes(long from, ChangeChunk.Limit limit, ChangeFilter filter) {
        if (from < compactRevision) {
            throw new KvException.Rejected(KvError.COMPACTED);
        }
        List<KeyChange> found = new ArrayList<>();
        long last = from - 1;
        int seen = 0;
        for (KeyChange change : changes) {
            if (change.revision() < from) {
                continue;
            }
            if (change.revision() > last) {
                if (seen >= limit.changes()) {
                    return new ChangeChunk(last, found);
                }
                last = change.revision();
            }
            seen++;
            switch (filter.of(change.revision(), change.key())) {
                case NOTHING -> {}
                case CHANGE ->
                    found.add(new KeyChange(change.revision(), change.key(), change.put(), null, change.stamp()));
                case WITH_PREVIOUS -> found.add(change);
            }
        }
        return new ChangeChunk(Math.max(from - 1, revision), found);
    }

    long revision() {
        return revision;
    }

    @Override
    public long compactRevision() {
        return compactRevision;
    }
}
