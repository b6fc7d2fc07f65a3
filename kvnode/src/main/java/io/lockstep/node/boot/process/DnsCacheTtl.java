package io.lockstep.node.boot.process;

import java.security.Security;

/**
 * Shortens how long this process caches DNS answers. Java caches an address for 30 s and an unknown name for 10 s. That
 * is too long for members that get a new address at each restart, as in Kubernetes: the others would look for them at
 * the old one.
 */
public final class DnsCacheTtl {
    /**
     * The cache time of resolved names. gRPC reads it as a system property, Java as a security property. If the user
     * has set the system property, this class changes nothing.
     */
    private static final String KNOWN = "networkaddress.cache.ttl";

    private static final String UNKNOWN = "networkaddress.cache.negative.ttl";
    private static final String SECONDS = "1";

    private DnsCacheTtl() {}

    /** To be called before the first lookup, because Java reads the properties once. */
    public static void shorten() {
        if (System.getProperty(KNOWN) == null) {
            System.setProperty(KNOWN, SECONDS);
            Security.setProperty(KNOWN, SECONDS);
            Security.setProperty(UNKNOWN, SECONDS);
        }
    }
}
