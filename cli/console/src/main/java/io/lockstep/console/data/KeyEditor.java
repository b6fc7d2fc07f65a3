package io.lockstep.console.data;

import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import io.lockstep.api.RangeResponse;
import io.lockstep.api.RequestOp;
import io.lockstep.api.TxnRequest;
import io.lockstep.api.TxnResponse;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.cli.command.ErrorExplainer;
import io.lockstep.cli.command.InterruptibleWait;
import io.lockstep.cli.undo.KeyUndoStep;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.client.ClientException;
import io.lockstep.client.Compare;
import io.lockstep.client.GetOptions;
import io.lockstep.client.KeyRange;
import io.lockstep.client.KvClient;
import io.lockstep.client.Op;
import io.lockstep.client.PutOptions;
import io.lockstep.client.Txn;
import io.lockstep.proto.text.ShellQuoting;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** Reads and changes one key. A change takes effect only if the key is still as the person saw it. */
public final class KeyEditor {
    private static final int VERSIONS_ON_A_PAGE = 10;
    private static final Duration STAMPS_TIME = Duration.ofSeconds(3);
    private static final Duration SEARCH_TIME = Duration.ofSeconds(8);
    /**
     * Most keys were never deleted before they were created, so the search for such a deletion must not delay the page.
     */
    private static final Duration SHORT_SEARCH_TIME = Duration.ofSeconds(1);

    private final KvClient client;
    private final ByteString key;

    /**
     * @param value null if the key does not exist; its modRevision is 0 then
     * @param json the value indented; null if it is not JSON
     * @param lease in hexadecimal; null if the key has none
     * @param hash the SHA-256 of the value
     */
    public record Details(
            DisplayBytes key,
            @Nullable DisplayBytes value,
            @Nullable String json,
            long modRevision,
            long createRevision,
            long version,
            @Nullable String lease,
            String hash) {}

    /**
     * The version that the person saw. Its revision alone is not enough, because a restored cluster uses revisions again.
     *
     * @param revision the modRevision; 0 if the key did not exist
     */
    public record ExpectedVersion(long revision, String hash) {}

    /** @param current the key after the call, whether it was changed or not */
    public record Outcome(boolean changed, Details current) {}

    /**
     * @param version 0 for a deletion
     * @param lines how the version differs from the one before; see {@link LineDiff}
     * @param abridged whether the lines are only a part of the difference
     * @param stamp who made the change, and when; null if that is unknown
     */
    public record Change(
            long revision,
            long version,
            int size,
            List<String> lines,
            boolean abridged,
            @Nullable Stamp stamp) {}

    /** @param lines the whole difference from the version before */
    public record WholeVersion(Details details, List<String> lines) {}

    public record Stamp(long millis, String author) {
        public Stamp {
            author = ShellQuoting.visible(author);
        }
    }

    /**
     * @param older the revision at which the following page starts; null at the end
     * @param compacted whether the history ends because older versions were compacted
     */
    public record Versions(List<Change> changes, @Nullable Long older, boolean compacted) {}

    public KeyEditor(KvClient client, ByteString key) {
        if (key.isEmpty()) {
            throw CommandFailed.usage("the key is empty: type a name");
        }
        this.client = client;
        this.key = key;
    }

    public Details read() {
        return details(at(0));
    }

    /** Returns the version that the key had at a revision; 0 for the newest. */
    public WholeVersion version(long revision) {
        KeyValue version = at(revision);
        ByteString before = version.getVersion() <= 1
                ? ByteString.EMPTY
                : unlessCompacted(version.getModRevision() - 1)
                        .map(KeyValue::getValue)
                        .orElse(ByteString.EMPTY);
        return new WholeVersion(details(version), LineDiff.between(before, version.getValue()));
    }

    /** Writes the value. An existing key keeps its lease. */
    public Outcome save(ByteString value, ExpectedVersion expected) {
        return change(
                Op.put(key, value, expected.revision() != 0 ? PutOptions.DEFAULT.keepLease() : PutOptions.DEFAULT),
                expected);
    }

    public Outcome delete(ExpectedVersion expected) {
        return change(Op.delete(key), expected);
    }

    /**
     * Writes the value that a revision wrote, by the rules of {@code kv undo}.
     *
     * @param readAt the last revision at which the key had that value, since the one that wrote it may be compacted
     */
    public Outcome revertTo(long revision, long readAt, ExpectedVersion expected) {
        KeyValue old = at(readAt);
        if (old.getModRevision() != revision) {
            throw new CommandFailed("revision " + revision + " did not write this key: load the page again");
        }
        KeyValue stored = at(0);
        if (stored.getModRevision() != expected.revision() || isReplaced(stored, expected)) {
            return new Outcome(false, details(stored));
        }
        KeyValue now = stored.getVersion() == 0 ? null : stored;
        KeyUndoStep step = new KeyUndoStep(key, old, now, now);
        return switch (step.verdict()) {
            case WRITE -> send(step.toRequest());
            case CONFLICT -> new Outcome(false, details(stored));
            case NOTHING -> throw new CommandFailed("nothing was written: the key already has this value");
            case LEASED ->
                throw new CommandFailed(
                        old.getLease() != 0
                                ? "that version had a lease, so it belonged to a process: a copy would have no owner"
                                : "the key has a lease now, so it belongs to a process: if that is a mistake, delete the key,"
                                        + " and then go back to this version");
        };
    }

