package io.lockstep.dist;

import com.google.protobuf.ByteString;
import io.lockstep.api.DeleteRangeRequest;
import io.lockstep.api.WatchCreateRequest;
import io.lockstep.api.WatchResponse;
import io.lockstep.cli.command.InterruptibleWait;
import io.lockstep.cli.usage.RawArgumentBytes;
import io.lockstep.client.AsyncKeyspace;
import io.lockstep.client.ClientTls;
import io.lockstep.client.Compare;
import io.lockstep.client.Consistency;
import io.lockstep.client.GetOptions;
import io.lockstep.client.KeyRange;
import io.lockstep.client.KvClient;
import io.lockstep.client.KvClientBuilder;
import io.lockstep.client.Op;
import io.lockstep.client.PutOptions;
import io.lockstep.client.Txn;
import io.lockstep.client.Watch;
import io.lockstep.client.WatchListener;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The workload of {@link NodeAotTraining}: mostly puts, and some of every other common call. */
final class AotTrainingClients {
    private static final int AT_A_TIME = 20;
    private static final int KEYS = 1_000;
    private static final int CONNECTIONS_PER_ROUND = 20;
    private static final Duration TTL = Duration.ofSeconds(10);

    /** On a busy build machine the training run stops after this time, even if puts are left. */
    private static final Duration MAX_TIME = Duration.ofSeconds(30);

    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final ByteString PREFIX = RawArgumentBytes.of("rehearsal/");
    private static final ByteString VALUE = ByteString.copyFrom(new byte[128]);

    /** Sends plain calls, as the clients of etcd do. */
    private final KvClient client;

    private final KvClient numbering;
    private final KvClientBuilder builder;
    private final String member;
    private final Puts puts;

    /** The number of puts that are left, shared by the clients of all members. */
    private record Puts(AtomicInteger left, long endNanos) {
        boolean another() {
            return areLeft() && left.getAndDecrement() > 0;
        }

        boolean areLeft() {
            return left.get() > 0 && System.nanoTime() < endNanos;
        }
    }

    private AotTrainingClients(String member, Puts puts, Optional<Path> certificates) {
        this.builder = KvClient.builder().endpoints(member).timeout(TIMEOUT);
        certificates.ifPresent(folder -> builder.tls(new ClientTls(
                Optional.of(folder.resolve("ca.crt")),
                Optional.of(folder.resolve("client.crt")),
                Optional.of(folder.resolve("client.key")))));
        this.numbering = builder.build();
        this.client = builder.numberedWrites(false).build();
        this.member = member;
        this.puts = puts;
    }

    /**
     * Takes a number of puts, the members' comma-separated URLs, and for TLS the folder of {@code kv certs}. Exits with 0 if
     * every call succeeded.
     */
    public static void main(String[] arguments) throws InterruptedException {
        Puts puts = new Puts(new AtomicInteger(Integer.parseInt(arguments[0])), System.nanoTime() + MAX_TIME.toNanos());
        ExecutorService threads = Executors.newCachedThreadPool();
        List<Future<?>> all = new ArrayList<>();
        for (String member : arguments[1].split(",", -1)) {
            AotTrainingClients clients = new AotTrainingClients(
                    member, puts, Stream.of(arguments).skip(2).findAny().map(Path::of));
            for (int writer = 0; writer < AT_A_TIME; writer++) {
                int first = writer;
                all.add(threads.submit(() -> clients.write(first)));
            }
            all.add(threads.submit(clients::doAllElse));
        }
        int exitCode = 0;
        for (Future<?> one : all) {
            try {
                one.get();
            } catch (ExecutionException failed) {
                System.err.println("kv: a node's rehearsal failed: " + failed.getCause());
                exitCode = 1;
            }
        }
        System.exit(exitCode);
    }

    private void write(int first) {
        for (int number = first; puts.another(); number += AT_A_TIME) {
            InterruptibleWait.await(client.raw().put(PutOptions.DEFAULT.toRequest(key(number), VALUE)));
        }
    }

