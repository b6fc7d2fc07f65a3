package io.lockstep.s3;

import io.lockstep.node.base.loops.DaemonThreads;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import software.amazon.awssdk.http.ExecutableHttpRequest;
import software.amazon.awssdk.http.HttpExecuteRequest;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.apache5.Apache5HttpClient;
import software.amazon.awssdk.http.apache5.ProxyConfiguration;

/** The HTTP client of one store. A write to a socket has no timeout, so a thread ends each {@link StallDetectingCall} that stalls. */
final class StallDetectingHttpClient implements SdkHttpClient {
    static final Duration SILENCE = Duration.ofSeconds(20);
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);

    private final SdkHttpClient http;
    private final Duration silence;

    /** The calling threads add and remove their calls, and the watchdog reads them. */
    private final Set<StallDetectingCall> open = ConcurrentHashMap.newKeySet();

    private final ScheduledExecutorService watchdog =
            Executors.newSingleThreadScheduledExecutor(new DaemonThreads("s3-watchdog-"));

    StallDetectingHttpClient(AwsSettings settings, ProxyRoutePlanner routePlanner, Duration silence) {
        Apache5HttpClient.Builder builder = Apache5HttpClient.builder()
                .connectionTimeout(CONNECT_TIMEOUT)
                .socketTimeout(Duration.ZERO)
                .useIdleConnectionReaper(false)
                .proxyConfiguration(ProxyConfiguration.builder()
                        .useEnvironmentVariableValues(false)
                        .useSystemPropertyValues(false)
                        .build())
                .httpRoutePlanner(routePlanner)
                .credentialsProvider(routePlanner.passwords);
        CaBundle.of(settings).ifPresent(bundle -> builder.tlsTrustManagersProvider(bundle::trust));
        this.http = builder.build();
        this.silence = silence;
        long periodNanos = silence.toNanos() / 10;
        watchdog.scheduleWithFixedDelay(
                () -> open.forEach(StallDetectingCall::endIfStalled), periodNanos, periodNanos, TimeUnit.NANOSECONDS);
    }

    @Override
    public ExecutableHttpRequest prepareRequest(HttpExecuteRequest request) {
        return new StallDetectingCall(http, request, silence, open);
    }

    @Override
    public void close() {
        watchdog.shutdownNow();
        open.forEach(StallDetectingCall::abort);
        http.close();
    }
}
