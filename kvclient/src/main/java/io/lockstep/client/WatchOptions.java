package io.lockstep.client;

import io.lockstep.api.WatchCreateRequest;
import java.util.function.LongConsumer;

/**
 * What to watch, and from when on. Immutable: each method returns a changed copy.
 *
 * <pre>{@code
 * WatchOptions.prefix("jobs/").from(found.served().revision() + 1).previous()
 * }</pre>
 */
public final class WatchOptions {
    private final KeyRange range;
    private final WatchCreateRequest template;
    private final LongConsumer progress;

    private WatchOptions(KeyRange range, WatchCreateRequest template, LongConsumer progress) {
        this.range = range;
        this.template = template;
        this.progress = progress;
    }

    /** This one key. */
    public static WatchOptions key(String key) {
        return range(KeyRange.single(key));
    }

    /** All keys that begin so; the empty prefix: all keys. */
    public static WatchOptions prefix(String prefix) {
        return range(KeyRange.prefix(prefix));
    }

    /** All keys of the range. */
    public static WatchOptions range(KeyRange range) {
        return new WatchOptions(range, WatchCreateRequest.getDefaultInstance(), revision -> {});
    }

    /** The first revision whose changes are of interest, a past one too; 0, the default: what happens from now on. */
    public WatchOptions from(long revision) {
        return new WatchOptions(
                range, template.toBuilder().setStartRevision(revision).build(), progress);
    }

    /** Each event has what the key was before. */
    public WatchOptions previous() {
        return new WatchOptions(range, template.toBuilder().setPrevKv(true).build(), progress);
    }

    /**
     * Has the function called with the revision up to which all changes were delivered: after the events of each revision, and
     * from time to time while nothing changes (by default of the servers, every ten minutes).
     */
    public WatchOptions progress(LongConsumer upTo) {
        return new WatchOptions(
                range, template.toBuilder().setProgressNotify(true).build(), upTo);
    }

    LongConsumer progress() {
        return progress;
    }

    WatchCreateRequest toRequest() {
        return template.toBuilder().setKey(range.key()).setRangeEnd(range.end()).build();
    }
}
