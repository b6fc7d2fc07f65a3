package io.lockstep.node.archive.read;

import com.google.common.hash.Hashing;
import io.lockstep.node.archive.LogBranch;
import io.lockstep.node.archive.ObjectName;
import io.lockstep.node.archive.plan.ArchiveContents;
import io.lockstep.node.archive.plan.RestorePlan;
import io.lockstep.node.archive.store.DamagedObjectException;
import io.lockstep.node.archive.store.EncryptingStore;
import io.lockstep.node.archive.store.UnreadableObjectException;
import io.lockstep.node.base.position.TimeLookupResult;
import io.lockstep.proto.archive.ArchivedEntry;
import io.lockstep.proto.archive.LogPosition;
import io.lockstep.proto.archive.LogSegment;
import io.lockstep.proto.failure.ExceptionMessages;
import io.lockstep.proto.site.History;
import io.lockstep.proto.text.ShellQuoting;
import io.lockstep.proto.time.TimestampFormat;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Answers the planner's questions from the objects of a store. */
final class StoreBackedContents implements ArchiveContents {
    private static final int CACHED_SEGMENTS = Math.min(3, ObjectPrefetcher.AHEAD);

    private final EncryptingStore archiveStore;
    private final @Nullable RestorePlanExecutor executor;
    private final Map<ObjectName, LogSegment> recent = new LinkedHashMap<>();
    private final Map<LogBranch, Optional<History>> histories = new HashMap<>();
    private final Map<LogBranch, String> obstacles = new HashMap<>();

    /** @param executor null if nothing may be replayed */
    StoreBackedContents(EncryptingStore archiveStore, @Nullable RestorePlanExecutor executor) {
        this.archiveStore = archiveStore;
        this.executor = executor;
    }

    private LogSegment read(ObjectName name) throws IOException {
        LogSegment segment = recent.remove(name);
        segment = segment == null ? ObjectPrefetcher.parse(name, archiveStore.get(name.toString())) : segment;
        recent.put(name, segment);
        if (recent.size() > CACHED_SEGMENTS) {
            recent.remove(recent.keySet().iterator().next());
        }
        return segment;
    }

    @Override
    public Outline outline(ObjectName name) throws IOException {
        LogSegment segment = read(name);
        List<TimeLookupResult.Stamped> entries = new ArrayList<>();
        for (ArchivedEntry entry : segment.getEntriesList()) {
            entries.add(new TimeLookupResult.Stamped(
                    entry.getIndex(), AuditTrail.decode(entry).getTimeMillis()));
        }
        return new Outline(segment.getAfter().getIndex(), entries);
    }

    @Override
    public boolean hasEndOf(ObjectName segment, ObjectName other) throws IOException {
        LogPosition end = read(other).getLast();
        return read(segment).getAfter().equals(end)
                || entry(segment, end.getIndex())
                        .filter(entry -> Arrays.equals(
                                Hashing.sha256()
                                        .hashBytes(entry.getData().asReadOnlyByteBuffer())
                                        .asBytes(),
                                end.getSha256().toByteArray()))
                        .isPresent();
    }

    private Optional<ArchivedEntry> entry(ObjectName segment, long index) throws IOException {
        return read(segment).getEntriesList().stream()
                .filter(entry -> entry.getIndex() == index)
                .findAny();
    }

    @Override
    public Optional<String> change(ObjectName segment, long index) throws IOException {
        List<AuditRecord> requests = new ArrayList<>();
        Optional<ArchivedEntry> entry = entry(segment, index);
        if (entry.isPresent()) {
            AuditTrail.read(entry.get(), auditRecord -> {
                if (requests.isEmpty()) {
                    requests.add(auditRecord);
                }
            });
        }
        return requests.stream()
                .findFirst()
                .map(first -> first.action() + (first.key().isEmpty() ? "" : " " + ShellQuoting.of(first.key()))
                        + " at " + TimestampFormat.of(first.millis()));
    }

    @Override
    public Optional<History> history(LogBranch branch) throws IOException {
        if (!histories.containsKey(branch)) {
            try {
                Optional<History> written = written(branch);
                histories.put(branch, written.isPresent() ? written : replayed(branch));
            } catch (DamagedObjectException | UnreadableObjectException unknown) {
                histories.put(branch, Optional.empty());
                if (unknown instanceof UnreadableObjectException) {
                    obstacles.put(branch, ExceptionMessages.of(unknown));
                }
                if (executor != null) {
                    executor.listener().warning(ExceptionMessages.of(unknown));
                }
            }
        }
        return histories.getOrDefault(branch, Optional.empty());
    }

    @Override
    public Optional<String> obstacle(LogBranch branch) {
        return Optional.ofNullable(obstacles.get(branch));
    }

    private Optional<History> written(LogBranch branch) throws IOException {
        LogSegment last = branch.segments().isEmpty() ? LogSegment.getDefaultInstance() : read(branch.tip());
        Optional<ObjectName> whole = branch.segment(last.getHistoryNumber());
        long revision = Math.max(last.getHistory().getRevision(), branch.end().revision());
        return whole.isEmpty()
                ? Optional.empty()
                : Optional.of(read(whole.get()).getHistory().toBuilder()
                        .setRevision(revision)
                        .build());
    }

    private Optional<History> replayed(LogBranch branch) throws IOException {
        Optional<RestorePlan> plan = RestorePlan.toEndOf(branch);
        return plan.isEmpty() ? Optional.empty() : ask(plan.get(), ReplayedState::history);
    }

    @Override
    public Optional<Reached> reach(RestorePlan plan) throws IOException {
        return ask(plan, replay -> new Reached(replay.index(), replay.revision()));
    }

    private <T> Optional<T> ask(RestorePlan plan, Function<ReplayedState, T> question) throws IOException {
        Optional<ReplayedState> found = executor == null ? Optional.empty() : executor.execute(plan);
        if (found.isEmpty()) {
            return Optional.empty();
        }
        try (ReplayedState replay = found.get()) {
            return Optional.of(question.apply(replay));
        }
    }
}
