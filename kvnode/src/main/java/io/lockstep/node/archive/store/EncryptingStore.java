package io.lockstep.node.archive.store;

import com.google.protobuf.ByteString;
import java.io.Closeable;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.SortedMap;

/**
 * The {@link Store} that a URL names. It wraps each object in an {@link ObjectEnvelope}, which adds a checksum, and encrypts it if
 * there is a key.
 */
public final class EncryptingStore implements Closeable {
    private final Store store;
    private final ObjectEnvelope envelope;

    /**
     * An object that is ready to be stored. A retry sends the same bytes, so it never replaces an object by a different
     * one.
     */
    public record Sealed(String name, byte[] bytes) {}

    private EncryptingStore(Store store, ObjectEnvelope envelope) {
        this.store = store;
        this.envelope = envelope;
    }

    /**
     * Checks the URL and reads the keys, without any call to the store.
     *
     * @param toWrite whether a folder that does not exist is created
     * @throws IOException with a one-line message for a person
     */
    public static EncryptingStore open(String url, Optional<Path> keyFile, boolean toWrite) throws IOException {
        ObjectEnvelope envelope = new ObjectEnvelope(keyFile);
        Optional<Path> folder = folderOf(url);
        return new EncryptingStore(
                folder.isPresent() ? new FolderStore(folder.get(), toWrite) : remote(parse(url)), envelope);
    }

    /** Returns empty if the URL names another kind of store. */
    public static Optional<Path> folderOf(String url) throws IOException {
        if (url.matches("(?s)[A-Za-z][A-Za-z0-9]+:/.*") && !url.startsWith("file:")) {
            return Optional.empty();
        }
        if (url.startsWith("~") || url.startsWith("s3:") || url.startsWith("s3//")) {
            throw new IOException(
                    "the archive " + url + " is neither a folder's path nor a URL: write /PATH or s3://BUCKET/PREFIX");
        }
        try {
            return Optional.of((url.startsWith("file:") ? Path.of(parse(url)) : Path.of(url))
                    .toAbsolutePath()
                    .normalize());
        } catch (IllegalArgumentException e) {
            throw new IOException("the archive " + url + " is not a valid path: write /PATH or file:///PATH");
        }
    }

    /** A URL that is refused may hold a password, so no message quotes it. */
    private static URI parse(String url) throws IOException {
        if (!url.startsWith("file:") && url.contains("@")) {
            throw new IOException("the archive's URL must not hold credentials: put them into the variables"
                    + " AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY");
        }
        try {
            return new URI(url);
        } catch (URISyntaxException e) {
            throw new IOException(
                    "the archive's URL is malformed: " + e.getReason() + " at character " + (e.getIndex() + 1));
        }
    }

    private static Store remote(URI url) throws IOException {
        for (Store.Provider provider : ServiceLoader.load(Store.Provider.class, Store.class.getClassLoader())) {
            if (provider.scheme().equalsIgnoreCase(url.getScheme())) {
                return provider.open(url);
            }
        }
        throw new IOException(
                url.getScheme().equals("s3")
                        ? "an archive in S3 needs the artifact io.lockstep:lockstep-s3 on the class path"
                        : "an archive can't be at a URL that begins with " + url.getScheme()
                                + ": give a folder, or s3://BUCKET/PREFIX. For another S3 server, add ?endpoint=https://HOST");
    }

    public boolean hasKey() {
        return envelope.hasKey();
    }

    /** Returns the last object that was read and is not encrypted, although there is a key. */
    public Optional<String> plainObject() {
        return Optional.of(envelope.plainName).filter(name -> !name.isEmpty());
    }

    public Sealed seal(String name, ByteString content) {
        return new Sealed(name, envelope.wrap(name, content));
    }

    public void put(Sealed object) throws IOException {
        store.put(object.name(), object.bytes());
    }

    public ByteString get(String name) throws IOException {
        return envelope.unwrap(name, store.get(name).orElseThrow(() -> new DamagedObjectException(name, "is missing")));
    }

    /** See {@link Store#list}. */
    public SortedMap<String, Long> list(String folder, String after, int limit) throws IOException {
        return store.list(folder, after, limit);
    }

    public void delete(String name) throws IOException {
        store.delete(name);
    }

    @Override
    public void close() {
        store.close();
    }
}
