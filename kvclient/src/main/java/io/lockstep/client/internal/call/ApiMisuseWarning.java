package io.lockstep.client.internal.call;

import java.lang.System.Logger.Level;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/**
 * Warnings about uses of the API that are allowed, but probably a mistake. The first of each kind in a process is
 * logged as a warning; later ones are logged at debug level.
 */
public enum ApiMisuseWarning {
    WRONG_CERTIFICATE,
    HOLDER_ENDED;

    private static final System.Logger LOG = System.getLogger("io.lockstep.client");

    /** Any thread may set it. */
    private final AtomicBoolean reported = new AtomicBoolean();

    /** The text must not contain a value, which may be a secret. */
    public void report(Supplier<String> text) {
        LOG.log(reported.getAndSet(true) ? Level.DEBUG : Level.WARNING, text);
    }
}
