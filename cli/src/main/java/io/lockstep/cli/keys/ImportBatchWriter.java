package io.lockstep.cli.keys;

import io.grpc.Status;
import io.lockstep.api.LeaseGrantResponse;
import io.lockstep.api.PutRequest;
import io.lockstep.api.RequestOp;
import io.lockstep.api.TxnRequest;
import io.lockstep.cli.bulk.TxnPacker;
import io.lockstep.cli.bulk.WritePreflightCheck;
import io.lockstep.cli.command.InterruptibleWait;
import io.lockstep.cli.output.ExportedKey;
import io.lockstep.cli.scan.LeaseLookup;
import io.lockstep.client.ClientException;
import io.lockstep.client.KvClient;
import io.lockstep.proto.batch.TtlLeaseIds;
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
final class ImportBatchWriter {
    /** The most bytes that a put in a transaction needs besides its key and value. */
    private static final int PUT_BYTES = 32;

    private static final int LEASE_TRIES = 3;

    private final KvClient client;
    private final TxnPacker<ExportedKey> packer =
            new TxnPacker<>(key -> new TxnPacker.Size(1, key.size() + PUT_BYTES), keys -> {
                write(keys, LEASE_TRIES);
                return true;
            });
    /** Maps lease ids in the file to lease ids in this cluster. It has at most one entry for each key. */
    private final Map<Long, Long> leases = new HashMap<>();

    private long written;

    ImportBatchWriter(KvClient client) {
        this.client = client;
    }

    /** Returns how many keys are known to be written. */
    long written() {
        return written;
    }

    /** Describes the write of a key. The id of its lease is not known yet, so it assumes a long one. */
    static WritePreflightCheck.Write planned(ExportedKey key, String place) {
        PutRequest put = put(key, key.lease() == 0 ? 0 : Long.MAX_VALUE);
        return new WritePreflightCheck.Write(
                RequestOp.newBuilder().setRequestPut(put).build(), put.getSerializedSize(), place);
    }

    void add(ExportedKey key) {
        packer.add(key);
    }

    void flush() {
        packer.flush();
    }

    private void write(List<ExportedKey> keys, int tries) {
        findLeases(keys);
        try {
            send(keys.stream()
                    .map(key -> put(key, leases.getOrDefault(key.lease(), 0L)))
                    .toList());
            written += keys.size();
        } catch (ClientException failed) {
            if (failed.code() == Status.Code.NOT_FOUND && tries > 1) { // a short lease has ended meanwhile
                keys.forEach(key -> leases.remove(key.lease()));
                write(keys, tries - 1);
            } else {
                throw failed;
            }
        }
    }

    private void send(List<PutRequest> puts) {
        if (puts.size() == 1) {
            InterruptibleWait.await(client.raw().put(puts.get(0)));
            return;
        }
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        puts.forEach(put -> txn.addSuccess(RequestOp.newBuilder().setRequestPut(put)));
        InterruptibleWait.await(client.raw().txn(txn.build()));
    }

    private static PutRequest put(ExportedKey key, long lease) {
        return PutRequest.newBuilder()
                .setKey(key.key())
                .setValue(key.value())
                .setLease(lease)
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
                // Keys with a TTL keep their lease's id, which protects them from each other.
                long wanted = lease.getTTL() < 0 && TtlLeaseIds.contains(id) ? id : 0;
                granted.put(id, client.leases().grant(ttls.getOrDefault(id, 0L), wanted));
            }
        });
        granted.forEach((id, response) ->
                leases.put(id, InterruptibleWait.await(response).getID()));
    }
}
