package io.lockstep.isolated;

import java.net.URL;
import java.net.URLClassLoader;
import java.util.List;

/**
 * Loads the server and its libraries, and shares only the JDK with the application. It looks into its own jars first,
 * because the platform's loader also finds the application's libraries if those are on the module path.
 */
final class ServerClassLoader extends URLClassLoader {
    static {
        registerAsParallelCapable();
    }

    ServerClassLoader(List<URL> jars) {
        super("lockstep-server", jars.toArray(URL[]::new), getPlatformClassLoader());
        // Test runners enable assertions everywhere, but the nodes should run as they do in production.
        clearAssertionStatus();
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        synchronized (getClassLoadingLock(name)) {
            Class<?> loaded = findLoadedClass(name);
            if (loaded != null) {
                return loaded;
            }
            try {
                return findClass(name);
            } catch (ClassNotFoundException notBundled) {
                return fromJdk(name);
            }
        }
    }

    private Class<?> fromJdk(String name) throws ClassNotFoundException {
        Class<?> type = getParent().loadClass(name);
        if (type.getClassLoader() != null && type.getClassLoader() != getParent()) {
            throw new ClassNotFoundException(name);
        }
        return type;
    }
}
