package io.lockstep.cli.keys;

import io.grpc.Status;
import io.lockstep.api.LeaseGrantResponse;
import io.lockstep.api.PutRequest;
import io.lockstep.api.RequestOp;
import io.lockstep.api.TxnRequest;
import io.lockstep.cli.command.Explain;
import io.lockstep.cli.command.Waiting;
import io.lockstep.cli.output.ExportedKey;
import io.lockstep.cli.scan.LeaseLookup;
import io.lockstep.client.ClientException;
import io.lockstep.client.KvClient;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Writes exported keys, many in one transaction.
 *
 * <p>A key keeps its lease if the cluster has that lease. Otherwise it gets a new lease with the same TTL, and expires
 * like any key whose owner is gone. The new lease has a new id, so that a former owner can't renew it.
 */
final class KeyWriter {
    /** The default of {@code --max-txn-ops}. */
    private static final int MAX_BATCH_KEYS = 128;

    private static final int MAX_BATCH_BYTES = 1 << 20;
    /** The most bytes that a transaction adds to the size of a single put. */
    private static final int TXN_BYTES = 16;

    private static final int LEASE_TRIES = 3;

    private final KvClient client;
    private final List<ExportedKey> batch = new ArrayList<>();
    /** Maps lease ids in the file to lease ids in this cluster. It has at most one entry for each key. */
    private final Map<Long, Long> leases = new HashMap<>();

    private long batchBytes;
    private long written;

    KeyWriter(KvClient client) {
        this.client = client;
    }

    /** Returns how many keys are known to be written. */
    long written() {
        return written;
    }

    /** Checks the size limit and the permission for this key, with a put in a transaction branch that never runs. */
    void probe(ExportedKey key) {
        PutRequest put = PutRequest.newBuilder()
                .setKey(key.key())
                .setValue(key.value().substring(Math.min(TXN_BYTES, key.value().size())))
                .build();
        Waiting.on(client.raw()
                .txn(TxnRequest.newBuilder()
                        .addFailure(RequestOp.newBuilder().setRequestPut(put))
                        .build()));
    }

    void add(ExportedKey key) {
        if (batch.size() == MAX_BATCH_KEYS || batchBytes + key.size() > MAX_BATCH_BYTES) {
            flush();
        }
        batch.add(key);
        batchBytes += key.size();
    }

    void flush() {
        if (!batch.isEmpty()) {
            write(batch, LEASE_TRIES);
        }
        batch.clear();
        batchBytes = 0;
    }

    private void write(List<ExportedKey> keys, int tries) {
        findLeases(keys);
        try {
            send(keys.stream().map(this::put).toList());
            written += keys.size();
        } catch (ClientException failed) {
            if (failed.code() == Status.Code.NOT_FOUND && tries > 1) { // a short lease has ended meanwhile
                keys.forEach(key -> leases.remove(key.lease()));
                write(keys, tries - 1);
            } else if (Explain.isTooMuch(failed) && keys.size() > 1) { // the cluster's limits are below the defaults
                write(keys.subList(0, keys.size() / 2), tries);
                write(keys.subList(keys.size() / 2, keys.size()), tries);
            } else {
                throw failed;
            }
        }
    }

    private void send(List<PutRequest> puts) {
        if (puts.size() == 1) {
            Waiting.on(client.raw().put(puts.get(0)));
            return;
        }
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        puts.forEach(put -> txn.addSuccess(RequestOp.newBuilder().setRequestPut(put)));
        Waiting.on(client.raw().txn(txn.build()));
    }

    private PutRequest put(ExportedKey key) {
        return PutRequest.newBuilder()
                .setKey(key.key())
                .setValue(key.value())
                .setLease(leases.getOrDefault(key.lease(), 0L))
                .build();
    }

    private void findLeases(List<ExportedKey> keys) {
        Map<Long, Long> ttls = new HashMap<>();
        keys.stream()
                .filter(key -> key.lease() != 0 && !leases.containsKey(key.lease()))
                .forEach(key -> ttls.put(key.lease(), key.ttlSeconds()));
        Map<Long, CompletableFuture<LeaseGrantResponse>> granted = new HashMap<>();
        LeaseLookup.of(client, List.copyOf(ttls.keySet())).forEach((id, lease) -> {
            if (lease.getTTL() > 0) {
                leases.put(id, id);
            } else {
                granted.put(id, client.leases().grant(ttls.getOrDefault(id, 0L), 0));
            }
        });
        granted.forEach((id, answer) -> leases.put(id, Waiting.on(answer).getID()));
    }
}
