package io.lockstep.jepsen.run;

import com.google.gson.Gson;
import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.gson.reflect.TypeToken;
import io.lockstep.harness.cluster.Life;
import io.lockstep.jepsen.check.EventLog;
import io.lockstep.jepsen.check.Promotions;
import io.lockstep.jepsen.check.shared.Ending;
import io.lockstep.jepsen.history.Ack;
import io.lockstep.jepsen.history.Action;
import io.lockstep.jepsen.history.Answer;
import io.lockstep.jepsen.history.Consistency;
import io.lockstep.jepsen.history.Operation;
import io.lockstep.jepsen.history.Outcome;
import io.lockstep.jepsen.history.Promotion;
import io.lockstep.jepsen.history.Rival;
import io.lockstep.jepsen.history.Version;
import io.lockstep.jepsen.nemesis.FaultKind;
import io.lockstep.jepsen.nemesis.FaultRecord;
import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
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
    private static final String PROCESS_START = "process-start";

    private final List<Operation> operations = new ArrayList<>();
    /** The invocations whose end has not been read, by index. */
    private final Map<Integer, JsonObject> open = new HashMap<>();

    private final Map<Integer, List<Life>> lives = new HashMap<>();
    private final Set<String> faultLabels = new HashSet<>();
    private @Nullable String workload;

    private HistoryFile() {}

    static void writePromotions(Path file, Promotions promotions) throws IOException {
        Files.writeString(file, GSON.toJson(promotions.all()));
    }

    /** Reads the promotions of a run. A missing file means that there were none. */
    static Promotions readPromotions(Path file) throws IOException {
        return new Promotions(
                Files.exists(file) ? List.of(GSON.fromJson(Files.readString(file), Promotion[].class)) : List.of());
    }

    static void writeEnding(Path file, Ending ending) throws IOException {
        Files.writeString(file, GSON.toJson(ending));
    }

    static Ending readEnding(Path file) throws IOException {
        if (!Files.exists(file)) {
            throw new IOException(file + " is needed to judge sites that share prefixes");
        }
        return GSON.fromJson(Files.readString(file), Ending.class);
    }

    /** @param lives the processes of each node, by node */
    static void write(
            Path file,
            String workload,
            List<Operation> history,
            List<FaultRecord> faults,
            Map<Integer, List<Life>> lives)
            throws IOException {
        List<JsonObject> lines = new ArrayList<>();
        lives.forEach((node, all) -> all.forEach(life -> lines.add(startLine(node, life))));
        for (Operation operation : history) {
            lines.add(invocation(operation));
            lines.add(end(operation));
        }
        for (FaultRecord fault : faults) {
            lines.add(faultLine(fault, "start", fault.beganNanos()));
            lines.add(faultLine(fault, "stop", fault.endedNanos()));
        }
        lines.sort(Comparator.comparingLong(line -> line.get("time").getAsLong()));
        try (BufferedWriter out = Files.newBufferedWriter(file)) {
            out.write(GSON.toJson(Map.of(WORKLOAD, workload)) + "\n");
            for (JsonObject line : lines) {
                out.write(line + "\n");
            }
        }
    }

    private static JsonObject common(Operation operation, String type, long timeNanos) {
        JsonObject json = new JsonObject();
        json.addProperty("index", operation.index());
        json.addProperty("time", timeNanos);
        json.addProperty("process", operation.process());
        json.addProperty("node", operation.node());
        json.addProperty("type", type);
        json.addProperty("f", operation.action().name());
        json.addProperty("key", operation.action().key());
        return json;
    }

    private static JsonObject invocation(Operation operation) {
        JsonObject json = common(operation, "invoke", operation.invokedNanos());
        if (operation.action() instanceof Action.Write write) {
            json.addProperty("value", write.value());
        } else if (operation.action() instanceof Action.Transact transact) {
            JsonObject conditions = new JsonObject();
            transact.conditions().forEach((key, value) -> conditions.addProperty(key, value.orElse(null)));
            json.add("conditions", conditions);
            json.add("puts", GSON.toJsonTree(transact.puts()));
        } else if (operation.action() instanceof Action.CompareAndSet swap) {
            json.addProperty("expected", swap.expected());
            json.addProperty("value", swap.value());
        } else if (operation.action() instanceof Action.ReadAt read) {
            json.addProperty("at", read.atRevision());
        } else if (operation.action() instanceof Action.Compact compact) {
            json.addProperty("at", compact.revision());
        } else if (operation.action() instanceof Action.ReadSince read) {
            json.addProperty("since", read.minRevision());
        } else if (operation.action() instanceof Action.Replace || operation.action() instanceof Action.Resolve) {
            json.add("write", GSON.toJsonTree(operation.action()));
        }
        return json;
    }

    private static Action transact(JsonObject json) {
        TypeToken<Map<String, String>> texts = new TypeToken<>() {};
        Map<String, Optional<String>> conditions = new HashMap<>();
        GSON.fromJson(json.get("conditions"), texts)
                .forEach((key, value) -> conditions.put(key, Optional.ofNullable(value)));
        return new Action.Transact(conditions, GSON.fromJson(json.get("puts"), texts));
    }

    private static JsonObject end(Operation operation) {
        JsonObject json =
                common(operation, operation.outcome().name().toLowerCase(Locale.ROOT), operation.returnedNanos());
        if (operation.outcome() != Outcome.OK) {
            json.addProperty("error", operation.error());
            return json;
        }
        Answer answer = operation.known();
        json.addProperty("revision", answer.revision());
        json.addProperty("succeeded", answer.succeeded());
        JsonArray versions = new JsonArray();
        answer.versions().forEach(version -> versions.add(versionJson(version)));
        json.add("versions", versions);
        if (answer.stalenessMillis() != Answer.UNPROVEN) {
            json.addProperty("staleness", answer.stalenessMillis());
        }
        if (!answer.rivals().isEmpty()) {
            json.add("rivals", GSON.toJsonTree(answer.rivals()));
        }
        if (!answer.acknowledged().committed()) {
            json.addProperty("committed", false);
        }
        if (!answer.acknowledged().missing().isEmpty()) {
            json.add("missing", GSON.toJsonTree(answer.acknowledged().missing()));
        }
        return json;
    }

    /** Returns a version as an array: key, value, create revision, mod revision, version. */
    private static JsonArray versionJson(Version version) {
        JsonArray json = new JsonArray();
        json.add(version.key());
        json.add(version.value());
        json.add(version.createRevision());
        json.add(version.modRevision());
        json.add(version.version());
        return json;
    }

    private static Version versionOf(JsonElement json) {
        JsonArray array = json.getAsJsonArray();
        return new Version(
                array.get(0).getAsString(),
                array.get(1).getAsString(),
                array.get(2).getAsLong(),
                array.get(3).getAsLong(),
                array.get(4).getAsLong());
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

    private static JsonObject startLine(int node, Life life) {
        JsonObject json = new JsonObject();
        json.addProperty("time", life.startedNanos());
        json.addProperty("process", "nemesis");
        json.addProperty("type", PROCESS_START);
        json.addProperty("node", node);
        if (life.removedNanos() != Life.NEVER) {
            json.addProperty("removed", life.removedNanos());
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
                    history.readLine(JsonParser.parseString(text).getAsJsonObject());
                } catch (RuntimeException e) {
                    throw new IOException(
                            "line " + number + " of " + file + " is not a valid history line: " + e.getMessage(), e);
                }
            }
        }
        // These operations have no end in the file, because the run ended first.
        history.open.values().forEach(line -> history.operations.add(operation(line, null)));
        history.operations.sort(Comparator.comparingInt(Operation::index));
        return history;
    }

    /** Returns the name of the workload, or empty if the file does not name one. */
    public Optional<String> workload() {
        return Optional.ofNullable(workload);
    }

    /** Returns the operations in order of invocation. */
    List<Operation> operations() {
        return operations;
    }

    /** Returns the lifetimes of each node's processes, by node number. */
    Map<Integer, List<Life>> lives() {
        return lives;
    }

    /** Returns the kinds of faults in the history. Unknown kinds are ignored. */
    List<FaultKind> faults() {
        return Arrays.stream(FaultKind.values())
                .filter(kind -> faultLabels.contains(kind.label()))
                .toList();
    }

    private void readLine(JsonObject json) {
        if (json.has("index")) {
            readOperation(json);
        } else if (json.has(WORKLOAD)) {
            workload = json.get(WORKLOAD).getAsString();
        } else if (json.has("recoveryMillis")) {
            faultLabels.add(json.get("f").getAsString());
        } else if (json.has("type") && json.get("type").getAsString().equals(PROCESS_START)) {
            long removed = json.has("removed") ? json.get("removed").getAsLong() : Life.NEVER;
            lives.computeIfAbsent(json.get("node").getAsInt(), node -> new ArrayList<>())
                    .add(new Life(json.get("time").getAsLong(), removed));
        }
    }

    private void readOperation(JsonObject json) {
        int index = json.get("index").getAsInt();
        if (json.get("type").getAsString().equals("invoke")) {
            open.put(index, json);
            return;
        }
        JsonObject invocation = open.remove(index);
        if (invocation == null) {
            throw new IllegalArgumentException("operation " + index + " ends without having begun");
        }
        operations.add(operation(invocation, json));
    }

    private static Operation operation(JsonObject invocation, @Nullable JsonObject end) {
        long invoked = invocation.get("time").getAsLong();
        Outcome outcome = end == null
                ? Outcome.UNKNOWN
                : Outcome.valueOf(end.get("type").getAsString().toUpperCase(Locale.ROOT));
        return new Operation(
                invocation.get("index").getAsInt(),
                invocation.get("process").getAsInt(),
                invocation.get("node").getAsInt(),
                action(invocation),
                invoked,
                end == null ? invoked : end.get("time").getAsLong(),
                outcome,
                end != null && outcome == Outcome.OK ? answer(end) : null,
                outcome == Outcome.OK
                        ? null
                        : end == null ? "no end" : end.get("error").getAsString());
    }

    private static Action action(JsonObject json) {
        String key = json.get("key").getAsString();
        String f = json.get("f").getAsString();
        return switch (f) {
            case "read" -> new Action.Read(key, Consistency.LINEARIZABLE);
            case "stale-read" -> new Action.Read(key, Consistency.STALE);
            case "bounded-read" -> new Action.Read(key, Consistency.BOUNDED);
            case "bounded-here-read" -> new Action.Read(key, Consistency.BOUNDED_HERE);
            case "session-read" -> new Action.Read(key, Consistency.SESSION);
            case "read-at" -> new Action.ReadAt(key, json.get("at").getAsLong());
            case "compact" -> new Action.Compact(json.get("at").getAsLong());
            case "revision-read" -> new Action.ReadSince(key, json.get("since").getAsLong());
            case "scan" -> new Action.Scan(key, Consistency.LINEARIZABLE);
            case "stale-scan" -> new Action.Scan(key, Consistency.STALE);
            case "write" -> new Action.Write(key, json.get("value").getAsString());
            case "write-all" -> new Action.Write(key, json.get("value").getAsString(), Ack.ALL);
            case "write-accepted" -> new Action.Write(key, json.get("value").getAsString(), Ack.ACCEPTED);
            case "txn" -> transact(json);
            case "cas" ->
                new Action.CompareAndSet(
                        key,
                        json.get("expected").isJsonNull()
                                ? null
                                : json.get("expected").getAsString(),
                        json.get("value").getAsString());
            case "delete" -> new Action.Delete(key);
            case "shared-put", "shared-delete", "shared-txn", "shared-sites" ->
                GSON.fromJson(json.get("write"), Action.Replace.class);
            case "resolve" -> GSON.fromJson(json.get("write"), Action.Resolve.class);
            case "conflicts" -> new Action.ListConflicts(key);
            case "lag" -> new Action.AskLag(key);
            default -> throw new IllegalArgumentException("no operation " + f);
        };
    }

    private static Answer answer(JsonObject json) {
        List<Version> versions = new ArrayList<>();
        json.getAsJsonArray("versions").forEach(each -> versions.add(versionOf(each)));
        return new Answer(
                json.get("revision").getAsLong(),
                json.get("succeeded").getAsBoolean(),
                versions,
                json.has("staleness") ? json.get("staleness").getAsLong() : Answer.UNPROVEN,
                new Answer.Acknowledged(!json.has("committed"), listOf(json.get("missing"), Long[].class)),
                listOf(json.get("rivals"), Rival[].class));
    }

    /** Reads a list that the file omits if it is empty. */
    private static <T> List<T> listOf(@Nullable JsonElement json, Class<T[]> type) {
        return json == null ? List.of() : List.of(GSON.fromJson(json, type));
    }

    static void writeLog(Path file, EventLog log) throws IOException {
        try (BufferedWriter out = Files.newBufferedWriter(file)) {
            for (EventLog.Change change : log.changes()) {
                JsonObject json = new JsonObject();
                json.addProperty("revision", change.revision());
                json.addProperty("key", change.key());
                json.add("after", change.after() == null ? JsonNull.INSTANCE : versionJson(change.after()));
                out.write(json + "\n");
            }
            out.write(GSON.toJson(Map.of(END_OF_LOG, log.lastRevision())) + "\n");
        }
    }

    public static EventLog readLog(Path file) throws IOException {
        List<EventLog.Change> changes = new ArrayList<>();
        for (String text : Files.readAllLines(file)) {
            JsonObject json = JsonParser.parseString(text).getAsJsonObject();
            if (json.has(END_OF_LOG)) {
                return new EventLog(changes, json.get(END_OF_LOG).getAsLong());
            }
            JsonElement after = json.get("after");
            changes.add(new EventLog.Change(
                    json.get("revision").getAsLong(),
                    json.get("key").getAsString(),
                    after.isJsonNull() ? null : versionOf(after)));
        }
        throw new IOException(file + " ends too early: its last line is missing");
    }
}
