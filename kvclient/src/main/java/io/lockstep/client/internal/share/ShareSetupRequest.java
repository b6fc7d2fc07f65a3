package io.lockstep.client.internal.share;

import com.google.protobuf.ByteString;
import io.lockstep.client.ShareOptions.ExistingKeys;
import io.lockstep.proto.share.ConflictRule;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The prefix that the operator wants to share, and the chosen settings.
 *
 * @param rule null if the operator has not chosen one
 * @param retentionMillis 0 if the operator has not chosen one
 */
public record ShareSetupRequest(
        ByteString prefix,
        @Nullable ConflictRule rule,
        long retentionMillis,
        ExistingKeys keys,
        Side here,
        Side there,
        Duration timeout) {

    /** The name and client URLs of one site; null and empty if the operator has not chosen them. */
    public record Side(@Nullable String name, List<String> urls) {}
}
