package io.lockstep.jepsen.run;

import java.lang.reflect.InvocationTargetException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;

/** A node of a release in this JVM, by {@link Release#classes}: nothing but the JDK is shared with today's. */
final class ReleasedNode implements AutoCloseable {
    static final String TOKEN = "upgrade";

    private final AutoCloseable node;

    private ReleasedNode(AutoCloseable node) {
        this.node = node;
    }

    /**
     * As {@code KvNode.start(NodeConfig.embedded(...)...)}; throws what that throws. The cluster's token is {@link #TOKEN}, so clusters differ
     * by their peer URLs.
     */
    static ReleasedNode start(
            ClassLoader classes,
            Path directory,
            String name,
            Map<String, String> peers,
            String clientUrl,
            Duration electionTimeout)
            throws Exception {
        Thread thread = Thread.currentThread();
        ClassLoader before = thread.getContextClassLoader();
        // The node's libraries find their services through the context class loader, which its threads inherit.
        thread.setContextClassLoader(classes);
        try {
            Object config = classes.loadClass("io.lockstep.node.config.NodeConfig")
                    .getMethod("embedded", Path.class)
                    .invoke(null, directory);
            Class<?> settings = config.getClass();
            settings.getMethod("memberOf", String.class, Map.class, String.class)
                    .invoke(config, name, peers, TOKEN);
            settings.getMethod("clientUrls", String[].class).invoke(config, (Object) new String[] {clientUrl});
            settings.getMethod("timing", Duration.class, Duration.class)
                    .invoke(config, electionTimeout.dividedBy(10), electionTimeout);
            Object built = settings.getMethod("build").invoke(config);
            return new ReleasedNode((AutoCloseable) classes.loadClass("io.lockstep.node.KvNode")
                    .getMethod("start", built.getClass())
                    .invoke(null, built));
        } catch (InvocationTargetException e) {
            throw e.getCause() instanceof Exception cause ? cause : e;
        } finally {
            thread.setContextClassLoader(before);
        }
    }

    @Override
    public void close() throws Exception {
        Thread thread = Thread.currentThread();
        ClassLoader before = thread.getContextClassLoader();
        // Closing starts threads too, and LeftoverCheck knows those of a release by their class loader.
        thread.setContextClassLoader(node.getClass().getClassLoader());
        try {
            node.close();
        } finally {
            thread.setContextClassLoader(before);
        }
    }
}
