package io.lockstep.node.base.version;

import java.util.Collection;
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

    /** The cluster version that Lockstep 0.1.0 to 0.7.0 report. */
    public static final EtcdApiVersion OF_OLD_RELEASES = new EtcdApiVersion(5, 0);

    private static final Pattern TEXT = Pattern.compile("v?3\\.([4-9]|[1-9]\\d)\\.(0|[1-9]\\d{0,2})");
    private static final Pattern OLD_RELEASE = Pattern.compile("0\\.[1-7]\\..*");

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

    /**
     * Returns the cluster version. As in etcd, it rises only once all members are upgraded.
     *
     * @param releases the versions of Lockstep that the members have published
     */
    public EtcdApiVersion ofCluster(Collection<String> releases) {
        return minor > OF_OLD_RELEASES.minor && releases.stream().anyMatch(OLD_RELEASE.asMatchPredicate())
                ? OF_OLD_RELEASES
                : series();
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
