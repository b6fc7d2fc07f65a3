package io.lockstep.node.compat;

import io.lockstep.fixtures.EtcdBinary;
import java.nio.file.Path;
import org.junit.jupiter.api.Assumptions;

/** Which servers the tests of this package compare. */
final class Servers {
    private Servers() {}

    /** The etcd to compare with. Without one the test is skipped, saying so; under CI that is a failure. */
    static Path etcdOrSkip() {
        return EtcdBinary.orSkip(EtcdBinary.Series.V3_7);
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
