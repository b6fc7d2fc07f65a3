package io.lockstep.bench.load;

import com.google.protobuf.Message;
import io.grpc.Status;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A load in which each client has one call in flight, and starts the next when that call completes. */
final class ClosedLoop implements LoadLoop {
    /** A client waits this long after a failed call, so that it does not flood a server that refuses everything. */
    private static final long PAUSE_AFTER_ERROR_MILLIS = 10;

    private static final long STOP_TIMEOUT_SECONDS = 30;

    private final LoadClient loadClient;
    private final List<Client> clients = new ArrayList<>();
    private final CountDownLatch running;
    private final ScheduledExecutorService pauses =
            Executors.newSingleThreadScheduledExecutor(new DefaultThreadFactory("bench-pause", true));

    /** Written by the caller's thread, read by the event loops. */
    private volatile MeasurementWindow window = new MeasurementWindow();

    private volatile boolean stopping;

    ClosedLoop(LoadClient loadClient, List<OperationSource> sources) {
        this.loadClient = loadClient;
        for (int i = 0; i < sources.size(); i++) {
            clients.add(new Client(sources.get(i), i % loadClient.connections()));
        }
        this.running = new CountDownLatch(sources.size());
    }

    /**
     * A client keeps its connection, as in real applications and in etcd's benchmark. If there are fewer clients than
     * connections, each client rotates through several, so that even a single client calls every endpoint.
     */
    private final class Client {
        private final OperationSource source;
        private final int firstConnection;
        private int connection;

        Client(OperationSource source, int connection) {
            this.source = source;
            this.firstConnection = connection;
            this.connection = connection;
        }

        int takeConnection() {
            int taken = connection;
            int next = taken + clients.size();
            connection = next < loadClient.connections() ? next : firstConnection;
            return taken;
        }
    }

    @Override
    public void start() {
        clients.forEach(this::next);
    }

    @Override
    public void recordInto(MeasurementWindow next) {
        window = next;
    }

    private void next(Client client) {
        if (stopping) {
            running.countDown();
            return;
        }
        Operation operation = client.source.next();
        MeasurementWindow begunIn = window;
        long begin = System.nanoTime();
        loadClient.start(client.takeConnection(), operation, (response, status) -> {
            begunIn.record(System.nanoTime() - begin, status);
            completed(client, operation, response, status);
        });
    }

    private void completed(Client client, Operation operation, @Nullable Message response, Status status) {
        if (status.isOk()) {
            client.source.learn(operation, response);
            next(client);
        } else if (stopping) {
            running.countDown();
        } else {
            // The next call starts on the timer thread. A call that fails at once completes on this stack, so starting
            // the next one here could recurse without end.
            pauses.schedule(() -> next(client), PAUSE_AFTER_ERROR_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    @Override
    public void stop() throws InterruptedException {
        stopping = true;
        boolean answered = running.await(STOP_TIMEOUT_SECONDS, TimeUnit.SECONDS);
        pauses.shutdownNow();
        if (!answered) {
            throw LoadFailedException.unanswered(running.getCount(), STOP_TIMEOUT_SECONDS);
        }
    }
}
