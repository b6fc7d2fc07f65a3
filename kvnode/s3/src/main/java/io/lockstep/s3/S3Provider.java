package io.lockstep.s3;

import io.lockstep.node.archive.store.Store;
import java.io.IOException;
import java.net.URI;
import software.amazon.awssdk.profiles.ProfileFileSupplier;

/** Opens {@code s3://} URLs. It is public only for {@link java.util.ServiceLoader}. */
public final class S3Provider implements Store.Provider {
    @Override
    public String scheme() {
        return "s3";
    }

    @Override
    public Store open(URI url) throws IOException {
        return new S3Store(
                S3Url.parse(url),
                () -> new AwsSettings(System.getenv(), ProfileFileSupplier.defaultSupplier()),
                StallDetectingHttpClient.SILENCE);
    }
}
