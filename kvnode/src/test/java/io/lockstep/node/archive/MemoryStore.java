package io.lockstep.node.archive;

import io.lockstep.node.archive.read.ArchiveReader;
import io.lockstep.node.archive.store.EncryptingStore;
import io.lockstep.node.archive.store.Store;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;

/** A store in this JVM that fails on demand, and notices if an object is overwritten. */
public final class MemoryStore implements Store {
    private static final Map<String, MemoryStore> BY_URL = new ConcurrentHashMap<>();

    final String url = "memory://" + UUID.randomUUID();
    final Map<String, byte[]> objects = new ConcurrentSkipListMap<>();
    final List<String> overwritten = new CopyOnWriteArrayList<>();

    /** Whether a call such as "put NAME" fails. It may also block. */
    volatile Predicate<String> fails = call -> false;

    public static final class Urls implements Store.Provider {
        @Override
        public String scheme() {
            return "memory";
        }

        @Override
        public Store open(URI url) {
            return BY_URL.get(url.toString());
        }
    }

    MemoryStore() {
        BY_URL.put(url, this);
    }

    void forget() {
        BY_URL.remove(url);
    }

    private void call(String what) throws IOException {
        if (fails.test(what)) {
            throw new IOException("the store is away");
        }
    }

    @Override
    public void put(String name, byte[] content) throws IOException {
        call("put " + name);
        byte[] before = objects.put(name, content);
        if (before != null && !Arrays.equals(before, content)) {
            overwritten.add(name);
        }
        call("answer " + name);
    }

    @Override
    public Optional<byte[]> get(String name) throws IOException {
        call("get " + name);
        return Optional.ofNullable(objects.get(name));
    }

    @Override
    public SortedMap<String, Long> list(String folder, String after, int limit) throws IOException {
        call("list");
        SortedMap<String, Long> sizes = new TreeMap<>();
        objects.forEach((name, content) -> {
            if (name.startsWith(folder) && name.compareTo(folder + after) > 0 && sizes.size() < limit) {
                int slash = name.indexOf('/', folder.length());
                sizes.put(
                        name.substring(folder.length(), slash < 0 ? name.length() : slash + 1), (long) content.length);
            }
        });
        return sizes;
    }

    @Override
    public void delete(String name) throws IOException {
        call("delete " + name);
        objects.remove(name);
    }

    interface Question<T> {
        T of(EncryptingStore archiveStore) throws IOException;
    }

    /** Asks a copy, which neither fails nor counts. */
    <T> T peek(Question<T> question) {
        MemoryStore copy = new MemoryStore();
        copy.objects.putAll(objects);
        try (EncryptingStore archiveStore = EncryptingStore.open(copy.url, Optional.empty(), false)) {
            return question.of(archiveStore);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            copy.forget();
        }
    }

    Catalog catalog() {
        return peek(archiveStore -> new Catalog(new StoreObjectLister(archiveStore)));
    }

    List<RestorableRange> restorableRanges() {
        return catalog().bases().isEmpty()
                ? List.of()
                : peek(archiveStore -> ArchiveReader.in(archiveStore).planner().restorableRanges());
    }

    List<RestorableRange> restorableRangesAt(long millis) {
        return restorableRanges().stream()
                .filter(each -> each.first().millis() <= millis && millis <= each.endMillis())
                .toList();
    }
}
