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
 * All that a participant was told, and what it did: enough to judge it, now or from a file.
 *
 * @param recipes null: it used none
 * @param managed null: it used none of the recipes whose leases the client manages
 */
public record Seen(
        Kind kind,
        List<WatchRecord> watches,
        List<LeaseLife> leases,
        List<LockHold> locks,
        @Nullable RecipeHistory recipes,
        @Nullable ManagedHistory managed) {
    /** Who saw it. */
    public enum Kind {
        WATCHES,
        LEASES,
        LOCKS,
        RECIPES,
        MANAGED
    }

    public Seen {
        watches = List.copyOf(watches);
        leases = List.copyOf(leases);
        locks = List.copyOf(locks);
    }

    Seen(Kind kind, List<WatchRecord> watches, List<LeaseLife> leases, List<LockHold> locks) {
        this(kind, watches, leases, locks, null, null);
    }

    static Seen ofRecipes(RecipeHistory recipes) {
        return new Seen(Kind.RECIPES, List.of(), List.of(), List.of(), recipes, null);
    }

    static Seen ofManaged(ManagedHistory managed) {
        return new Seen(Kind.MANAGED, List.of(), List.of(), List.of(), null, managed);
    }

    /** As it lies in a file. */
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
            case MANAGED -> Objects.requireNonNull(managed).check(log, leeway::shortest);
        };
    }

    /** Packed: the same events are told to many. */
    public static void write(Path file, List<Seen> seen, Leeway leeway) throws IOException {
        try (Writer out =
                new OutputStreamWriter(new GZIPOutputStream(Files.newOutputStream(file)), StandardCharsets.UTF_8)) {
            GSON.toJson(new Kept(leeway, seen), out);
        }
    }

    /**
     * Judges what {@link #write} wrote.
     *
     * @throws IOException also if the file has another content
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

    /** With the name of its class, as Gson would not know which of them to make. */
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
                throw new JsonParseException("nobody can be told \"" + what + "\"");
            }
            return PLAIN.fromJson(json, known);
        }
    }
}
