package io.lockstep.s3;

import com.google.common.base.Throwables;
import io.lockstep.node.archive.store.Store;
import io.lockstep.proto.failure.Reason;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.RetryableException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.ContentStreamProvider;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.utils.Md5Utils;

/** The objects below one prefix of a bucket. The SDK finds and renews the credentials, and repeats calls that fail. */
final class S3Store implements Store {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration SILENCE_TIMEOUT = Duration.ofSeconds(20);

    /** The limit for a call with all its attempts. The SDK has none by default, and a write to a socket has none at all. */
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(60);

    private final String bucket;
    private final String prefix;
    private final Optional<URI> endpoint;
    private final Optional<String> region;

    /** Built by the first call, since the search for a region may take seconds. Guarded by this. */
    private @Nullable S3Client client;

    S3Store(String bucket, String prefix, Optional<URI> endpoint, Optional<String> region) {
        this.bucket = bucket;
        this.prefix = prefix;
        this.endpoint = endpoint;
        this.region = region;
    }

    /** Other servers than Amazon's often reject the SDK's trailing checksums and its signed chunks. All check an MD5. */
    private synchronized S3Client client() {
        if (client == null) {
            S3ClientBuilder builder = S3Client.builder()
                    .httpClientBuilder(UrlConnectionHttpClient.builder()
                            .connectionTimeout(CONNECT_TIMEOUT)
                            .socketTimeout(SILENCE_TIMEOUT))
                    .overrideConfiguration(limits -> limits.apiCallTimeout(CALL_TIMEOUT))
                    .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                    .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
                    .serviceConfiguration(
                            s3 -> s3.chunkedEncodingEnabled(false).pathStyleAccessEnabled(endpoint.isPresent()));
            endpoint.ifPresent(builder::endpointOverride);
            region.or(() -> endpoint.map(other -> System.getenv().getOrDefault("AWS_REGION", "us-east-1")))
                    .ifPresent(name -> builder.region(Region.of(name)));
            client = builder.build();
        }
        return client;
    }

    @Override
    public void put(String name, byte[] content) throws IOException {
        String md5 = Md5Utils.md5AsBase64(content);
        RequestBody body = RequestBody.fromContentProvider(
                ContentStreamProvider.fromByteArrayUnsafe(content), content.length, "application/octet-stream");
        call(
                "s3:PutObject",
                s3 -> s3.putObject(put -> put.bucket(bucket).key(prefix + name).contentMD5(md5), body));
    }

    @Override
    public Optional<byte[]> get(String name) throws IOException {
        return call("s3:GetObject", s3 -> {
            try {
                return Optional.of(s3.getObject(get -> get.bucket(bucket).key(prefix + name), S3Store::read));
            } catch (NoSuchKeyException missing) {
                return Optional.empty();
            }
        });
    }

    /** A connection that breaks must not pass for a damaged object, so the SDK is asked to try again. */
    private static byte[] read(GetObjectResponse response, InputStream body) {
        try {
            byte[] bytes = body.readNBytes(MAX_OBJECT_BYTES);
            if (response.contentLength() != null
                    && bytes.length < Math.min(response.contentLength(), MAX_OBJECT_BYTES)) {
                throw new IOException("the response ends early");
            }
            return bytes;
        } catch (IOException e) {
            throw RetryableException.create(Reason.of(e), e);
        }
    }

    @Override
    public SortedMap<String, Long> list(String folder, String after, int limit) throws IOException {
        FolderPages pages = new FolderPages(bucket, prefix + folder, after, limit);
        while (pages.hasMore()) {
            pages.add(call("s3:ListBucket", pages::fetch));
        }
        return pages.sizes();
    }

    @Override
    public void delete(String name) throws IOException {
        call(
                "s3:DeleteObject",
                s3 -> s3.deleteObject(delete -> delete.bucket(bucket).key(prefix + name)));
    }

    private <T> T call(String permission, Function<S3Client, T> request) throws IOException {
        try {
            return request.apply(client());
        } catch (S3Exception refused) {
            throw new IOException(explain(refused, permission));
        } catch (SdkException | UncheckedIOException failed) {
            throw new IOException(explain(failed));
        }
    }

    /** Uses only the error's code, because some servers repeat the request's headers in the text. */
    private String explain(S3Exception refused, String permission) {
        String code =
                Objects.requireNonNullElse(refused.awsErrorDetails().errorCode(), "status " + refused.statusCode());
        return switch (code) {
            case "NoSuchBucket" -> "the bucket " + bucket + " does not exist: create it, or correct the URL";
            case "InvalidAccessKeyId", "SignatureDoesNotMatch", "ExpiredToken", "InvalidToken" ->
                "the store refuses the credentials (" + code + "): check AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY";
            case "AccessDenied", "status 403" ->
                "the store denies access (" + code + "): the credentials need the permission " + permission
                        + " in the bucket " + bucket;
            case "PermanentRedirect", "AuthorizationHeaderMalformed", "status 301" ->
                "the bucket " + bucket + " is in another region: add ?region="
                        + refused.awsErrorDetails()
                                .sdkHttpResponse()
                                .firstMatchingHeader("x-amz-bucket-region")
                                .orElse("NAME")
                        + " to the URL";
            case "RequestTimeTooSkewed" -> "this machine's clock differs too much from the store's: set it";
            default ->
                "the store answers " + permission + " with " + code
                        + ": check its space, its log, and the URL's endpoint";
        };
    }

    private String explain(RuntimeException failed) {
        String text = String.valueOf(failed.getMessage());
        if (text.contains("Unable to load credentials")) {
            return "there are no credentials for S3: set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or give this machine a role";
        }
        if (text.contains("Unable to load region")) {
            return "the bucket's region is unknown: add ?region=NAME to the URL, or set AWS_REGION";
        }
        Throwable cause = Throwables.getRootCause(failed);
        String why = cause instanceof UnknownHostException ? "its host name is unknown" : Reason.of(cause);
        return "the store" + endpoint.map(url -> " at " + url).orElse("") + " does not answer: " + why;
    }

    @Override
    public synchronized void close() {
        if (client != null) {
            client.close();
        }
    }
}
