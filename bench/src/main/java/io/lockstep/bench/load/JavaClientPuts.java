package io.lockstep.bench.load;

import io.grpc.Status;
import io.lockstep.api.PutRequest;
import io.lockstep.client.ClientTls;
import io.lockstep.client.KvClient;
import io.lockstep.client.KvClientBuilder;
import io.lockstep.client.PutOptions;
import java.util.List;
import java.util.Optional;

/** Sends the puts of a load through one Java client with its default settings, as an application would. */
public final class JavaClientPuts extends LoadClient {
    private final KvClient client;

    public JavaClientPuts(List<String> endpoints, Optional<ClientTls> tls) {
        KvClientBuilder builder = KvClient.builder().endpoints(endpoints);
        tls.ifPresent(builder::tls);
        client = builder.build();
    }

    @Override
    int connections() {
        return 1;
    }

    @Override
    void start(int connection, Operation operation, Completion completion) {
        PutRequest put = ((Operation.Put) operation).request();
        client.keys()
                .async()
                .put(put.getKey(), put.getValue(), PutOptions.DEFAULT)
                .whenComplete((done, failure) -> completion.done(
                        null, failure == null ? Status.OK : Status.UNKNOWN.withDescription(failure.toString())));
    }

    @Override
    public void close() {
        client.close();
    }
}
