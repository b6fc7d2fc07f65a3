package io.lockstep.node.archive.read;

import io.lockstep.node.archive.Catalog;
import io.lockstep.node.archive.Name;
import io.lockstep.node.archive.StoredNames;
import io.lockstep.node.archive.Stretch;
import io.lockstep.node.archive.store.DamagedObjectException;
import io.lockstep.node.archive.store.Vault;
import io.lockstep.node.backup.ReadListener;
import io.lockstep.proto.archive.LogSegment;
import io.lockstep.proto.text.ShellWord;
import io.lockstep.proto.time.Times;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** An archive as one listing has found it. A leader may add to it meanwhile. */
public final class Archive implements Closeable {
    final Vault vault;
    private final Catalog catalog;

    private Archive(Vault vault, Catalog catalog) {
        this.vault = vault;
        this.catalog = catalog;
    }

    /** @param vault is closed with the archive, or at once if it holds none */
    public static Archive in(Vault vault) throws IOException {
        try {
            Catalog catalog = new Catalog(new StoredNames(vault));
            if (catalog.names().isEmpty()) {
                throw new IOException(
                        "nothing has been archived there: give the members' --archive as it is, without a dated"
                                + " folder, and see the leader's log");
            }
            return new Archive(vault, catalog);
        } catch (IOException e) {
            vault.close();
            throw e;
        }
    }

    public Catalog catalog() {
        return catalog;
    }

    /** Returns what can be restored, oldest first. */
    public List<Stretch> stretches() throws IOException {
        List<Stretch> all = catalog.stretches();
        if (all.isEmpty()) {
            throw new IOException(
                    "it has no complete base: wait if the leader has just begun to archive, or else restart it");
        }
        return all;
    }

    /** Describes the segments that are missing after a whole base of their chain, and leave a gap after this time. */
    public List<String> holes(long sinceMillis) {
        List<Name> bases = catalog.bases();
        return catalog.segments().stream()
                .filter(segment -> segment.millis() >= sinceMillis
                        && catalog.before(segment).isEmpty())
                .filter(segment -> bases.stream()
                        .anyMatch(base ->
                                base.run().chain().equals(segment.run().chain()) && base.number() < segment.number()))
                .map(segment -> "the segment before " + segment + " is missing; " + endBefore(segment.millis()))
                .toList();
    }

    /** Describes the newest changes, if no base leads up to them. */
    public Optional<String> stranded() throws IOException {
        long endMillis =
                stretches().stream().mapToLong(Stretch::endMillis).max().orElseThrow();
        return catalog.tips().stream()
                .findFirst()
                .filter(tip -> tip.millis() > endMillis)
                .map(tip -> "its log in " + tip.run().chain() + "/ goes on until " + Times.of(tip.millis())
                        + ", but a base or a segment for that is missing or not yet written; "
                        + endBefore(tip.millis()));
    }

    /**
     * Returns the newest time that can be restored. It refuses to choose among histories: members that have lost their
     * disks may have bootstrapped an empty cluster, and archived that.
     */
    public long latest() throws IOException {
        Optional<String> stranded = stranded();
        if (stranded.isPresent()) {
            throw new IOException(stranded.get() + ": name that time, if the later changes may be lost");
        }
        List<Stretch> all = stretches();
        Name last = all.stream()
                .map(Stretch::last)
                .max(Comparator.comparingLong(Name::millis))
                .orElseThrow();
        List<Name> others = all.stream()
                .map(Stretch::last)
                .filter(end -> !end.run().chain().equals(last.run().chain())
                        && end.run().timeline() != last.run().timeline())
                .collect(Collectors.toList());
        if (!others.isEmpty() && last.kind() == Name.Kind.SEGMENT) {
            List<Long> own = LogSegment.parseFrom(vault.get(last.toString())).getTimelinesList();
            others.removeIf(end -> own.contains(end.run().timeline()));
        }
        if (!others.isEmpty()) {
            others.add(last);
            throw new IOException(
                    "it holds several histories, so name the time, or move the folder of a wrong one away. They end at "
                            + others.stream()
                                    .map(end -> Times.of(end.millis()) + " (revision " + end.revision() + ") in "
                                            + end.run().chain() + "/")
                                    .collect(Collectors.joining(", ")));
        }
        return last.millis();
    }

