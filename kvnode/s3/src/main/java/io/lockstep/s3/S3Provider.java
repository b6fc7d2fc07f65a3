package io.lockstep.s3;

import io.lockstep.node.archive.store.Store;
import io.lockstep.proto.text.ShellWord;
import java.io.IOException;
import java.net.URI;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** Reads {@code s3://BUCKET/PREFIX?endpoint=URL&region=NAME}. It is public only for {@link java.util.ServiceLoader}. */
public final class S3Provider implements Store.Provider {
    @Override
    public String scheme() {
        return "s3";
    }

    @Override
    public Store open(URI url) throws IOException {
        String bucket = Objects.requireNonNullElse(url.getAuthority(), "");
        if (!bucket.matches("[\\w.-]+")) {
            throw new IOException(
                    "the archive's URL must begin with s3://BUCKET. For another S3 server, add ?endpoint=https://HOST:PORT");
        }
        Map<String, String> options = new HashMap<>();
        for (String option : Objects.requireNonNullElse(url.getQuery(), "").split("&")) {
            String[] parts = option.split("=", 2);
            if (parts.length == 2 && parts[0].matches("endpoint|region") && !parts[1].isEmpty()) {
                options.put(parts[0], parts[1]);
            } else if (!option.isEmpty()) {
                throw new IOException("the archive's URL has the option " + ShellWord.of(parts[0])
                        + ": it takes only endpoint=URL and region=NAME");
            }
        }
        String endpoint = options.get("endpoint");
        if (endpoint != null && !endpoint.matches("https?://[\\w.:\\[\\]-]+(/[\\w./-]*)?")) {
            throw new IOException("the archive's endpoint " + ShellWord.of(endpoint)
                    + " is no URL: write https://HOST or http://HOST:PORT");
        }
        String prefix = url.getPath().replaceAll("^/+|/+$", "");
        return new S3Store(
                bucket,
                prefix.isEmpty() ? "" : prefix + "/",
                Optional.ofNullable(endpoint).map(URI::create),
                Optional.ofNullable(options.get("region")));
    }
}
