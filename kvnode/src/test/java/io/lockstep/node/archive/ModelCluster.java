package io.lockstep.node.archive;

import com.google.common.collect.Lists;
import io.lockstep.node.archive.ModelStore.Stored;
import io.lockstep.node.archive.ModelStore.Write;
import io.lockstep.proto.site.History;
import io.lockstep.proto.site.Timeline;
import io.lockstep.proto.timeline.TermIdLists;
import io.lockstep.proto.timeline.TimelineLists;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** One life of a cluster's disks. Its leader finds its place in the archive, and expires objects, with the real rules. */
final class ModelCluster {
    static final long DAY = Duration.ofDays(1).toMillis();
    static final Duration RETENTION = Duration.ofDays(14);

    final List<Write> log;
    final long bornMillis;
    final long id;
    long diedMillis = Long.MAX_VALUE;
    long offsetMillis;

    /** Whether an operator made it from a backup, or made the one that its disks came from. */
    long restoredMillis;

    private final ModelArchiveHistory life;
    private final ModelStore store;
    private final History.Builder history;
    private long logStart;
    private LeaderRun run;
    private ObjectName newest;
    private Write archived;
    private RetentionClock clock;
    private long advancedMillis;
    private long baseMillis;

    /** A copy of the disks. */
    record Image(long id, List<Write> log, History history, long restoredMillis) {}

    ModelCluster(ModelArchiveHistory life, Image image) {
        this.life = life;
        this.store = life.store;
        this.id = image.id();
        this.log = new ArrayList<>(image.log());
        this.history = image.history().toBuilder();
        this.bornMillis = life.now;
        this.restoredMillis = image.restoredMillis();
        elect();
    }

    Image image() {
        return new Image(id, List.copyOf(log), history.build(), restoredMillis);
    }

    Write last() {
        return log.get(log.size() - 1);
    }

    private long wall() {
        return life.now + offsetMillis;
    }

    void write() {
        log.add(new Write(life.nextId(), last().index() + 1, last().revision() + 1, life.now, wall()));
    }

    void elect() {
        var marks = TermIdLists.appended(history.getMarksList(), life.nextId(), last().revision(), 100);
        history.clearMarks().addAllMarks(marks);
        run = null;
    }

    /** The deposed leader finishes one more segment, after its successor has looked. */
    void depose() throws IOException {
        if (run != null) {
            ObjectName late = segment();
            store.names.remove(late);
            elect();
            archive();
            store.names.add(late);
        }
    }

    void cutLog() {
        logStart = last().index();
        run = null;
    }

    void archive() throws IOException {
        if (run == null) {
            open();
        }
        ObjectName segment = segment();
        if (Math.abs(wall() - baseMillis) >= DAY) {
            baseMillis = wall();
            store.put(segment.piece(0, true), new Stored(List.of(last()), history.build(), clock, life.now));
            List<Long> timelines = Lists.transform(history.getTimelinesList(), Timeline::getId);
            life.onExpiry(store.names.expire(new RetentionRound.Leader(run, timelines, wall()), clock));
        }
    }

    private void open() throws IOException {
        run = LeaderRun.first(id, wall(), TimelineLists.newestId(history.getTimelinesList()), life.nextId());
        advancedMillis = life.now;
        clock = null;
        ChainTipFinder tips = new ChainTipFinder(store.names, wall());
        for (LeaderRun chain : tips.chains(id)) {
            for (ObjectName tip : tips.of(chain)) {
                Stored segment = store.objects.get(tip);
                if (segment.last().index() >= logStart && log.contains(segment.last())) {
                    run = run.continuing(chain);
                    newest = tip;
                    archived = segment.last();
                    clock = segment.clock();
                    baseMillis = NewestBaseBackup.before(tip, 0, store.names)
                            .map(base -> base.name().millis())
                            .orElse(0L);
                    return;
                }
                clock = clock == null ? segment.clock() : clock;
            }
        }
        clock = clock == null ? RetentionClock.at(wall(), RETENTION) : clock;
        newest = new ObjectName(run, 0, 0, 0, 0, ObjectName.Kind.SEGMENT);
        archived = last();
        baseMillis = 0;
    }

    private ObjectName segment() {
        clock = clock.advanced(life.now - advancedMillis, wall());
        advancedMillis = life.now;
        newest = new ObjectName(
                run,
                newest.number() + 1,
                wall(),
                last().revision(),
                newest.run().id(),
                ObjectName.Kind.SEGMENT);
        List<Write> entries = List.copyOf(log.subList((int) archived.index(), log.size()));
        archived = last();
        life.writers.put(run, this);
        return store.put(
                newest,
                new Stored(entries, history.setRevision(last().revision()).build(), clock, life.now));
    }

    /** Returns its state at a true time; empty if it did not exist then. */
    Optional<Write> at(long millis) {
        return millis < bornMillis || millis > diedMillis
                ? Optional.empty()
                : Lists.reverse(log).stream()
                        .filter(write -> write.trueMillis() <= millis)
                        .findFirst();
    }
}
