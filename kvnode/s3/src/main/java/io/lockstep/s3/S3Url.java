package io.lockstep.s3;

import com.google.common.base.Joiner;
import io.lockstep.proto.host.TlsPolicy;
import io.lockstep.proto.text.ShellQuoting;
import java.io.IOException;
import java.net.URI;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * {@code s3://BUCKET/PREFIX?endpoint=URL&region=NAME&addressing_style=STYLE}. Its options override the
 * {@link AwsSettings}.
 *
 * @param prefix empty, or ends with a slash
 */
record S3Url(String bucket, String prefix, Map<String, String> options) {
    static final String ENDPOINT = "(https?://)?[\\w.:\\[\\]-]+(?<!:)(/[\\w./-]*)?";
    static final String STYLE = "auto|path|virtual";

    static S3Url parse(URI url) throws IOException {
        String bucket = Objects.requireNonNullElse(url.getAuthority(), "");
        if (!bucket.matches("[\\w.-]+")) {
            throw new IOException(
                    "the archive's URL must begin with s3://BUCKET. For another S3 server, add ?endpoint=https://HOST:PORT");
        }
        String prefix = url.getPath().replaceAll("^/+|/+$", "");
        S3Url parsed = new S3Url(bucket, prefix.isEmpty() ? "" : prefix + "/", options(url));
        parsed.require("endpoint", ENDPOINT, "is not a URL: write https://HOST or http://HOST:PORT");
        parsed.require("addressing_style", STYLE, "is unknown: write path or virtual");
        return parsed;
    }

    /** S3 always has a trust store, so an {@link #ENDPOINT} without a scheme means TLS. */
    static URI endpoint(String text) {
        return URI.create(TlsPolicy.resolve(text, true));
    }

    private static Map<String, String> options(URI url) throws IOException {
        Map<String, String> options = new LinkedHashMap<>();
        for (String option : Objects.requireNonNullElse(url.getQuery(), "").split("&")) {
            String[] parts = option.split("=", 2);
            if (parts.length == 2 && parts[0].matches("endpoint|region|addressing_style") && !parts[1].isEmpty()) {
                options.put(parts[0], parts[1]);
            } else if (!option.isEmpty()) {
                throw new IOException("the archive's URL has the option " + ShellQuoting.of(parts[0])
                        + ": it takes only endpoint=URL, region=NAME and addressing_style=path or virtual");
            }
        }
        return options;
    }

    private void require(String name, String pattern, String otherwise) throws IOException {
        String value = options.get(name);
        if (value != null && !value.matches(pattern)) {
            throw new IOException("the archive's " + name + " " + ShellQuoting.of(value) + " " + otherwise);
        }
    }

    Optional<String> option(String name) {
        return Optional.ofNullable(options.get(name));
    }

    /** Returns the whole URL with this option, quoted for a shell. */
    String with(String name, String value) {
        Map<String, String> changed = new LinkedHashMap<>(options);
        changed.put(name, value);
        return ShellQuoting.of("s3://" + bucket + "/" + prefix.replaceFirst("/$", "") + "?"
                + Joiner.on('&').withKeyValueSeparator('=').join(changed));
    }
}
