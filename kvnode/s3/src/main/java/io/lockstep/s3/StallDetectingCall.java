package io.lockstep.s3;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import software.amazon.awssdk.http.AbortableInputStream;
import software.amazon.awssdk.http.ExecutableHttpRequest;
import software.amazon.awssdk.http.HttpExecuteRequest;
import software.amazon.awssdk.http.HttpExecuteResponse;
import software.amazon.awssdk.http.SdkHttpClient;

/**
 * One attempt of an HTTP call, with an idle timeout. It may take any time while bytes move, and is aborted when none
 * have moved for too long.
 *
 * <p>An upload shows no progress while its bytes wait in the buffers of the kernel or of a proxy, which hold megabytes.
 * So its timeout is extended by the time that a slow link needs for those bytes. Each further attempt assumes a slower
 * link.
 */
final class StallDetectingCall implements ExecutableHttpRequest {
    /** The bytes that a slow link is assumed to send in one idle timeout. With 20 s, that is 64 KiB a second. */
    private static final double BYTES_PER_SILENCE = 1280 << 10;

    private static final long MAX_BUFFERED_BYTES = 8 << 20;
    private static final Pattern ATTEMPT = Pattern.compile("attempt=(\\d+)");

    private final ExecutableHttpRequest call;
    private final Duration silence;
    private final int attempt;
    private final Set<StallDetectingCall> open;

    // The calling thread writes the first two, and the watchdog the third.
    private volatile long movedNanos = System.nanoTime();
    private volatile long bufferedBytes;
    private volatile String stall = "";

    /** @param open contains this call from its start until its response is closed */
    StallDetectingCall(SdkHttpClient http, HttpExecuteRequest request, Duration silence, Set<StallDetectingCall> open) {
        HttpExecuteRequest.Builder watched = HttpExecuteRequest.builder().request(request.httpRequest());
        request.contentStreamProvider()
                .ifPresent(content -> watched.contentStreamProvider(() -> new Body(content.newStream(), true)));
        Matcher number = ATTEMPT.matcher(
                request.httpRequest().firstMatchingHeader("amz-sdk-request").orElse(""));
        this.attempt = number.find() ? Integer.parseInt(number.group(1)) : 1;
        this.silence = silence;
        this.open = open;
        this.call = http.prepareRequest(watched.build());
    }

    @Override
    public HttpExecuteResponse call() throws IOException {
        open.add(this);
        try {
            return watch(call.call());
        } catch (IOException | RuntimeException e) {
            open.remove(this);
            requireNoStall();
            throw e;
        }
    }

    private HttpExecuteResponse watch(HttpExecuteResponse response) {
        movedNanos = System.nanoTime();
        bufferedBytes = 0;
        if (response.responseBody().isEmpty()) {
            open.remove(this);
            return response;
        }
        return HttpExecuteResponse.builder()
                .response(response.httpResponse())
                .responseBody(AbortableInputStream.create(
                        new Body(response.responseBody().get(), false), this))
                .build();
    }

    void endIfStalled() {
        Duration silent = Duration.ofNanos(System.nanoTime() - movedNanos);
        if (silent.toNanos() > silence.toNanos() * (1 + attempt * bufferedBytes / BYTES_PER_SILENCE)) {
            stall = "the connection made no progress for " + silent.toSeconds() + " s";
            abort();
        }
    }

    private void requireNoStall() throws IOException {
        if (!stall.isEmpty()) {
            throw new IOException(stall);
        }
    }

    @Override
    public void abort() {
        open.remove(this);
        call.abort();
    }

    private final class Body extends FilterInputStream {
        private final boolean isUpload;
        private long total;

        Body(InputStream in, boolean isUpload) {
            super(in);
            this.isUpload = isUpload;
        }

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
        }

        @Override
        public int read(byte[] into, int offset, int length) throws IOException {
            try {
                int count = in.read(into, offset, length);
                total += Math.max(0, count);
                bufferedBytes = isUpload ? Math.min(total, MAX_BUFFERED_BYTES) : 0;
                movedNanos = System.nanoTime();
                return count;
            } catch (IOException e) {
                requireNoStall();
                throw e;
            }
        }

        @Override
        public void close() throws IOException {
            try {
                in.close();
            } finally {
                if (!isUpload) {
                    open.remove(StallDetectingCall.this);
                }
            }
        }
    }
}
