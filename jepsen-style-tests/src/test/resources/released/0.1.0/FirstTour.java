package released;

import com.google.protobuf.ByteString;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.TxnRequest;
import io.lockstep.api.WatchCreateRequest;
import io.lockstep.api.WatchResponse;
import io.lockstep.client.*;
import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.*;

/** Uses each part of the client of 0.1.0, and notes what it sees. */
public final class FirstTour {
    private static final Duration WAIT = Duration.ofSeconds(60);

    private final List<String> seen = new ArrayList<>();
    private final KvClient client;
    private final SyncKvClient sync;
    private final String prefix;

    private FirstTour(KvClient client, String prefix) {
        this.client = client;
        this.sync = client.sync();
        this.prefix = prefix;
    }

    public static List<String> run(String endpoint, String prefix) throws Exception {
        BlockingQueue<CallReport> reports = new LinkedBlockingQueue<>();
        try (KvClient client = KvClient.builder()
                .endpoints(List.of(Endpoint.parse(endpoint)))
                .timeout(WAIT)
                .limits(CallLimits.DEFAULT.refuseWhenFull())
                .retries(RetryPolicy.DEFAULT.withMaxUnreached(100))
                .nativeTransport(false)
                .ioThreads(1)
                .listener(reports::add)
                .build()) {
            FirstTour tour = new FirstTour(client.withTimeout(WAIT), prefix);
            tour.blockingCalls();
            tour.note("report", reports.take().outcome());
            tour.futures();
            tour.session();
            tour.watch();
            tour.leases();
            tour.lock();
            tour.election();
            tour.operatorsCalls();
            tour.failure();
            return tour.seen;
        }
    }

    private void blockingCalls() {
        note("put", Acked.of(sync.put(prefix + "a", "1")).revision().isPresent());
        note(
                "previous",
                sync.put(key("a"), bytes("2"), PutOptions.DEFAULT.previous())
                        .getPrevKv()
                        .getValue());
        note("get", sync.get(prefix + "a").getKvs(0).getValue());
        note("served", Served.of(sync.get(prefix + "a", Consistency.stale())).path());
        Txn swap = Txn.when(Compare.value(key("a")).equalTo(bytes("2")), Compare.missing(key("b")))
                .then(Op.put(key("b"), bytes("3")))
                .otherwise(Op.get(key("b")));
        note("commit", sync.commit(swap).getSucceeded());
        note(
                "commit again",
                sync.commit(swap).getResponses(0).getResponseRange().getKvs(0).getValue());
        note(
                "count",
                sync.get(key(""), GetOptions.DEFAULT.withPrefix().countOnly()).getCount());
        note(
                "range",
                sync.range(RangeRequest.newBuilder().setKey(key("b")).build()).getCount());
        note("delete", sync.delete(prefix + "a").getDeleted());
        note("delete all", sync.delete(KeyRange.prefix(key(""))).getDeleted());
    }

    private void futures() {
        note(
                "put",
                client.put(key("c"), bytes("4"), PutOptions.DEFAULT.ack(Ack.ALL))
                        .join()
                        .hasHeader());
        note(
                "get",
                client.get(key("c"))
                        .thenApply(found -> found.getKvs(0).getValue())
                        .join());
        note(
                "commit",
                client.commit(Txn.of(Op.txn(Txn.of(Op.put(key("d"), bytes("5"))))))
                        .join()
                        .getSucceeded());
        note("txn", client.txn(TxnRequest.getDefaultInstance()).join().getSucceeded());
        note(
                "delete",
                client.delete(KeyRange.prefix(key("")), Ack.QUORUM).join().getDeleted());
    }

    private void session() {
        Session first = client.session();
        long revision = first.put(key("e"), bytes("6")).join().getHeader().getRevision();
        Session second = client.session(Session.Token.parse(first.token().toString()));
        note("token", second.token().revision() == revision);
        note("session", second.get(key("e")).join().getKvs(0).getValue());
        note("session delete", second.delete(KeyRange.single(key("e"))).join().getDeleted());
    }

