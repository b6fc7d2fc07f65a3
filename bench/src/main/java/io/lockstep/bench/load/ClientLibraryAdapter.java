package io.lockstep.bench.load;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.grpc.Status;
import io.lockstep.api.PutRequest;
import io.lockstep.client.AsyncKeyspace;
import io.lockstep.client.KvClient;
import io.lockstep.client.PutOptions;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Sends the puts of a load through a client library with its default settings, as an application would. */
public final class ClientLibraryAdapter extends LoadClient {
    private final List<Function<PutRequest, CompletableFuture<?>>> clients = new ArrayList<>();
    private final List<Runnable> closers = new ArrayList<>();

    private ClientLibraryAdapter() {}

    /** Returns one client of Lockstep. */
    public static LoadClient lockstep(List<String> endpoints, boolean numbered) {
        ClientLibraryAdapter one = new ClientLibraryAdapter();
        AsyncKeyspace keys = one.connect(endpoints, numbered);
        one.clients.add(put -> keys.put(put.getKey(), put.getValue(), PutOptions.DEFAULT));
        return one;
    }

    /**
     * Returns clients that each have their own connections. Instead of sending a put, they increment one shared key.
     */
    public static LoadClient adding(List<String> endpoints, int count) {
        ClientLibraryAdapter all = new ClientLibraryAdapter();
        List<String> order = new ArrayList<>(endpoints);
        for (int client = 0; client < count; client++) {
            Collections.rotate(order, 1);
            AsyncKeyspace keys = all.connect(order, true);
            all.clients.add(put -> keys.add("sum", 1));
        }
        return all;
    }

    /** Returns one client of jetcd. */
    public static LoadClient jetcd(List<String> endpoints) {
        ClientLibraryAdapter one = new ClientLibraryAdapter();
        Client client = Client.builder()
                .endpoints(endpoints.stream().map(each -> "http://" + each).toArray(String[]::new))
                .build();
        one.closers.add(client::close);
        one.clients.add(
                put -> client.getKVClient().put(ByteSequence.from(put.getKey()), ByteSequence.from(put.getValue())));
        return one;
    }

    private AsyncKeyspace connect(List<String> endpoints, boolean numbered) {
        KvClient client =
                KvClient.builder().endpoints(endpoints).numberedWrites(numbered).build();
        closers.add(client::close);
        return client.keys().async();
    }

    @Override
    int connections() {
        return clients.size();
    }

    @Override
    void start(int connection, Operation operation, Completion completion) {
        clients.get(connection)
                .apply(((Operation.Put) operation).request())
                .whenComplete((done, failure) -> completion.done(
                        null, failure == null ? Status.OK : Status.UNKNOWN.withDescription(failure.toString())));
    }

    @Override
    public void close() {
        closers.forEach(Runnable::run);
    }
}
