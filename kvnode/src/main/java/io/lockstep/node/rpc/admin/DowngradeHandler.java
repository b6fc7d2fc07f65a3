package io.lockstep.node.rpc.admin;

import io.lockstep.api.DowngradeRequest;
import io.lockstep.api.DowngradeResponse;
import io.lockstep.node.base.version.EtcdApiVersion;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Answers Downgrade requests as etcd does, except that a downgrade can't be enabled: Lockstep's formats don't depend
 * on the version that it reports. Validating a target works, because tools do that before they offer a downgrade.
 */
final class DowngradeHandler {
    private static final Pattern VERSION =
            Pattern.compile("(\\d{1,9})\\.(\\d{1,9})(?:\\.\\d{1,9}(?:-[^+]*)?(?:\\+.*)?)?");

    private DowngradeHandler() {}

    static DowngradeResponse answer(DowngradeRequest request, EtcdApiVersion cluster) {
        return switch (request.getAction()) {
            case VALIDATE -> validated(request.getVersion(), cluster);
            case ENABLE -> {
                validated(request.getVersion(), cluster);
                throw new KvException.Rejected(KvError.DOWNGRADE_NOT_OFFERED);
            }
            case CANCEL -> cancelled(cluster);
            case UNRECOGNIZED -> throw new KvException.Rejected(KvError.UNKNOWN_METHOD);
        };
    }

    /** From 3.6 on, etcd reports success even if no downgrade was enabled. */
    private static DowngradeResponse cancelled(EtcdApiVersion cluster) {
        if (cluster.minor() < 6) {
            throw new KvException.Rejected(KvError.NO_INFLIGHT_DOWNGRADE);
        }
        return DowngradeResponse.newBuilder().setVersion(cluster.shortText()).build();
    }

    private static DowngradeResponse validated(String target, EtcdApiVersion cluster) {
        Matcher version = VERSION.matcher(target);
        if (!version.matches()) {
            throw new KvException.Rejected(KvError.DOWNGRADE_VERSION_FORMAT);
        }
        String minor = Integer.parseInt(version.group(1)) + "." + Integer.parseInt(version.group(2));
        if (minor.equals(before(cluster))) {
            return DowngradeResponse.newBuilder()
                    .setVersion(cluster.shortText())
                    .build();
        }
        throw new KvException.Rejected(KvError.DOWNGRADE_TARGET_INVALID);
    }

    private static String before(EtcdApiVersion version) {
        return new EtcdApiVersion(version.minor() - 1, 0).shortText();
    }
}