    /**
     * Rebuilds the state of a time (invariant A2). The caller closes it.
     *
     * @param run the id of the run to use, if several were written at that time; otherwise empty
     * @param parent a folder with space for three times the state
     */
    public Replay restore(long millis, String run, Path parent, ReadListener listener) throws IOException {
        Stretch way = choose(millis, run);
        for (int place = way.bases().size() - 1; ; place--) {
            Name base = way.bases().get(place);
            Replay replay;
            try {
                replay = Replay.of(base, vault, parent, listener);
            } catch (DamagedObjectException damage) {
                if (place == 0) {
                    throw new IOException(damage.getMessage() + ", and no older base leads to this time; "
                            + endBefore(base.millis()));
                }
                listener.warning(damage.getMessage() + ", so an older base is used");
                continue;
            }
            try {
                apply(way.segmentsFrom(base), new Goal(replay, base, millis), listener);
                return replay;
            } catch (IOException | RuntimeException e) {
                replay.close();
                throw e;
            }
        }
    }

    private record Goal(Replay replay, Name base, long millis) {}

    private void apply(List<Name> segments, Goal goal, ReadListener listener) throws IOException {
        long total = catalog.bytes(segments.stream());
        long done = 0;
        long goodMillis = goal.base().millis();
        try (Downloads downloads = new Downloads(vault, segments)) {
            for (Name name : segments) {
                listener.progress("replaying the log", done, total);
                if (!goal.replay().apply(name, downloads.segment(name), goal.millis())) {
                    return;
                }
                done += catalog.bytes(Stream.of(name));
                goodMillis = Math.max(goodMillis, name.millis());
            }
        } catch (DamagedObjectException damage) {
            if (goodMillis < goal.millis()) {
                throw new IOException(
                        damage.getMessage() + "; the last good time before it is " + Times.of(goodMillis));
            }
        }
    }

    /**
     * Successive leaders write at different times, so two runs at once are two clusters. Between two leaders, the later
     * one has archived what the earlier one left.
     */
    private Stretch choose(long millis, String run) throws IOException {
        List<Stretch> ways = catalog.waysTo(millis);
        if (ways.isEmpty()) {
            String next = stretches().stream()
                    .map(Stretch::first)
                    .filter(base -> base.millis() > millis)
                    .findFirst()
                    .map(base -> ", and the first after it is " + Times.of(base.millis()))
                    .orElse("");
            throw new IOException("it can't restore " + Times.of(millis) + ": " + endBefore(millis) + next);
        }
        List<Stretch> chosen = ways.stream()
                .filter(way -> run.isEmpty()
                        ? way.last().run().startedMillis() <= millis
                        : way.last().run().idText().equalsIgnoreCase(run))
                .toList();
        if (chosen.size() == 1 || (chosen.isEmpty() && run.isEmpty())) {
            return (chosen.isEmpty() ? ways : chosen).get(0);
        }
        throw new IOException(
                (run.isEmpty() ? "several clusters wrote it at " : "it has no run " + ShellWord.of(run) + " at ")
                        + Times.of(millis) + ": add "
                        + ways.stream()
                                .map(Stretch::last)
                                .map(end -> "--run " + end.run().idText() + " (cluster "
                                        + Long.toHexString(end.run().clusterId()) + ", begun "
                                        + Times.of(end.run().startedMillis()) + ", revision " + end.revision() + ")")
                                .collect(Collectors.joining(" or ")));
    }

    private String endBefore(long millis) {
        OptionalLong end = catalog.stretches().stream()
                .mapToLong(Stretch::endMillis)
                .filter(time -> time < millis)
                .max();
        return end.isPresent()
                ? "the last good time before it is " + Times.of(end.getAsLong())
                : "it has no earlier time";
    }

    @Override
    public void close() {
        vault.close();
    }
}
