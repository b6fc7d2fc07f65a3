package io.lockstep.client;

import com.google.protobuf.ByteString;
import io.lockstep.api.CompactionResponse;
import io.lockstep.api.DeleteRangeRequest;
import io.lockstep.api.DeleteRangeResponse;
import io.lockstep.api.HashKVResponse;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.LeaseGrantResponse;
import io.lockstep.api.LeaseKeepAliveResponse;
import io.lockstep.api.LeaseLeasesResponse;
import io.lockstep.api.LeaseRevokeResponse;
import io.lockstep.api.LeaseTimeToLiveResponse;
import io.lockstep.api.MemberListResponse;
import io.lockstep.api.PutRequest;
import io.lockstep.api.PutResponse;
import io.lockstep.api.RangeRequest;
import io.lockstep.api.RangeResponse;
import io.lockstep.api.StatusResponse;
import io.lockstep.api.TxnRequest;
import io.lockstep.api.TxnResponse;
import io.lockstep.api.mvcc.KeyValue;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;

/**
 * Blocking calls of a {@link KvClient}; see there. Each throws a {@link DefiniteFailure} or an {@link UnknownOutcome}. An
 * interrupt cancels the call, keeps the thread's flag and throws {@link CancellationException}: a write may still happen.
 * Not to be used on the event loop. Text keys and values are UTF-8.
 */
public final class SyncKvClient {
    private final KvClient client;

    SyncKvClient(KvClient client) {
        this.client = client;
    }

    /** A linearizable read of one key. */
    public RangeResponse get(String key) {
        return get(ByteString.copyFromUtf8(key), GetOptions.DEFAULT);
    }

    /** A read of one key; {@link Served#of(RangeResponse)} tells how stale it may be. */
    public RangeResponse get(String key, Consistency consistency) {
        return get(ByteString.copyFromUtf8(key), GetOptions.DEFAULT.consistency(consistency));
    }

    /** A read of what the options make of the key. */
    public RangeResponse get(ByteString key, GetOptions options) {
        return range(options.toRequest(key));
    }

    /** The value as text; empty: the key does not exist. */
    public Optional<String> getString(String key) {
        return client.withPrefix("").getString(key);
    }

    /** Reads one key, linearizably; empty: it does not exist. */
    public Optional<io.lockstep.client.KeyValue> find(String key) {
        return client.withPrefix("").find(key);
    }

    /** Reads the value of one key, linearizably; empty: the key does not exist. */
    public <V> Optional<V> find(String key, Codec<V> codec) {
        return client.withPrefix("").find(key, codec);
    }

    /** Reads all keys that begin so, linearizably and as of one revision; the empty text: all keys. */
    public Found list(String prefix) {
        return client.withPrefix("").list(prefix);
    }

    /** Reads one key; the answer says how stale it may be. */
    public Found read(String key, Consistency consistency) {
        return client.withPrefix("").read(key, consistency);
    }

    /** Reads the key, or what the options select; the answer says how stale it may be. */
    public Found read(String key, GetOptions options) {
        return client.withPrefix("").read(key, options);
    }

    /** The request as it goes over the wire. */
    public RangeResponse range(RangeRequest request) {
        return await(client.rangeInner(request));
    }

    /** Passes all keys with this prefix to the action, however many they are: see {@link Keyspace#scan(String, GetOptions, Consumer)}. */
    public void scan(String prefix, Consumer<io.lockstep.client.KeyValue> action) {
        client.withPrefix("").scan(prefix, action);
    }

    /**
     * Reads a range of any length in chunks, as {@link Keyspace#scan(String, GetOptions, Consumer)} does. There is at least one chunk.
     * Each has the header, the count and {@code more} of the whole answer, and the next of its keys.
     */
    public void scan(RangeRequest request, Consumer<RangeResponse> chunks) {
        RangeScan.run(client, client::rangeInner, request, chunks);
    }

    /** A read that this member must answer itself. Tried once. */
    public RangeResponse range(Endpoint member, RangeRequest request) {
        return await(client.rangeInner(member, request));
    }

    /** Writes the key. */
    public PutResponse put(String key, String value) {
        return put(ByteString.copyFromUtf8(key), ByteString.copyFromUtf8(value), PutOptions.DEFAULT);
    }

    /** Writes the key. */
    public <V> Acked put(String key, V value, Codec<V> codec) {
        return client.withPrefix("").put(key, value, codec);
    }

    /** Writes the key; {@link Acked#of(PutResponse)} tells what that has reached. */
    public PutResponse put(ByteString key, ByteString value, PutOptions options) {
        return put(options.toRequest(key, value));
    }

    /** The request as it goes over the wire. */
    public PutResponse put(PutRequest request) {
        return await(client.write(KVGrpc.getPutMethod(), request));
    }

    /** Deletes one key; one that is not there is no failure. */
    public DeleteRangeResponse delete(String key) {
        return delete(KeyRange.single(ByteString.copyFromUtf8(key)));
    }

    /** Deletes all keys of the range. */
    public DeleteRangeResponse delete(KeyRange range) {
        return delete(DeleteRangeRequest.newBuilder()
                .setKey(range.key())
                .setRangeEnd(range.end())
                .build());
    }

    /** The request as it goes over the wire. */
    public DeleteRangeResponse delete(DeleteRangeRequest request) {
        return await(client.write(KVGrpc.getDeleteRangeMethod(), request));
    }

