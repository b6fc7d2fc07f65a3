package io.lockstep.isolated;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Unpacks the server's jars, which are resources of this jar, and loads them. This happens once in a JVM: a class loader
 * can't be relied on to unload native code, so a loader for each cluster would add a copy of RocksDB each time.
 *
 * @param server the server's {@code IsolatedServer}
 */
record BundledServer(ServerObject server, Workspace workspace) {
    private static final String JARS = "/META-INF/lockstep-server/";
    private static final String ENTRY_POINT = "io.lockstep.node.embedded.IsolatedServer";

    /** Guarded by the class, for the threads of tests that run in parallel. */
    private static @Nullable BundledServer loaded;

    static synchronized BundledServer get() {
        if (loaded == null) {
            // An interrupt would close the channels of the lock and of the copies.
            boolean wasInterrupted = Thread.interrupted();
            try {
                loaded = load();
            } finally {
                if (wasInterrupted) {
                    Thread.currentThread().interrupt();
                }
            }
        }
        return loaded;
    }

    private static BundledServer load() {
        // The JDK starts its timer thread at the first use, and the application's timeouts run on it too. So it must
        // not inherit the server's context class loader.
        new CompletableFuture<Void>().orTimeout(1, TimeUnit.DAYS).complete(null);
        Path temporary = Path.of(System.getProperty("java.io.tmpdir"));
        try {
            List<String> names = names();
            Workspace workspace = Workspace.create(temporary);
            Path folder = workspace.folder();
            ClassLoader loader = new ServerClassLoader(unpack(names, Files.createDirectory(folder.resolve("lib"))));
            Object server =
                    loader.loadClass(ENTRY_POINT).getConstructor(Path.class).newInstance(folder);
            return new BundledServer(new ServerObject(server), workspace);
        } catch (IOException e) {
            throw new IllegalStateException(
                    "the server can't be unpacked into " + temporary + ": " + e
                            + "; set java.io.tmpdir to a writable folder with 200 MB of free space",
                    e);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("the jar of lockstep-isolated is damaged: " + e, e);
        }
    }

    private static List<String> names() throws IOException {
        try (InputStream index = open("index.txt")) {
            return new String(index.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .toList();
        }
    }

    private static List<URL> unpack(List<String> names, Path folder) throws IOException {
        List<URL> jars = new ArrayList<>();
        for (String name : names) {
            Path jar = folder.resolve(name);
            try (InputStream bytes = open(name)) {
                Files.copy(bytes, jar);
            }
            // In the URL of a resource, "!/" ends the path of its jar.
            jars.add(URI.create(jar.toUri().toString().replace("!", "%21")).toURL());
        }
        return jars;
    }

    private static InputStream open(String name) {
        InputStream resource = BundledServer.class.getResourceAsStream(JARS + name);
        if (resource == null) {
            throw new IllegalStateException("the class path lacks " + JARS + name
                    + ": use the jar of lockstep-isolated, and not its folder of classes");
        }
        return resource;
    }
}