    private void watch() throws InterruptedException {
        long revision = sync.put(prefix + "f", "7").getHeader().getRevision();
        BlockingQueue<Object> values = new LinkedBlockingQueue<>();
        WatchListener listener = new WatchListener() {
            @Override
            public void onAnswer(WatchResponse answer) {
                answer.getEventsList().forEach(event -> values.add(event.getKv().getValue()));
            }

            @Override
            public void onCompacted(WatchResponse answer) {
                values.add("compacted");
            }

            @Override
            public void onRefused(String reason) {
                values.add(reason);
            }
        };
        try (Watch watch = client.watch(
                WatchCreateRequest.newBuilder()
                        .setKey(key("f"))
                        .setStartRevision(revision)
                        .build(),
                listener)) {
            note("watched", values.take());
        }
    }

    private void leases() {
        long id = client.leases().grant(0, 60).join().getID();
        sync.put(key("g"), bytes("8"), PutOptions.DEFAULT.lease(id));
        note("renewed", sync.keepAliveOnce(id).getTTL());
        note("attached", sync.leaseTimeToLive(id, true).getKeysCount());
        sync.revokeLease(id);
        note("after the lease", sync.get(prefix + "g").getCount());
    }

    private void lock() {
        try (Lease lease = client.leases().open(WAIT).join();
                Lock lock = client.locks().acquire(key("lock"), lease, WAIT).join();
                Lock other = sync.lock(prefix + "other", lease, WAIT)) {
            note("alive", lease.isAlive() && !lease.lost().isDone());
            note("held", lock.isHeld() && other.isHeld());
            note("its key", lock.key().equals(key("lock/" + Long.toHexString(lease.id()))));
            note("again", sync.lock(prefix + "other", lease, WAIT).revision() == other.revision());
            note(
                    "fenced",
                    sync.commit(Txn.when(lock.held()).then(Op.delete(key("f")))).getSucceeded());
            sync.revokeLease(lease.id());
            note(
                    "fenced after a loss",
                    sync.commit(Txn.when(lock.held()).then(Op.delete(key("f")))).getSucceeded());
        }
    }

    private void election() throws InterruptedException {
        BlockingQueue<ByteString> leaders = new LinkedBlockingQueue<>();
        try (Lease lease = sync.openLease(WAIT);
                Leadership leadership = sync.campaign(prefix + "boss", "Ada", lease, WAIT);
                Observer observer = client.elections()
                        .observe(key("boss"), now -> leaders.add(now.getKv().getValue()))) {
            note("observed", leaders.take());
            note(
                    "leads",
                    leadership.isLeader()
                            && sync.commit(Txn.when(leadership.leads())).getSucceeded());
            leadership.proclaim(bytes("Ada again")).join();
            note("leader", sync.electedLeader(prefix + "boss").orElseThrow().getValue());
        }
    }

    private void operatorsCalls() throws Exception {
        Endpoint member = client.endpoints().get(0);
        note(
                "members",
                client.cluster().members(Consistency.linearizable()).join().getMembersCount());
        note("leader known", sync.status(member).getLeader() != 0);
        note("hash", client.maintenance().hashKv(member, 0).join().hasHeader());
        note("alarms", client.maintenance().alarms().join().getAlarmsCount());
        note("auth", client.auth().status().join().getEnabled());
        ByteArrayOutputStream backup = new ByteArrayOutputStream();
        client.maintenance().snapshot(member, backup, bytes -> {});
        note("backup", backup.size() > 0);
    }

    private void failure() {
        try {
            sync.put(key("h"), bytes("9"), PutOptions.DEFAULT.lease(1));
        } catch (DefiniteFailure e) {
            note("refused", e.code() + ", " + e.getMessage());
        }
        note(
                "future refused",
                client.leases()
                        .revoke(1)
                        .handle((done, e) -> e instanceof ClientException)
                        .join());
    }

    private ByteString key(String name) {
        return bytes(prefix + name);
    }

    private static ByteString bytes(String text) {
        return ByteString.copyFromUtf8(text);
    }

    private void note(String what, Object value) {
        seen.add(what + ": " + (value instanceof ByteString text ? text.toStringUtf8() : value));
    }
}
