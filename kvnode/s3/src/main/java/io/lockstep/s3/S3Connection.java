package io.lockstep.s3;

import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.regex.Pattern;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.awscore.client.builder.AwsClientBuilder;
import software.amazon.awssdk.awscore.client.builder.AwsSyncClientBuilder;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.services.sts.StsClient;
import software.amazon.awssdk.utils.SdkAutoCloseable;

/** The SDK's clients for one URL, set up from its options and the {@link AwsSettings}. The SDK repeats calls that fail. */
final class S3Connection implements AutoCloseable {
    /** Matches the refusal of a path-style request, which servers word differently. */
    private static final Pattern WANTS_VIRTUAL_HOST =
            Pattern.compile("(?i)virtual.?host|path.?style|SecondLevelDomain|InvalidPathAccess");

    private final S3Url url;
    private final AwsSettings settings;
    private final Optional<URI> endpoint;
    private final String style;
    private final FailureMessages failures;
    private final StallDetectingHttpClient http;
    private final AwsCredentialsProvider credentials;

    // Any calling thread may replace the client, while another calls or closes.
    private final List<SdkAutoCloseable> parts = new CopyOnWriteArrayList<>();
    private volatile S3Client s3;
    private boolean isVirtual;

    /** Fails unless there are credentials, so that the next attempt reads the settings again. */
    S3Connection(S3Url url, AwsSettings settings, Duration silence) {
        this.url = url;
        this.settings = settings;
        this.endpoint = url.option("endpoint").map(S3Url::endpoint).or(() -> settings.endpoint("s3"));
        this.style =
                url.option("addressing_style").or(settings::addressingStyle).orElse("auto");
        ProxyRoutePlanner routePlanner = new ProxyRoutePlanner(settings);
        this.failures = new FailureMessages(url, endpoint, routePlanner, CaBundle.of(settings));
        this.http = own(new StallDetectingHttpClient(settings, routePlanner, silence));
        try {
            this.credentials = new CredentialsResolver(settings, this).find();
            credentials.resolveCredentials();
            this.s3 = client(style.equals("path") || isPathAGuess());
        } catch (RuntimeException e) {
            close();
            throw e;
        }
    }

    private boolean isPathAGuess() {
        return style.equals("auto") && endpoint.isPresent();
    }

    /**
     * Servers other than Amazon's often reject the SDK's trailing checksums and signed chunks. All of them check an
     * MD5.
     */
    private S3Client client(boolean isPathStyle) {
        S3ClientBuilder builder = S3Client.builder()
                .credentialsProvider(credentials)
                .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
                .serviceConfiguration(s3 -> s3.chunkedEncodingEnabled(false).pathStyleAccessEnabled(isPathStyle));
        return own(configure(builder, endpoint, endpoint.map(other -> Region.US_EAST_1))
                .build());
    }

    StsClient tokenService(AwsCredentialsProvider caller) {
        return own(configure(StsClient.builder(), settings.endpoint("sts"), Optional.of(Region.US_EAST_1))
                .credentialsProvider(caller)
                .build());
    }

    /** If no region is configured, the SDK looks up the region of this machine. */
    private <B extends AwsClientBuilder<B, ?> & AwsSyncClientBuilder<B, ?>> B configure(
            B builder, Optional<URI> at, Optional<Region> defaultRegion) {
        at.ifPresent(builder::endpointOverride);
        url.option("region")
                .or(settings::region)
                .map(Region::of)
                .or(() -> defaultRegion)
                .ifPresent(builder::region);
        return builder.httpClient(http)
                .overrideConfiguration(each ->
                        each.defaultProfileFile(settings.files().get()).defaultProfileName(settings.profileName()));
    }

    private <T extends SdkAutoCloseable> T own(T part) {
        parts.add(part);
        return part;
    }

    <T> T call(Function<S3Client, T> request) {
        try {
            return request.apply(s3);
        } catch (S3Exception refused) {
            if (!isPathAGuess()
                    || !WANTS_VIRTUAL_HOST
                            .matcher(refused.awsErrorDetails().toString())
                            .find()) {
                throw refused;
            }
            return request.apply(useVirtualHost());
        }
    }

    private synchronized S3Client useVirtualHost() {
        if (!isVirtual) {
            isVirtual = true;
            s3 = client(false);
        }
        return s3;
    }

    FailureMessages failures() {
        return failures;
    }

    @Override
    public void close() {
        parts.forEach(SdkAutoCloseable::close);
    }
}