    private static boolean isReplaced(KeyValue stored, ExpectedVersion expected) {
        return expected.revision() != 0
                && stored.getModRevision() == expected.revision()
                && !hash(stored).equals(expected.hash());
    }

    private Outcome change(Op change, ExpectedVersion expected) {
        KeyValue stored = at(0);
        if (isReplaced(stored, expected)) {
            return new Outcome(false, details(stored));
        }
        return send(Txn.when(Compare.modRevision(key).equalTo(expected.revision()))
                .then(change)
                .toRequest());
    }

    private Outcome send(TxnRequest change) {
        RequestOp get = RequestOp.newBuilder()
                .setRequestRange(GetOptions.DEFAULT.toRequest(key))
                .build();
        TxnResponse response = InterruptibleWait.await(client.raw()
                .txn(change.toBuilder().addSuccess(get).addFailure(get).build()));
        RangeResponse read =
                response.getResponses(response.getResponsesCount() - 1).getResponseRange();
        return new Outcome(response.getSucceeded(), details(first(read)));
    }

    /**
     * Returns the versions from this revision backwards, also across deletions. Each takes one read, whereas a watch would
     * search the history of all keys. Only a deletion needs that search.
     *
     * @param revision 0 for the newest
     */
    public Versions history(long revision) {
        List<Change> changes = new ArrayList<>();
        long stampsNanos = System.nanoTime() + STAMPS_TIME.toNanos();
        long older = revision;
        Optional<KeyValue> next = unlessCompacted(older);
        while (next.isPresent()) {
            KeyValue version = next.get();
            Change change;
            if (version.getVersion() == 0) {
                Search search = lastChange(0, older, changes.isEmpty() ? SEARCH_TIME : SHORT_SEARCH_TIME);
                if (search.last() == null || search.last().version() != 0) {
                    // The next page searches for longer.
                    return new Versions(changes, search.isComplete() || changes.isEmpty() ? null : older, false);
                }
                change = search.last();
                next = unlessCompacted(change.revision() - 1);
                stampsNanos = changes.isEmpty() ? System.nanoTime() + STAMPS_TIME.toNanos() : stampsNanos;
            } else if (changes.size() >= VERSIONS_ON_A_PAGE) {
                return new Versions(changes, older, false);
            } else {
                next = unlessCompacted(version.getModRevision() - 1);
                change = written(version, next.map(KeyValue::getValue).orElse(ByteString.EMPTY), stampsNanos);
            }
            changes.add(change);
            older = change.revision() - 1;
        }
        return new Versions(
                changes,
                null,
                changes.isEmpty() || changes.get(changes.size() - 1).version() != 1);
    }

    private Change written(KeyValue version, ByteString before, long deadlineNanos) {
        long revision = version.getModRevision();
        Change stamped = lastChange(revision, revision, Duration.ofNanos(deadlineNanos - System.nanoTime()))
                .last();
        List<String> whole = LineDiff.between(before, version.getValue());
        List<String> lines = LineDiff.abridged(whole);
        return new Change(
                revision,
                version.getVersion(),
                version.getValue().size(),
                lines,
                !lines.equals(whole),
                stamped == null ? null : stamped.stamp());
    }

    /** @param isComplete false if the search failed or took too long, as it does without a leader */
    private record Search(@Nullable Change last, boolean isComplete) {}

    private Search lastChange(long from, long to, Duration timeout) {
        AtomicReference<Change> last = new AtomicReference<>();
        return client.keys()
                .async()
                .history(
                        KeyRange.single(key),
                        from,
                        to,
                        change -> last.set(new Change(
                                change.revision(),
                                change.keyValue().version(),
                                0,
                                List.of(),
                                false,
                                change.time()
                                        .map(time -> new Stamp(
                                                time.toEpochMilli(),
                                                change.author().orElse("")))
                                        .orElse(null))))
                .orTimeout(timeout.toNanos(), TimeUnit.NANOSECONDS)
                .handle((compacted, failure) ->
                        failure == null ? new Search(last.get(), true) : new Search(null, false))
                .join();
    }

    private Optional<KeyValue> unlessCompacted(long revision) {
        try {
            return Optional.of(at(revision));
        } catch (ClientException failed) {
            if (ErrorExplainer.isCompacted(failed)) {
                return Optional.empty();
            }
            throw failed;
        }
    }

    private KeyValue at(long revision) {
        return first(StaleReads.send(client, StaleReads.of(KeyRange.single(key)).setRevision(revision)));
    }

    private static KeyValue first(RangeResponse read) {
        return read.getKvsCount() == 0 ? KeyValue.getDefaultInstance() : read.getKvs(0);
    }

    private Details details(KeyValue pair) {
        return new Details(
                DisplayBytes.key(key),
                pair.getVersion() == 0 ? null : DisplayBytes.value(pair.getValue()),
                JsonPrettyPrinter.of(pair.getValue()).orElse(null),
                pair.getModRevision(),
                pair.getCreateRevision(),
                pair.getVersion(),
                pair.getLease() == 0 ? null : Long.toHexString(pair.getLease()),
                hash(pair));
    }

    private static String hash(KeyValue pair) {
        return Hashing.sha256()
                .hashBytes(pair.getValue().asReadOnlyByteBuffer())
                .toString();
    }
}