    private @Nullable Void doAllElse() throws IOException {
        WatchCreateRequest everything = WatchCreateRequest.newBuilder()
                .setKey(PREFIX)
                .setRangeEnd(KeyRange.prefix(PREFIX).end())
                .build();
        try (Watch watch = client.raw().watch(everything, new Silent())) {
            int number = 0;
            do {
                read(key(number));
                change(key(number));
                bulk(number);
                if (member.startsWith("https:")) {
                    connect();
                } else if (number % 100 == 0) {
                    monitor();
                }
                number++;
            } while (puts.areLeft());
        }
        return null;
    }

    private void read(ByteString key) {
        InterruptibleWait.await(client.raw().range(GetOptions.DEFAULT.toRequest(key)));
        InterruptibleWait.await(client.raw()
                .range(GetOptions.DEFAULT.consistency(Consistency.stale()).toRequest(key)));
        InterruptibleWait.await(
                client.raw().range(GetOptions.DEFAULT.withPrefix().limit(10).toRequest(PREFIX)));
    }

    private void change(ByteString key) {
        InterruptibleWait.await(client.raw()
                .txn(Txn.when(Compare.exists(key))
                        .then(Op.put(key, VALUE))
                        .otherwise(Op.get(key))
                        .toRequest()));
        InterruptibleWait.await(
                client.raw().delete(DeleteRangeRequest.newBuilder().setKey(key).build()));
        long lease = InterruptibleWait.await(client.leases().grant(TTL.toSeconds(), 0))
                .getID();
        InterruptibleWait.await(client.raw().put(PutOptions.DEFAULT.lease(lease).toRequest(key, VALUE)));
        InterruptibleWait.await(client.leases().keepAliveOnce(lease));
        InterruptibleWait.await(client.leases().revoke(lease));
    }

    /** Makes numbered writes, and calls with many keys or large values. */
    private void bulk(int number) {
        AsyncKeyspace keys = numbering.keys().async();
        IntStream.range(0, 100).forEach(each -> {
            keys.put("batch/" + each, VALUE, PutOptions.DEFAULT);
        });
        InterruptibleWait.await(keys.add("sum", 1));
        client.keys()
                .commit(Txn.of(IntStream.range(0, 100)
                        .mapToObj(each -> Op.put(RawArgumentBytes.of("batch/" + each), VALUE))
                        .toArray(Op[]::new)));
        client.keys().put("large/" + number % 100, "x".repeat(number % 10 == 0 ? 100_000 : 4_000));
        client.keys().list("large/");
    }

    /** Makes full handshakes, as the clients do that arrive after a restart. */
    private void connect() {
        for (int each = 0; each < CONNECTIONS_PER_ROUND; each++) {
            try (KvClient fresh = builder.build()) {
                InterruptibleWait.await(fresh.raw().range(GetOptions.DEFAULT.toRequest(PREFIX)));
            }
        }
    }

    /** Makes the calls of a monitoring system. */
    private void monitor() throws IOException {
        InterruptibleWait.await(client.cluster().members(Consistency.linearizable()));
        InterruptibleWait.await(client.maintenance().status(client.endpoints().get(0)));
        for (String page : List.of("/health", "/metrics")) {
            try (InputStream response = URI.create(member + page).toURL().openStream()) {
                response.readAllBytes();
            }
        }
    }

    private static ByteString key(int number) {
        return PREFIX.concat(RawArgumentBytes.of(Integer.toString(number % KEYS)));
    }

    /** Ignores events, because only the server's side of the watch is trained. */
    private static final class Silent implements WatchListener {
        @Override
        public void onAnswer(WatchResponse response) {}

        @Override
        public void onCompacted(WatchResponse response) {}

        @Override
        public void onRefused(String reason) {
            throw new IllegalStateException("a watch was refused: " + reason);
        }
    }
}
