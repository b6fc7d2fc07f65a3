package io.lockstep.jepsen.run;

import com.google.gson.Gson;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import io.lockstep.harness.cluster.ProcessLifetime;
import io.lockstep.jepsen.check.EventLog;
import io.lockstep.jepsen.check.PromotionHistoryRewriter;
import io.lockstep.jepsen.check.shared.FinalSiteState;
import io.lockstep.jepsen.history.Operation;
import io.lockstep.jepsen.history.Promotion;
import io.lockstep.jepsen.nemesis.FaultKind;
import io.lockstep.jepsen.nemesis.FaultRecord;
import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Writes and reads histories as JSON lines, ordered by time. The first line names the workload. Each operation has one
 * line for its invocation and one for its end, with the same index. Each fault has one line for its start and one for
 * its end. The event log is a separate file, with one change on each line.
 */
public final class HistoryFile {
    /** The name of the event log's file. It and the next three files are in the same folder as the history. */
    public static final String LOG = "log.jsonl";

    public static final String PARTICIPANTS = "participants.json.gz";
    public static final String PROMOTIONS = "promotions.json";
    public static final String ENDING = "ending.json";

    private static final Gson GSON = new Gson();
    private static final String END_OF_LOG = "end";
    private static final String WORKLOAD = "workload";
    private static final String UNFINISHED = "unfinished";
    private static final String PROCESS_START = "process-start";

    private final List<Operation> operations = new ArrayList<>();
    /** The invocations whose end has not been read, by index. */
    private final Map<Integer, JsonObject> open = new HashMap<>();

    private final Map<Integer, List<ProcessLifetime>> lives = new HashMap<>();
    private final Set<String> faultLabels = new HashSet<>();
    private @Nullable String workload;
    private boolean unfinished;

    private HistoryFile() {}

    static void writePromotions(Path file, PromotionHistoryRewriter promotions) throws IOException {
        Files.writeString(file, GSON.toJson(promotions.all()));
    }

    /** Reads the promotions of a run. A missing file means that there were none. */
    static PromotionHistoryRewriter readPromotions(Path file) throws IOException {
        return new PromotionHistoryRewriter(
                Files.exists(file) ? List.of(readWhole(file, Promotion[].class)) : List.of());
    }

    static void writeEnding(Path file, FinalSiteState finalState) throws IOException {
        Files.writeString(file, GSON.toJson(finalState));
    }

    static FinalSiteState readFinalState(Path file) throws IOException {
        if (!Files.exists(file)) {
            throw new IOException(file + " is needed to judge sites that share prefixes");
        }
        return readWhole(file, FinalSiteState.class);
    }

    private static <T> T readWhole(Path file, Class<T> type) throws IOException {
        try {
            return Objects.requireNonNull(GSON.fromJson(Files.readString(file), type));
        } catch (RuntimeException e) {
            throw new IOException(file + " is damaged: use the file that the run has written", e);
        }
    }

    /** @param lives the processes of each node, by node */
    static void write(
            Path file,
            String workload,
            List<Operation> history,
            List<FaultRecord> faults,
            Map<Integer, List<ProcessLifetime>> lives)
            throws IOException {
        List<JsonObject> lines = new ArrayList<>();
        lives.forEach((node, all) -> all.forEach(lifetime -> lines.add(startLine(node, lifetime))));
        for (Operation operation : history) {
            lines.add(OperationJson.invocation(operation));
            lines.add(OperationJson.end(operation));
        }
        faults.forEach(fault -> lines.addAll(faultLines(fault)));
        lines.sort(Comparator.comparingLong(line -> line.get("time").getAsLong()));
        Path part = file.resolveSibling(file.getFileName() + ".part");
        try (BufferedWriter out = Files.newBufferedWriter(part)) {
            out.write(GSON.toJson(Map.of(WORKLOAD, workload)) + "\n");
            for (JsonObject line : lines) {
                out.write(line + "\n");
            }
        }
        Files.move(part, file, StandardCopyOption.ATOMIC_MOVE);
    }

    /** Returns the first line of a {@link HistoryJournal}. It lists the planned faults, as one may be in progress at the end. */
    static JsonObject unfinishedHead(String workload, List<FaultKind> planned) {
        JsonObject json = new JsonObject();
        json.addProperty(WORKLOAD, workload);
        json.add(
                UNFINISHED,
                GSON.toJsonTree(planned.stream().map(FaultKind::label).toList()));
        return json;
    }

    static List<JsonObject> faultLines(FaultRecord fault) {
        return List.of(faultLine(fault, "start", fault.beganNanos()), faultLine(fault, "stop", fault.endedNanos()));
    }

    private static JsonObject faultLine(FaultRecord fault, String type, long timeNanos) {
        JsonObject json = new JsonObject();
        json.addProperty("time", timeNanos);
        json.addProperty("process", "nemesis");
        json.addProperty("type", type);
        json.addProperty("f", fault.kind().label());
        json.addProperty("effective", fault.effective());
        json.addProperty("recoveryMillis", fault.recoveryMillis());
        json.addProperty("detail", fault.detail());
        if (!fault.outage().isEmpty()) {
            json.addProperty("outage", fault.outage());
        }
        return json;
    }

