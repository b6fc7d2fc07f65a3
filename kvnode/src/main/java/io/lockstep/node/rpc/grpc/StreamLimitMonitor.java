package io.lockstep.node.rpc.grpc;

import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2Stream;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Reports a connection that stays at its limit of streams.
 *
 * <p><b>Problem.</b> HTTP/2 makes further calls wait at the client, so the member never sees them. If the open streams are
 * watches, those calls hang, and neither side has an error to show.
 *
 * <p><b>Rule.</b> A connection is reported once it has been at the limit in {@link #CHECKS} checks in a row, a second apart. A
 * burst ends sooner. A stream that ends between two checks does not restart the count if another takes its place, since calls
 * are then still waiting. The connection is reported again only after it has been below the limit. Runs on the event loop.
 */
final class StreamLimitMonitor extends Http2ConnectionAdapter {
    static final int CHECKS = 5;

    private final Http2Connection connection;
    private final int maxStreams;
    private final ScheduledExecutorService loop;
    private final Runnable report;
    private boolean isChecking;

    StreamLimitMonitor(Http2Connection connection, int maxStreams, ScheduledExecutorService loop, Runnable report) {
        this.connection = connection;
        this.maxStreams = maxStreams;
        this.loop = loop;
        this.report = report;
    }

    @Override
    public void onStreamActive(Http2Stream stream) {
        if (!isChecking && isAtLimit()) {
            isChecking = true;
            scheduleCheck(1);
        }
    }

    private void scheduleCheck(long number) {
        loop.schedule(() -> check(number), 1, TimeUnit.SECONDS);
    }

    /** A closed connection has no streams, so its checks end too. */
    private void check(long number) {
        isChecking = isAtLimit();
        if (isChecking) {
            if (number == CHECKS) {
                report.run();
            }
            scheduleCheck(number + 1);
        }
    }

    private boolean isAtLimit() {
        return connection.remote().numActiveStreams() >= maxStreams;
    }
}
