package io.lockstep.node.compat;

import io.lockstep.fixtures.EtcdBinary;
import java.lang.module.ModuleDescriptor.Version;
import java.nio.file.Path;
import org.junit.jupiter.api.Assumptions;

/** Which servers the tests of this package compare. */
final class Servers {
    /** The level whose behaviour Lockstep has; 3.4 and 3.6 differ from it in more than can be listed. */
    private static final String API_LEVEL = "3.5.";
    /** Before that, etcd 3.5 let others than root compact and grant leases, and looked into nested transactions less. */
    private static final String SAFE_LEVEL = "3.5.30";

    private Servers() {}

    /** The etcd to compare with. Without one the test is skipped, saying so; under CI that is a failure. */
    static Path etcdOrSkip() {
        Path binary = EtcdBinary.findOrSkip();
        String version = EtcdBinary.version(binary);
        if (!version.startsWith(API_LEVEL)) {
            skip("SKIPPED: " + binary + " is etcd " + version + ", but an etcd 3.5 is needed to compare with");
        }
        return binary;
    }

    /** The etcd to compare auth with, or as {@link #etcdOrSkip}. */
    static Path safeEtcdOrSkip() {
        String newest = System.getenv("NEWEST_ETCD_BIN");
        Path etcd = newest == null || newest.isBlank() ? etcdOrSkip() : Path.of(newest);
        if (Version.parse(EtcdBinary.version(etcd)).compareTo(Version.parse(SAFE_LEVEL)) < 0) {
            skip("SKIPPED: " + etcd + " is older than etcd " + SAFE_LEVEL
                    + ", which changed auth: set NEWEST_ETCD_BIN to a newer one");
        }
        return etcd;
    }

    /** Skips the test with one line; fails it where CI=true. */
    static void skip(String why) {
        if ("true".equals(System.getenv("CI"))) {
            throw new AssertionError(why + " (CI=true: a skip is a failure)");
        }
        System.out.println(why);
        Assumptions.abort(why);
    }

    /**
     * The server under test: Lockstep, or ETCD_AS_SUBJECT (an etcd binary) to try the tests themselves, or two etcd versions, on each other.
     */
    static Server startSubject() {
        String etcd = System.getenv("ETCD_AS_SUBJECT");
        if (etcd != null && !etcd.isBlank()) {
            return EtcdServer.start(Path.of(etcd));
        }
        return LockstepServer.start();
    }
}
