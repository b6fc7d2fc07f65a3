package io.lockstep.jepsen.participant;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonDeserializationContext;
import com.google.gson.JsonDeserializer;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonSerializationContext;
import com.google.gson.JsonSerializer;
import io.lockstep.jepsen.check.CheckResult;
import io.lockstep.jepsen.check.EventLog;
import io.lockstep.jepsen.recipe.RecipeHistory;
import io.lockstep.jepsen.recipe.managed.ManagedRecipeHistory;
import io.lockstep.jepsen.recipe.numbered.NumberedWriteHistory;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStreamWriter;
import java.io.Reader;
import java.io.Writer;
import java.lang.reflect.Type;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;

/**
 * Everything that one participant did and saw. That is enough to check it, now or later from a file. The file is JSON, so
 * the components of this record, and of all records in it, must keep their names.
 *
 * @param recipes null unless the kind is {@code RECIPES}
 * @param managed null unless the kind is {@code MANAGED}
 * @param numbered null unless the kind is {@code NUMBERED}
 * @param timelines null unless the kind is {@code TIMELINES}
 */
public record ParticipantHistory(
        Kind kind,
        List<WatchRecord> watches,
        List<LeaseLifetime> leases,
        List<LockHold> locks,
        @Nullable RecipeHistory recipes,
        @Nullable ManagedRecipeHistory managed,
        @Nullable NumberedWriteHistory numbered,
        @Nullable TimelineHistory timelines) {
    /** The kind of participant. */
    public enum Kind {
        WATCHES,
        LEASES,
        LOCKS,
        RECIPES,
        MANAGED,
        NUMBERED,
        TIMELINES
    }

    public ParticipantHistory {
        watches = List.copyOf(watches);
        leases = List.copyOf(leases);
        locks = List.copyOf(locks);
    }

    ParticipantHistory(Kind kind, List<WatchRecord> watches, List<LeaseLifetime> leases, List<LockHold> locks) {
        this(kind, watches, leases, locks, null, null, null, null);
    }

    static ParticipantHistory ofRecipes(RecipeHistory recipes) {
        return new ParticipantHistory(Kind.RECIPES, List.of(), List.of(), List.of(), recipes, null, null, null);
    }

    static ParticipantHistory ofManaged(ManagedRecipeHistory managed) {
        return new ParticipantHistory(Kind.MANAGED, List.of(), List.of(), List.of(), null, managed, null, null);
    }

    static ParticipantHistory ofNumbered(NumberedWriteHistory numbered) {
        return new ParticipantHistory(Kind.NUMBERED, List.of(), List.of(), List.of(), null, null, numbered, null);
    }

    static ParticipantHistory ofTimelines(TimelineHistory timelines) {
        return new ParticipantHistory(Kind.TIMELINES, List.of(), List.of(), List.of(), null, null, null, timelines);
    }

    /** The content of the saved file. */
    private record SavedFile(CheckerTolerances leeway, List<ParticipantHistory> seen) {}

    private static final Gson GSON = new GsonBuilder()
            .registerTypeHierarchyAdapter(WatchMessage.class, new WatchMessageJson())
            .create();

    public List<CheckResult> check(EventLog log, CheckerTolerances tolerances) {
        return switch (kind) {
            case WATCHES -> List.of(WatchChecker.check(watches, log, tolerances));
            case LEASES ->
                List.of(
                        LeaseChecker.check(leases, watches, log, tolerances),
                        WatchChecker.check(watches, log, tolerances));
            case LOCKS -> List.of(LockChecker.check(locks, log, tolerances));
            case RECIPES -> Objects.requireNonNull(recipes).check(log, tolerances::shortest);
            case NUMBERED -> List.of(Objects.requireNonNull(numbered).check(log, tolerances::faultFreeNanos));
            case TIMELINES -> Objects.requireNonNull(timelines).check();
            case MANAGED -> Objects.requireNonNull(managed).check(log, tolerances::shortest);
        };
    }

    /** Saves the records with gzip, because many watches receive the same events. */
    public static void write(Path file, List<ParticipantHistory> seen, CheckerTolerances tolerances)
            throws IOException {
        try (Writer out =
                new OutputStreamWriter(new GZIPOutputStream(Files.newOutputStream(file)), StandardCharsets.UTF_8)) {
            GSON.toJson(new SavedFile(tolerances, seen), out);
        }
    }

    /**
     * Checks the records that {@link #write} has saved.
     *
     * @throws IOException if the file can't be read, or has the wrong format
     */
    public static List<CheckResult> checkFile(Path file, EventLog log) throws IOException {
        try (Reader in =
                new InputStreamReader(new GZIPInputStream(Files.newInputStream(file)), StandardCharsets.UTF_8)) {
            SavedFile kept = GSON.fromJson(in, SavedFile.class);
            return kept.seen().stream()
                    .flatMap(each -> each.check(log, kept.leeway()).stream())
                    .toList();
        } catch (RuntimeException e) {
            throw new IOException(file + " does not hold what participants saw: " + e.getMessage(), e);
        }
    }

    /** Adds the name of the class to the JSON, because Gson could not tell the subtypes apart. */
    private static final class WatchMessageJson
            implements JsonSerializer<WatchMessage>, JsonDeserializer<WatchMessage> {
        private static final String WHAT = "told";
        private static final Gson PLAIN = new Gson();
        private static final Map<String, Class<? extends WatchMessage>> CLASSES = Stream.of(
                        WatchMessage.Created.class,
                        WatchMessage.Events.class,
                        WatchMessage.Progress.class,
                        WatchMessage.Canceled.class,
                        WatchMessage.Broken.class)
                .collect(Collectors.toMap(Class::getSimpleName, Function.identity()));

        @Override
        public JsonElement serialize(WatchMessage message, Type type, JsonSerializationContext context) {
            JsonObject json = PLAIN.toJsonTree(message).getAsJsonObject();
            json.addProperty(WHAT, message.getClass().getSimpleName());
            return json;
        }

        @Override
        public WatchMessage deserialize(JsonElement json, Type type, JsonDeserializationContext context) {
            String what = json.getAsJsonObject().get(WHAT).getAsString();
            Class<? extends WatchMessage> known = CLASSES.get(what);
            if (known == null) {
                throw new JsonParseException("unknown kind of watch response \"" + what + "\"");
            }
            return PLAIN.fromJson(json, known);
        }
    }
}
