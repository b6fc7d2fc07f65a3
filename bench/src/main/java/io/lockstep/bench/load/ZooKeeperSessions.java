package io.lockstep.bench.load;

import io.grpc.Status;
import io.lockstep.api.PutRequest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.jspecify.annotations.Nullable;

/**
 * Runs a load's operations on ZooKeeper, with a znode for each key. ZooKeeper's reads are stale, so a linearizable read
 * is a sync followed by a read in the same session.
 */
public final class ZooKeeperSessions extends LoadClient {
    private static final int SESSION_MILLIS = 30_000;
    private static final int CLOSE_MILLIS = 5_000;
    private static final int ANY_VERSION = -1;

    private final List<ZooKeeper> sessions = new ArrayList<>();

    public ZooKeeperSessions(LoadSpec.Target target) throws IOException {
        for (int i = 0; i < target.connections(); i++) {
            String endpoint = target.endpoints().get(i % target.endpoints().size());
            sessions.add(new ZooKeeper(endpoint, SESSION_MILLIS, event -> {}));
        }
    }

    /** Whether ZooKeeper supports all operations of this load. */
    public static boolean serves(WorkloadMix mix) {
        return switch (mix) {
            case PUT, GET, STALE_GET, MIXED, PUT_4K, PUT_100K -> true;
            case TXN_CAS, RANGE_100, STALE_RANGE_100, TXN_100, TXN_SPREAD, LIST_500, CONNECT -> false;
        };
    }

    @Override
    int connections() {
        return sessions.size();
    }

    @Override
    void start(int connection, Operation operation, Completion completion) {
        ZooKeeper session = sessions.get(connection);
        if (operation instanceof Operation.Put put) {
            put(session, put.request(), completion);
        } else if (operation instanceof Operation.Puts puts) {
            putAll(session, puts.requests(), completion);
        } else if (operation instanceof Operation.Range get
                && get.request().getRangeEnd().isEmpty()) {
            String path = path(get.request().getKey().toStringUtf8());
            if (!get.request().getSerializable()) {
                session.sync(path, (code, synced, context) -> {}, null);
            }
            session.getData(path, false, (code, read, context, data, stat) -> end(completion, code), null);
        } else {
            completion.done(null, Status.UNIMPLEMENTED.withDescription("ZooKeeper does not support this operation"));
        }
    }

    private static String path(String key) {
        return "/" + key.replace('/', '-');
    }

    /** Sends the puts separately. Completes after the last of them, with the first failure if there is one. */
    private static void putAll(ZooKeeper session, List<PutRequest> requests, Completion completion) {
        AtomicReference<@Nullable Status> failure = new AtomicReference<>();
        AtomicInteger open = new AtomicInteger(requests.size());
        for (PutRequest request : requests) {
            put(session, request, (response, status) -> {
                if (!status.isOk()) {
                    failure.compareAndSet(null, status);
                }
                if (open.decrementAndGet() == 0) {
                    Status first = failure.get();
                    completion.done(null, first == null ? Status.OK : first);
                }
            });
        }
    }

    /** Tries to update the znode first, and creates it only if it is missing. */
    private static void put(ZooKeeper session, PutRequest request, Completion completion) {
        String path = path(request.getKey().toStringUtf8());
        byte[] value = request.getValue().toByteArray();
        session.setData(
                path,
                value,
                ANY_VERSION,
                (code, set, context, stat) -> {
                    if (Code.get(code) == Code.NONODE) {
                        session.create(
                                path,
                                value,
                                ZooDefs.Ids.OPEN_ACL_UNSAFE,
                                CreateMode.PERSISTENT,
                                (created, asked, ignored, name) -> end(completion, created),
                                null);
                    } else {
                        end(completion, code);
                    }
                },
                null);
    }

    /** Completes the call. A missing key, or a key that another client has just created, counts as success. */
    private static void end(Completion completion, int code) {
        Code known = Code.get(code);
        boolean answered = known == Code.OK || known == Code.NONODE || known == Code.NODEEXISTS;
        completion.done(null, answered ? Status.OK : Status.UNAVAILABLE.withDescription(String.valueOf(known)));
    }

    @Override
    public void close() {
        for (ZooKeeper session : sessions) {
            try {
                session.close(CLOSE_MILLIS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
