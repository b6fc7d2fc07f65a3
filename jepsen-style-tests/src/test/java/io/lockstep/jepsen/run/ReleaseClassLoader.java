package io.lockstep.jepsen.run;

import java.io.IOException;
import java.net.URLClassLoader;
import java.util.logging.Handler;
import java.util.logging.Logger;

/** Loads a release into this JVM. It shares only the JDK with today's classes. */
final class ReleaseClassLoader extends URLClassLoader {
    ReleaseClassLoader(Release release, String classPath) throws IOException {
        super("release " + release, Release.urls(classPath), ClassLoader.getPlatformClassLoader());
    }

    /** A release redirects the JDK's logging. Without its classes, that handler would throw in any later test. */
    @Override
    public void close() throws IOException {
        Logger root = Logger.getLogger("");
        for (Handler handler : root.getHandlers()) {
            if (handler.getClass().getClassLoader() == this) {
                root.removeHandler(handler);
            }
        }
        super.close();
    }
}
