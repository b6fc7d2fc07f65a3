package io.lockstep.examples;

import com.google.protobuf.ByteString;
import io.lockstep.client.ClientException;
import io.lockstep.client.Compare;
import io.lockstep.client.DefiniteFailure;
import io.lockstep.client.KeyValue;
import io.lockstep.client.Keyspace;
import io.lockstep.client.KvClient;
import io.lockstep.client.Op;
import io.lockstep.client.Replica;
import io.lockstep.client.Txn;
import io.lockstep.client.TxnResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * A document that several people edit at once. Each editor has a {@link Replica}, and writes a paragraph in a
 * transaction that compares its revision. If the paragraph has changed, the transaction returns the new text, and the
 * editor repeats the edit on that text. Nobody waits for a lock, and no word is lost.
 *
 * <p>With {@link Way#BLIND}, an edit overwrites what others have written since the editor read the paragraph.
 */
public final class Document {
    /** A paragraph with this many words is full, and editors start a new one. */
    private static final int FULL_WORDS = 40;

    private static final Duration CATCH_UP = Duration.ofSeconds(20);
    private static final List<String> NAMES = List.of("ann", "bob", "cleo", "dan", "eve", "fay", "gil", "hal");

    private final List<Keyspace> views;
    private final Options options;
    private final Set<String> written = ConcurrentHashMap.newKeySet();
    private final Set<String> perhapsWritten = ConcurrentHashMap.newKeySet();
    private final List<Person> people = new ArrayList<>();
    private final LongAdder failed = new LongAdder();

    /** How an edit is written. */
    public enum Way {
        /** Correct: a transaction that compares the paragraph's revision. */
        COMPARE,
        /** Incorrect: a put that overwrites any text. */
        BLIND
    }

    /**
     * @param editors the number of editors, 1 to 8
     * @param paragraphs the number of paragraphs that are edited at a time; fewer paragraphs cause more conflicts
     */
    public record Options(Way way, int editors, int paragraphs, Duration time) {
        public Options {
            if (editors < 1 || editors > NAMES.size() || paragraphs < 1 || paragraphs > 50) {
                throw new IllegalArgumentException("editors is " + editors + " and paragraphs " + paragraphs
                        + "; editors must be 1 to " + NAMES.size() + ", and paragraphs 1 to 50");
            }
        }
    }

    /**
     * The outcome for one editor.
     *
     * @param edits edits that were written
     * @param conflicts attempts that failed because somebody else had changed the paragraph
     * @param seen changes by all editors that this editor's replica has received
     */
    public record Editor(String name, long edits, long conflicts, long seen) {}

    /**
     * @param changes the number of changes of the document, according to the store
     * @param lost words whose write was acknowledged but that are not in the document
     * @param doubled words that are in the document more than once
     * @param strange words that are in the document although their write definitely failed
     * @param different replicas that differ from the document
     * @param failed calls that definitely had no effect
     * @param unknown edits whose outcome is unknown
     */
    public record Result(
            Way way,
            List<Editor> editors,
            List<String> text,
            long changes,
            long lost,
            long doubled,
            long strange,
            long different,
            long failed,
            long unknown,
            Duration took) {
        /** Whether nothing is lost or doubled, and all have the same document. */
        public boolean holds() {
            return lost == 0 && doubled == 0 && strange == 0 && different == 0;
        }

        /** Returns the conflicts of all editors together. */
        public long conflicts() {
            return editors.stream().mapToLong(Editor::conflicts).sum();
        }
    }

    /** @param keys a view of the document's keys */
    private record Person(String name, Keyspace keys, Replica replica, LongAdder edits, LongAdder conflicts) {
        static Person named(String name, Keyspace keys) {
            return new Person(name, keys, keys.replica(""), new LongAdder(), new LongAdder());
        }
    }

    /** @param views views of the document's keys, which are assigned to the editors in turn */
    Document(List<Keyspace> views, Options options) {
        this.views = views;
        this.options = options;
    }

    /**
     * Runs the editors until the time is up, waits for their replicas, and compares them with the document. Blocks.
     *
     * @param clients assigned to the editors in turn; each client may prefer a different member
     * @throws ClientException if creating the document or reading it at the end fails
     */
    public static Result run(List<KvClient> clients, Options options) {
        ExampleKeyPrefix keyPrefix = ExampleKeyPrefix.fresh("document");
        List<Keyspace> views = clients.stream()
                .map(client -> client.keys().withPrefix(keyPrefix.prefix()))
                .toList();
        try {
            return new Document(views, options).run(Runnable::run);
        } finally {
            keyPrefix.removeAll(clients.get(0));
        }
    }

    /** @param stage runs the editing that it is given, and returns when all views show the same document */
    Result run(Consumer<Runnable> stage) {
        Keyspace document = views.get(0);
        document.commit(Txn.of(IntStream.range(0, options.paragraphs())
                .mapToObj(number -> Op.put(paragraph(number), ""))
                .toArray(Op[]::new)));
        long start = System.nanoTime();
        try {
            stage.accept(this::runEditors);
            Duration took = Duration.ofNanos(System.nanoTime() - start);
            return compare(document.list("").keyValues(), took);
        } finally {
            people.forEach(person -> person.replica().close());
        }
    }

    private void runEditors() {
        for (int at = 0; at < options.editors(); at++) {
            people.add(Person.named(NAMES.get(at), views.get(at % views.size())));
        }
        new SimulatedUsers()
                .add("editor", people.size(), (number, open) -> editAll(people.get(number), open))
                .run(options.time());
    }

    private static String paragraph(int number) {
        return String.format("paragraph/%06d", number);
    }

    private void editAll(Person person, BooleanSupplier open) {
        for (int number = 1; open.getAsBoolean(); number++) {
            String word = person.name() + number;
            try {
                edit(person, word, open);
            } catch (DefiniteFailure nothingHappened) {
                failed.increment();
            } catch (ClientException perhaps) {
                perhapsWritten.add(word);
            }
        }
    }

    private void edit(Person person, String word, BooleanSupplier open) {
        KeyValue newest = choose(person.replica().list());
        while (open.getAsBoolean()) {
            Op write = Op.put(newest.key(), withWord(newest, word));
            if (options.way() == Way.BLIND) {
                person.keys().commit(Txn.of(write));
                wrote(person, word);
                return;
            }
            TxnResult result = person.keys()
                    .commit(Txn.when(Compare.modRevision(newest.key()).equalTo(newest.modRevision()))
                            .then(write)
                            .otherwise(Op.get(newest.key())));
            if (result.succeeded()) {
                wrote(person, word);
                return;
            }
            person.conflicts().increment();
            newest = result.reads().get(0).first().orElseThrow();
        }
    }

    private void wrote(Person person, String word) {
        written.add(word);
        person.edits().increment();
    }

    /** Picks a paragraph that is not full, or a new one if too few such paragraphs are left. */
    private KeyValue choose(List<KeyValue> seen) {
        List<KeyValue> free =
                seen.stream().filter(each -> words(each).size() < FULL_WORDS).toList();
        int at = ThreadLocalRandom.current().nextInt(options.paragraphs());
        return at < free.size()
                ? free.get(at)
                : new KeyValue(ByteString.copyFromUtf8(paragraph(seen.size())), ByteString.EMPTY, 0, 0, 0, 0);
    }

    private static String withWord(KeyValue paragraph, String word) {
        List<String> words = new ArrayList<>(words(paragraph));
        words.add(ThreadLocalRandom.current().nextInt(words.size() + 1), word);
        return String.join(" ", words);
    }

    private static List<String> words(KeyValue paragraph) {
        return words(paragraph.value());
    }

    static List<String> words(String text) {
        return text.isEmpty() ? List.of() : List.of(text.split(" "));
    }

    private Result compare(List<KeyValue> document, Duration took) {
        Map<String, Integer> counts = new HashMap<>();
        document.forEach(paragraph -> words(paragraph).forEach(word -> counts.merge(word, 1, Integer::sum)));
        long different =
                people.stream().filter(person -> !sees(person, document)).count();
        return new Result(
                options.way(),
                people.stream()
                        .map(person -> new Editor(
                                person.name(),
                                person.edits().sum(),
                                person.conflicts().sum(),
                                changes(person.replica().list())))
                        .toList(),
                text(document),
                changes(document),
                written.stream().filter(word -> !counts.containsKey(word)).count(),
                counts.values().stream().filter(count -> count > 1).count(),
                counts.keySet().stream()
                        .filter(word -> !written.contains(word) && !perhapsWritten.contains(word))
                        .count(),
                different,
                failed.sum(),
                perhapsWritten.size(),
                took);
    }

    /** Revisions differ between sites, so the replica is compared with its own site, and that with the document. */
    private static boolean sees(Person person, List<KeyValue> document) {
        List<KeyValue> own = person.keys().list("").keyValues();
        long newest = own.stream().mapToLong(KeyValue::modRevision).max().orElse(0);
        return person.replica().awaitRevision(newest, CATCH_UP)
                && person.replica().list().equals(own)
                && text(own).equals(text(document));
    }

    private static List<String> text(List<KeyValue> paragraphs) {
        return paragraphs.stream().map(KeyValue::value).toList();
    }

    /** Paragraphs are never deleted, so a paragraph's version counts all of its changes. */
    private static long changes(List<KeyValue> paragraphs) {
        return paragraphs.stream().mapToLong(KeyValue::version).sum();
    }
}