    /** Runs the transaction; whether its conditions held is in the answer. */
    public TxnResponse commit(Txn txn) {
        return txn(txn.toRequest());
    }

    /** The request as it goes over the wire. */
    public TxnResponse txn(TxnRequest request) {
        return await(client.txnInner(request));
    }

    /** See {@link KvClient#compact}. */
    public CompactionResponse compact(long revision, boolean physical) {
        return await(client.compactInner(revision, physical));
    }

    /** See {@link KvClient#status}. */
    public StatusResponse status(Endpoint member) {
        return await(client.statusInner(member));
    }

    /** See {@link KvClient#hashKv}. */
    public HashKVResponse hashKv(Endpoint member, long revision) {
        return await(client.hashKvInner(member, revision));
    }

    /** See {@link KvClient#memberList}. */
    public MemberListResponse memberList(Consistency consistency) {
        return await(client.memberListInner(consistency));
    }

    /** See {@link KvClient#replica}. */
    public Replica replica(String prefix) {
        return client.withPrefix("").replica(prefix);
    }

    /** See {@link Leases#open}. */
    public Lease openLease(Duration ttl) {
        return await(client.leases().openInner(ttl));
    }

    /** See {@link Leases#grant}. */
    public LeaseGrantResponse grantLease(long ttlSeconds, long id) {
        return await(client.leases().grantInner(ttlSeconds, id));
    }

    /** See {@link Leases#revoke}. */
    public LeaseRevokeResponse revokeLease(long id) {
        return await(client.leases().revokeInner(id));
    }

    /** See {@link Leases#timeToLive}. */
    public LeaseTimeToLiveResponse leaseTimeToLive(long id, boolean keys) {
        return await(client.leases().timeToLiveInner(id, keys));
    }

    /** See {@link Leases#list}. */
    public LeaseLeasesResponse listLeases() {
        return await(client.leases().listInner());
    }

    /** See {@link Leases#keepAliveOnce}. */
    public LeaseKeepAliveResponse keepAliveOnce(long id) {
        return await(client.leases().keepAliveOnceInner(id));
    }

    /** See {@link Locks#acquire}. */
    public Lock lock(String name, Lease lease, Duration patience) {
        return await(client.locks().acquireInner(ByteString.copyFromUtf8(name), lease, patience));
    }

    /** See {@link Locks#readLock}. */
    public Lock readLock(String name, Lease lease, Duration patience) {
        return client.withPrefix("").readLock(name, lease, patience);
    }

    /** See {@link Locks#writeLock}. */
    public Lock writeLock(String name, Lease lease, Duration patience) {
        return client.withPrefix("").writeLock(name, lease, patience);
    }

    /** See {@link Locks#permit}. */
    public Lock permit(String name, int permits, Lease lease, Duration patience) {
        return client.withPrefix("").permit(name, permits, lease, patience);
    }

    /** See {@link Barrier}. */
    public Barrier barrier(String name, int parties) {
        return client.withPrefix("").barrier(name, parties);
    }

    /** See {@link Keyspace#counter}. */
    public Counter counter(String name) {
        return client.withPrefix("").counter(name);
    }

    /** See {@link Keyspace#queue}. */
    public WorkQueue queue(String name) {
        return client.withPrefix("").queue(name);
    }

    /** See {@link Elections#campaign}. */
    public Leadership campaign(String name, String value, Lease lease, Duration patience) {
        return await(client.elections()
                .campaignInner(ByteString.copyFromUtf8(name), ByteString.copyFromUtf8(value), lease, patience));
    }

    /** See {@link Elections#leader}. */
    public Optional<KeyValue> electedLeader(String name) {
        return await(client.elections().leaderInner(ByteString.copyFromUtf8(name)));
    }

    /** See {@link Sites#status()}. */
    public SiteStatus siteStatus() {
        return await(client.sites().statusInner());
    }

    /** See {@link Sites#status(Endpoint)}. */
    public SiteStatus siteStatus(Endpoint member) {
        return await(client.sites().statusInner(member));
    }

    /** See {@link Sites#follow}. */
    public SiteStatus followSite(List<Endpoint> source, boolean force) {
        return await(client.sites().followInner(source, force));
    }

    /** See {@link Sites#takeOver}. */
    public Sites.Switched takeOver(KvClient from, Duration patience) {
        return await(client.sites().takeOverInner(from, patience));
    }

    /** See {@link Sites#promote}. */
    public Sites.Promoted promote(boolean force) {
        return await(client.sites().promoteInner(force));
    }

    /** Waits for a call that another class of this package has started. */
    static <A> A outcome(CompletableFuture<A> inner) {
        return await(inner);
    }

    /** Waits for the inner future, so that a caller on a callback thread does not wait for its own pool. */
    private static <A> A await(CompletableFuture<A> inner) {
        try {
            return inner.get();
        } catch (ExecutionException failed) {
            if (failed.getCause() instanceof ClientException known) {
                throw known;
            }
            throw new IllegalStateException("a call failed in an unforeseen way", failed.getCause());
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            if (!inner.cancel(false) && !inner.isCompletedExceptionally()) {
                return inner.join(); // it has come, and may be a lock that nobody else would release
            }
            throw new CancellationException("interrupted; a write may still happen");
        }
    }
}