    private static JsonObject startLine(int node, ProcessLifetime lifetime) {
        JsonObject json = new JsonObject();
        json.addProperty("time", lifetime.startedNanos());
        json.addProperty("process", "nemesis");
        json.addProperty("type", PROCESS_START);
        json.addProperty("node", node);
        if (lifetime.removedNanos() != ProcessLifetime.NEVER) {
            json.addProperty("removed", lifetime.removedNanos());
        }
        return json;
    }

    /** Reads a history in one pass. */
    public static HistoryFile read(Path file) throws IOException {
        HistoryFile history = new HistoryFile();
        int number = 0;
        try (BufferedReader in = Files.newBufferedReader(file)) {
            for (String text = in.readLine(); text != null; text = in.readLine()) {
                number++;
                try {
                    if (!text.isBlank()) {
                        history.readLine(parse(text));
                    }
                } catch (RuntimeException e) {
                    if (history.unfinished && in.readLine() == null) {
                        break; // the test was killed while it wrote its last line
                    }
                    throw invalid(file, number, e);
                }
            }
        }
        // These operations have no end in the file, because the run ended first.
        history.open.values().forEach(line -> history.operations.add(OperationJson.operation(line, null)));
        history.operations.sort(Comparator.comparingInt(Operation::index));
        return history;
    }

    private static JsonObject parse(String line) {
        try {
            return JsonParser.parseString(line).getAsJsonObject();
        } catch (JsonParseException | IllegalStateException e) {
            throw new IllegalArgumentException("it is not a JSON object", e);
        }
    }

    private static IOException invalid(Path file, int line, RuntimeException why) {
        return new IOException(
                "line " + line + " of " + file + " is not a valid history line: " + why.getMessage()
                        + "; the files of a run of \"kv jepsen test\" show the format",
                why);
    }

    /** Returns the name of the workload, or empty if the file does not name one. */
    public Optional<String> workload() {
        return Optional.ofNullable(workload);
    }

    boolean isUnfinished() {
        return unfinished;
    }

    /** Returns the operations in order of invocation. */
    List<Operation> operations() {
        return operations;
    }

    /** Returns the lifetimes of each node's processes, by node number. */
    Map<Integer, List<ProcessLifetime>> lives() {
        return lives;
    }

    /** Returns the kinds of faults in the history. Unknown kinds are ignored. */
    List<FaultKind> faults() {
        return Arrays.stream(FaultKind.values())
                .filter(kind -> faultLabels.contains(kind.label()))
                .toList();
    }

    private void readLine(JsonObject json) {
        if (json.has("index") || json.has("key")) {
            readOperation(json);
        } else if (json.has(WORKLOAD)) {
            workload = OperationJson.text(json, WORKLOAD);
            unfinished = json.has(UNFINISHED);
            faultLabels.addAll(OperationJson.listOf(json.get(UNFINISHED), String[].class));
        } else if (json.has("recoveryMillis")) {
            faultLabels.add(OperationJson.text(json, "f"));
        } else if (json.has("type") && OperationJson.text(json, "type").equals(PROCESS_START)) {
            long removed = json.has("removed") ? OperationJson.number(json, "removed") : ProcessLifetime.NEVER;
            lives.computeIfAbsent(OperationJson.integer(json, "node"), node -> new ArrayList<>())
                    .add(new ProcessLifetime(OperationJson.number(json, "time"), removed));
        }
    }

    private void readOperation(JsonObject json) {
        int index = OperationJson.integer(json, "index");
        if (OperationJson.text(json, "type").equals("invoke")) {
            OperationJson.operation(json, null); // so that a mistake is reported at its own line
            if (open.put(index, json) != null) {
                throw new IllegalArgumentException("operation " + index + " begins twice");
            }
            return;
        }
        JsonObject invocation = open.remove(index);
        if (invocation == null) {
            throw new IllegalArgumentException("operation " + index + " ends without having begun");
        }
        operations.add(OperationJson.operation(invocation, json));
    }

    static void writeLog(Path file, EventLog log) throws IOException {
        try (BufferedWriter out = Files.newBufferedWriter(file)) {
            for (EventLog.Change change : log.changes()) {
                JsonObject json = new JsonObject();
                json.addProperty("revision", change.revision());
                json.addProperty("key", change.key());
                json.add(
                        "after",
                        change.after() == null ? JsonNull.INSTANCE : OperationJson.versionJson(change.after()));
                out.write(json + "\n");
            }
            out.write(GSON.toJson(Map.of(END_OF_LOG, log.lastRevision())) + "\n");
        }
    }

    public static EventLog readLog(Path file) throws IOException {
        List<EventLog.Change> changes = new ArrayList<>();
        for (String text : Files.readAllLines(file)) {
            try {
                JsonObject json = parse(text);
                if (json.has(END_OF_LOG)) {
                    return new EventLog(changes, OperationJson.number(json, END_OF_LOG));
                }
                JsonElement after = OperationJson.field(json, "after");
                changes.add(new EventLog.Change(
                        OperationJson.number(json, "revision"),
                        OperationJson.text(json, "key"),
                        after.isJsonNull() ? null : OperationJson.versionOf(after)));
            } catch (RuntimeException e) {
                throw invalid(file, changes.size() + 1, e);
            }
        }
        throw new IOException(file + " ends too early: its last line is missing");
    }
}
