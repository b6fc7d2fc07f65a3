package io.lockstep.jepsen.run;

import com.google.gson.Gson;
import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.reflect.TypeToken;
import io.lockstep.jepsen.history.Ack;
import io.lockstep.jepsen.history.Action;
import io.lockstep.jepsen.history.Answer;
import io.lockstep.jepsen.history.ConflictingVersion;
import io.lockstep.jepsen.history.Consistency;
import io.lockstep.jepsen.history.KeyVersion;
import io.lockstep.jepsen.history.Operation;
import io.lockstep.jepsen.history.Outcome;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Converts between an operation and its two lines in a {@link HistoryFile}. */
final class OperationJson {
    private static final Gson GSON = new Gson();

    private OperationJson() {}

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

    static JsonObject invocation(Operation operation) {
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

    static JsonObject end(Operation operation) {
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
    static JsonArray versionJson(KeyVersion version) {
        JsonArray json = new JsonArray();
        json.add(version.key());
        json.add(version.value());
        json.add(version.createRevision());
        json.add(version.modRevision());
        json.add(version.version());
        return json;
    }

    static KeyVersion versionOf(JsonElement json) {
        JsonArray array = json.getAsJsonArray();
        return new KeyVersion(
                array.get(0).getAsString(),
                array.get(1).getAsString(),
                array.get(2).getAsLong(),
                array.get(3).getAsLong(),
                array.get(4).getAsLong());
    }

    static Operation operation(JsonObject invocation, @Nullable JsonObject end) {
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
        List<KeyVersion> versions = new ArrayList<>();
        json.getAsJsonArray("versions").forEach(each -> versions.add(versionOf(each)));
        return new Answer(
                json.get("revision").getAsLong(),
                json.get("succeeded").getAsBoolean(),
                versions,
                json.has("staleness") ? json.get("staleness").getAsLong() : Answer.UNPROVEN,
                new Answer.Acknowledged(!json.has("committed"), listOf(json.get("missing"), Long[].class)),
                listOf(json.get("rivals"), ConflictingVersion[].class));
    }

    /** Reads a list that the file omits if it is empty. */
    static <T> List<T> listOf(@Nullable JsonElement json, Class<T[]> type) {
        return json == null ? List.of() : List.of(GSON.fromJson(json, type));
    }
}
