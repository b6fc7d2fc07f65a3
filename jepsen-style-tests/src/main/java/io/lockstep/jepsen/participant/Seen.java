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
import io.lockstep.jepsen.recipe.managed.ManagedHistory;
import io.lockstep.jepsen.recipe.numbered.NumberedHistory;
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
 */
public record Seen(
        Kind kind,
        List<WatchRecord> watches,
        List<LeaseLife> leases,
        List<LockHold> locks,
        @Nullable RecipeHistory recipes,
        @Nullable ManagedHistory managed,
        @Nullable NumberedHistory numbered) {
    /** The kind of participant. */
    public enum Kind {
        WATCHES,
        LEASES,
        LOCKS,
        RECIPES,
        MANAGED,
        NUMBERED
    }

    public Seen {
        watches = List.copyOf(watches);
        leases = List.copyOf(leases);
        locks = List.copyOf(locks);
    }

    Seen(Kind kind, List<WatchRecord> watches, List<LeaseLife> leases, List<LockHold> locks) {
        this(kind, watches, leases, locks, null, null, null);
    }

    static Seen ofRecipes(RecipeHistory recipes) {
        return new Seen(Kind.RECIPES, List.of(), List.of(), List.of(), recipes, null, null);
    }

    static Seen ofManaged(ManagedHistory managed) {
        return new Seen(Kind.MANAGED, List.of(), List.of(), List.of(), null, managed, null);
    }

    static Seen ofNumbered(NumberedHistory numbered) {
        return new Seen(Kind.NUMBERED, List.of(), List.of(), List.of(), null, null, numbered);
    }

    /** The content of the saved file. */
    private record Kept(Leeway leeway, List<Seen> seen) {}

    private static final Gson GSON = new GsonBuilder()
            .registerTypeHierarchyAdapter(Told.class, new ToldInJson())
            .create();

    public List<CheckResult> check(EventLog log, Leeway leeway) {
        return switch (kind) {
            case WATCHES -> List.of(WatchChecker.check(watches, log, leeway));
            case LEASES ->
                List.of(LeaseChecker.check(leases, watches, log, leeway), WatchChecker.check(watches, log, leeway));
            case LOCKS -> List.of(LockChecker.check(locks, log, leeway));
            case RECIPES -> Objects.requireNonNull(recipes).check(log, leeway::shortest);
            case NUMBERED -> List.of(Objects.requireNonNull(numbered).check(log, leeway::calmNanos));
            case MANAGED -> Objects.requireNonNull(managed).check(log, leeway::shortest);
        };
    }

    /** Saves the records with gzip, because many watches receive the same events. */
    public static void write(Path file, List<Seen> seen, Leeway leeway) throws IOException {
        try (Writer out =
                new OutputStreamWriter(new GZIPOutputStream(Files.newOutputStream(file)), StandardCharsets.UTF_8)) {
            GSON.toJson(new Kept(leeway, seen), out);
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
            Kept kept = GSON.fromJson(in, Kept.class);
            return kept.seen().stream()
                    .flatMap(each -> each.check(log, kept.leeway()).stream())
                    .toList();
        } catch (RuntimeException e) {
            throw new IOException(file + " does not hold what participants saw: " + e.getMessage(), e);
        }
    }

    /** Adds the name of the class to the JSON, because Gson could not tell the subtypes apart. */
    private static final class ToldInJson implements JsonSerializer<Told>, JsonDeserializer<Told> {
        private static final String WHAT = "told";
        private static final Gson PLAIN = new Gson();
        private static final Map<String, Class<? extends Told>> CLASSES = Stream.of(
                        Told.Created.class,
                        Told.Events.class,
                        Told.Progress.class,
                        Told.Canceled.class,
                        Told.Broken.class)
                .collect(Collectors.toMap(Class::getSimpleName, Function.identity()));

        @Override
        public JsonElement serialize(Told told, Type type, JsonSerializationContext context) {
            JsonObject json = PLAIN.toJsonTree(told).getAsJsonObject();
            json.addProperty(WHAT, told.getClass().getSimpleName());
            return json;
        }

        @Override
        public Told deserialize(JsonElement json, Type type, JsonDeserializationContext context) {
            String what = json.getAsJsonObject().get(WHAT).getAsString();
            Class<? extends Told> known = CLASSES.get(what);
            if (known == null) {
                throw new JsonParseException("unknown kind of watch response \"" + what + "\"");
            }
            return PLAIN.fromJson(json, known);
        }
    }
}
