package io.lockstep.node.archive.read;

import com.google.common.hash.Hashing;
import io.lockstep.node.archive.Branch;
import io.lockstep.node.archive.Name;
import io.lockstep.node.archive.plan.Contents;
import io.lockstep.node.archive.plan.Plan;
import io.lockstep.node.archive.store.DamagedObjectException;
import io.lockstep.node.archive.store.UnreadableObjectException;
import io.lockstep.node.archive.store.Vault;
import io.lockstep.node.base.position.Placement;
import io.lockstep.proto.archive.ArchivedEntry;
import io.lockstep.proto.archive.LogPosition;
import io.lockstep.proto.archive.LogSegment;
import io.lockstep.proto.failure.Reason;
import io.lockstep.proto.site.History;
import io.lockstep.proto.text.ShellWord;
import io.lockstep.proto.time.Times;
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
final class StoredContents implements Contents {
    private static final int CACHED_SEGMENTS = 3;

    private final Vault vault;
    private final @Nullable Rebuilder rebuilder;
    private final Map<Name, LogSegment> recent = new LinkedHashMap<>();
    private final Map<Branch, Optional<History>> histories = new HashMap<>();
    private final Map<Branch, String> obstacles = new HashMap<>();

    /** @param rebuilder null if nothing may be replayed */
    StoredContents(Vault vault, @Nullable Rebuilder rebuilder) {
        this.vault = vault;
        this.rebuilder = rebuilder;
    }

    private LogSegment read(Name name) throws IOException {
        LogSegment segment = recent.remove(name);
        segment = segment == null ? Downloads.parse(name, vault.get(name.toString())) : segment;
        recent.put(name, segment);
        if (recent.size() > CACHED_SEGMENTS) {
            recent.remove(recent.keySet().iterator().next());
        }
        return segment;
    }

    @Override
    public Outline outline(Name name) throws IOException {
        LogSegment segment = read(name);
        List<Placement.Stamped> entries = new ArrayList<>();
        for (ArchivedEntry entry : segment.getEntriesList()) {
            entries.add(new Placement.Stamped(
                    entry.getIndex(), AuditTrail.decode(entry).getTimeMillis()));
        }
        return new Outline(segment.getAfter().getIndex(), entries);
    }

    @Override
    public boolean hasEndOf(Name segment, Name other) throws IOException {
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

    private Optional<ArchivedEntry> entry(Name segment, long index) throws IOException {
        return read(segment).getEntriesList().stream()
                .filter(entry -> entry.getIndex() == index)
                .findAny();
    }

    @Override
    public Optional<String> change(Name segment, long index) throws IOException {
        List<Request> requests = new ArrayList<>();
        Optional<ArchivedEntry> entry = entry(segment, index);
        if (entry.isPresent()) {
            AuditTrail.read(entry.get(), requests::add);
        }
        return requests.stream()
                .findFirst()
                .map(first -> first.action() + (first.key().isEmpty() ? "" : " " + ShellWord.of(first.key())) + " at "
                        + Times.of(first.millis()));
    }

    @Override
    public Optional<History> history(Branch branch) throws IOException {
        if (!histories.containsKey(branch)) {
            try {
                Optional<History> written = written(branch);
                histories.put(branch, written.isPresent() ? written : replayed(branch));
            } catch (DamagedObjectException | UnreadableObjectException unknown) {
                histories.put(branch, Optional.empty());
                if (unknown instanceof UnreadableObjectException) {
                    obstacles.put(branch, Reason.of(unknown));
                }
                if (rebuilder != null) {
                    rebuilder.listener().warning(Reason.of(unknown));
                }
            }
        }
        return histories.getOrDefault(branch, Optional.empty());
    }

    @Override
    public Optional<String> obstacle(Branch branch) {
        return Optional.ofNullable(obstacles.get(branch));
    }

    private Optional<History> written(Branch branch) throws IOException {
        LogSegment last = branch.segments().isEmpty() ? LogSegment.getDefaultInstance() : read(branch.tip());
        Optional<Name> whole = branch.segment(last.getHistoryNumber());
        long revision = Math.max(last.getHistory().getRevision(), branch.end().revision());
        return whole.isEmpty()
                ? Optional.empty()
                : Optional.of(read(whole.get()).getHistory().toBuilder()
                        .setRevision(revision)
                        .build());
    }

    private Optional<History> replayed(Branch branch) throws IOException {
        Optional<Plan> plan = Plan.toEndOf(branch);
        return plan.isEmpty() ? Optional.empty() : ask(plan.get(), Replay::history);
    }

    @Override
    public Optional<Reached> reach(Plan plan) throws IOException {
        return ask(plan, replay -> new Reached(replay.index(), replay.revision()));
    }

    private <T> Optional<T> ask(Plan plan, Function<Replay, T> question) throws IOException {
        Optional<Replay> found = rebuilder == null ? Optional.empty() : rebuilder.follow(plan);
        if (found.isEmpty()) {
            return Optional.empty();
        }
        try (Replay replay = found.get()) {
            return Optional.of(question.apply(replay));
        }
    }
}
