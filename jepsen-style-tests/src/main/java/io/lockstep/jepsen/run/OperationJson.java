package io.lockstep.jepsen.run;

import com.google.gson.Gson;
import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.reflect.TypeToken;
import io.lockstep.jepsen.history.Ack;
import io.lockstep.jepsen.history.Action;
import io.lockstep.jepsen.history.ConflictingVersion;
import io.lockstep.jepsen.history.Consistency;
import io.lockstep.jepsen.history.KeyVersion;
import io.lockstep.jepsen.history.Operation;
import io.lockstep.jepsen.history.Outcome;
import io.lockstep.jepsen.history.Response;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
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
        GSON.fromJson(object(json, "conditions"), texts)
                .forEach((key, value) -> conditions.put(key, Optional.ofNullable(value)));
        return new Action.Transact(conditions, GSON.fromJson(object(json, "puts"), texts));
    }

    static JsonObject end(Operation operation) {
        JsonObject json =
                common(operation, operation.outcome().name().toLowerCase(Locale.ROOT), operation.returnedNanos());
        if (operation.outcome() != Outcome.OK) {
            json.addProperty("error", operation.error());
            return json;
        }
        Response response = operation.known();
        json.addProperty("revision", response.revision());
        json.addProperty("succeeded", response.succeeded());
        JsonArray versions = new JsonArray();
        response.versions().forEach(version -> versions.add(versionJson(version)));
        json.add("versions", versions);
        if (response.stalenessMillis() != Response.UNPROVEN) {
            json.addProperty("staleness", response.stalenessMillis());
        }
        if (!response.rivals().isEmpty()) {
            json.add("rivals", GSON.toJsonTree(response.rivals()));
        }
        if (!response.acknowledged().committed()) {
            json.addProperty("committed", false);
        }
        if (!response.acknowledged().missing().isEmpty()) {
            json.add("missing", GSON.toJsonTree(response.acknowledged().missing()));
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
        if (!(json instanceof JsonArray array) || array.size() != 5 || array.contains(JsonNull.INSTANCE)) {
            throw new IllegalArgumentException("a version must be [key, value, createRevision, modRevision, version]");
        }
        return new KeyVersion(
                array.get(0).getAsString(),
                array.get(1).getAsString(),
                array.get(2).getAsLong(),
                array.get(3).getAsLong(),
                array.get(4).getAsLong());
    }

    static Operation operation(JsonObject invocation, @Nullable JsonObject end) {
        long invoked = number(invocation, "time");
        Outcome outcome = end == null
                ? Outcome.UNKNOWN
                : field(
                        end,
                        "type",
                        "invoke, ok, fail or unknown",
                        type -> Outcome.valueOf(type.getAsString().toUpperCase(Locale.ROOT)));
        return new Operation(
                integer(invocation, "index"),
                integer(invocation, "process"),
                integer(invocation, "node"),
                action(invocation),
                invoked,
                end == null ? invoked : number(end, "time"),
                outcome,
                end != null && outcome == Outcome.OK ? response(end) : null,
                outcome == Outcome.OK ? null : end == null ? "no end" : text(end, "error"));
    }

    private static Action action(JsonObject json) {
        String key = text(json, "key");
        String f = text(json, "f");
        return switch (f) {
            case "read" -> new Action.Read(key, Consistency.LINEARIZABLE);
            case "stale-read" -> new Action.Read(key, Consistency.STALE);
            case "bounded-read" -> new Action.Read(key, Consistency.BOUNDED);
            case "bounded-here-read" -> new Action.Read(key, Consistency.BOUNDED_HERE);
            case "session-read" -> new Action.Read(key, Consistency.SESSION);
            case "read-at" -> new Action.ReadAt(key, number(json, "at"));
            case "compact" -> new Action.Compact(number(json, "at"));
            case "revision-read" -> new Action.ReadSince(key, number(json, "since"));
            case "scan" -> new Action.Scan(key, Consistency.LINEARIZABLE);
            case "stale-scan" -> new Action.Scan(key, Consistency.STALE);
            case "write" -> new Action.Write(key, text(json, "value"));
            case "write-all" -> new Action.Write(key, text(json, "value"), Ack.ALL);
            case "write-accepted" -> new Action.Write(key, text(json, "value"), Ack.ACCEPTED);
            case "txn" -> transact(json);
            case "cas" ->
                new Action.CompareAndSet(
                        key, field(json, "expected").isJsonNull() ? null : text(json, "expected"), text(json, "value"));
            case "delete" -> new Action.Delete(key);
            case "shared-put", "shared-delete", "shared-txn", "shared-sites" ->
                GSON.fromJson(object(json, "write", "puts", "deletes"), Action.Replace.class);
            case "resolve" -> GSON.fromJson(object(json, "write", "key", "replaces"), Action.Resolve.class);
            case "conflicts" -> new Action.ListConflicts(key);
            case "lag" -> new Action.AskLag(key);
            default -> throw new IllegalArgumentException("no operation " + f);
        };
    }

    private static Response response(JsonObject json) {
        List<KeyVersion> versions = new ArrayList<>();
        field(json, "versions", "a list", JsonElement::getAsJsonArray).forEach(each -> versions.add(versionOf(each)));
        return new Response(
                number(json, "revision"),
                field(json, "succeeded", "true or false", JsonElement::getAsBoolean),
                versions,
                json.has("staleness") ? number(json, "staleness") : Response.UNPROVEN,
                new Response.Acknowledged(!json.has("committed"), listOf(json.get("missing"), Long[].class)),
                listOf(json.get("rivals"), ConflictingVersion[].class));
    }

    static String text(JsonObject json, String name) {
        return field(json, name, "a text", JsonElement::getAsString);
    }

    static long number(JsonObject json, String name) {
        return field(json, name, "a number", JsonElement::getAsLong);
    }

    static int integer(JsonObject json, String name) {
        return field(json, name, "a number", JsonElement::getAsInt);
    }

    private static JsonObject object(JsonObject json, String name, String... required) {
        JsonObject object = field(json, name, "an object", JsonElement::getAsJsonObject);
        List.of(required).forEach(inner -> field(object, inner));
        return object;
    }

    private static <T> T field(JsonObject json, String name, String expected, Function<JsonElement, T> convert) {
        JsonElement value = field(json, name);
        try {
            return convert.apply(value);
        } catch (RuntimeException wrong) {
            throw new IllegalArgumentException("\"" + name + "\" is " + value + "; it must be " + expected, wrong);
        }
    }

    static JsonElement field(JsonObject json, String name) {
        if (!json.has(name)) {
            throw new IllegalArgumentException("the field \"" + name + "\" is missing");
        }
        return json.get(name);
    }

    /** Reads a list that the file omits if it is empty. */
    static <T> List<T> listOf(@Nullable JsonElement json, Class<T[]> type) {
        return json == null || json.isJsonNull() ? List.of() : List.of(GSON.fromJson(json, type));
    }
}
