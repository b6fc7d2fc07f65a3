package io.lockstep.client.internal.call;

import com.google.protobuf.ByteString;
import java.lang.System.Logger.Level;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/**
 * Warnings about uses of the API that are allowed, but probably a mistake. The first of each kind in a process is
 * logged as a warning, with the caller's stack; later ones are logged at debug level.
 */
public enum ApiMisuseWarning {
    NOT_TEXT,
    KEY_OUTSIDE_REPLICA,
    STEPS_DROPPED,
    WRONG_CERTIFICATE,
    HOLDER_ENDED;

    private static final System.Logger LOG = System.getLogger("io.lockstep.client");

    /** Any thread may set it. */
    private final AtomicBoolean reported = new AtomicBoolean();

    /** The text must not contain a value, which may be a secret. */
    public void report(Supplier<String> text) {
        if (reported.compareAndSet(false, true)) {
            LOG.log(
                    Level.WARNING,
                    text.get(),
                    this == HOLDER_ENDED || this == WRONG_CERTIFICATE ? null : new Exception("the call"));
        } else {
            LOG.log(Level.DEBUG, text);
        }
    }

    /** Decodes UTF-8, and reports bytes that are not. */
    public static String text(ByteString bytes) {
        String text = bytes.toStringUtf8();
        if (hasReplacement(text) && !bytes.isValidUtf8()) {
            NOT_TEXT.report(() -> "bytes that are not UTF-8 were read as text, and became U+FFFD:"
                    + " use keyBytes(), valueBytes() or a Codec");
        }
        return text;
    }

    /** Whether the text contains U+FFFD, which replaces bytes that were not UTF-8. */
    public static boolean hasReplacement(String text) {
        return text.indexOf('\uFFFD') >= 0;
    }
}
