package io.lockstep.node.base.version;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A version of etcd 3 that this server reports. Clients refuse a server, or choose features, by it. Of the server's
 * calls, only Downgrade depends on it.
 */
public record EtcdApiVersion(int minor, int patch) {
    /** The release that the tests compare with. */
    public static final EtcdApiVersion DEFAULT = new EtcdApiVersion(7, 5);

    private static final Pattern TEXT = Pattern.compile("v?3\\.([4-9]|[1-9]\\d)\\.(0|[1-9]\\d{0,2})");

    /** Returns empty unless the text is a whole version from 3.4.0 on. */
    public static Optional<EtcdApiVersion> parse(String text) {
        Matcher parts = TEXT.matcher(text.strip());
        return parts.matches()
                ? Optional.of(new EtcdApiVersion(Integer.parseInt(parts.group(1)), Integer.parseInt(parts.group(2))))
                : Optional.empty();
    }

    /** Returns this version without its patch level, which is how etcd writes cluster and storage versions. */
    public EtcdApiVersion series() {
        return new EtcdApiVersion(minor, 0);
    }

    /** Returns all three numbers, such as 3.7.5. */
    public String text() {
        return shortText() + "." + patch;
    }

    /** Returns the first two numbers, such as 3.7. */
    public String shortText() {
        return "3." + minor;
    }
}
