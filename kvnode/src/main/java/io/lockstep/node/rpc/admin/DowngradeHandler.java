package io.lockstep.node.rpc.admin;

import io.lockstep.api.DowngradeRequest;
import io.lockstep.api.DowngradeResponse;
import io.lockstep.node.base.version.EtcdApiVersion;
import io.lockstep.node.error.KvError;
import io.lockstep.node.error.KvException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Answers Downgrade requests as etcd 3.5 does, except that a downgrade can't be enabled: no Lockstep has an older API
 * level. Validating a target works, because tools do that before they offer a downgrade.
 */
final class DowngradeHandler {
    private static final Pattern VERSION =
            Pattern.compile("(\\d{1,9})\\.(\\d{1,9})(?:\\.\\d{1,9}(?:-[^+]*)?(?:\\+.*)?)?");
    /** The minor version before {@link EtcdApiVersion#CLUSTER_VERSION}. */
    private static final String ALLOWED = "3.4";

    private DowngradeHandler() {}

    static DowngradeResponse answer(DowngradeRequest request) {
        return switch (request.getAction()) {
            case VALIDATE -> validated(request.getVersion());
            case ENABLE -> {
                validated(request.getVersion());
                throw new KvException.Rejected(KvError.DOWNGRADE_NOT_OFFERED);
            }
            case CANCEL -> throw new KvException.Rejected(KvError.NO_INFLIGHT_DOWNGRADE);
            case UNRECOGNIZED -> throw new KvException.Rejected(KvError.UNKNOWN_METHOD);
        };
    }

    private static DowngradeResponse validated(String target) {
        Matcher version = VERSION.matcher(target);
        if (!version.matches()) {
            throw new KvException.Rejected(KvError.DOWNGRADE_VERSION_FORMAT);
        }
        String minor = Integer.parseInt(version.group(1)) + "." + Integer.parseInt(version.group(2));
        if (!minor.equals(ALLOWED)) {
            throw new KvException.Rejected(KvError.DOWNGRADE_TARGET_INVALID);
        }
        return DowngradeResponse.newBuilder()
                .setVersion(EtcdApiVersion.CLUSTER_VERSION)
                .build();
    }
}
