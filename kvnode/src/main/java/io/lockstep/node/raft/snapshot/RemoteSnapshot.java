package io.lockstep.node.raft.snapshot;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.option.SnapshotCopierOptions;
import com.alipay.sofa.jraft.rpc.RaftClientService;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileResponse;
import com.alipay.sofa.jraft.rpc.RpcResponseClosureAdapter;
import com.alipay.sofa.jraft.storage.snapshot.Snapshot;
import com.alipay.sofa.jraft.storage.snapshot.local.LocalSnapshotMetaTable;
import com.alipay.sofa.jraft.util.Endpoint;
import com.google.protobuf.ByteString;
import io.lockstep.node.raft.snapshot.SnapshotDownload.DamagedException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads the snapshot that the leader offers to this member. It uses JRaft's GetFile request, which members of every
 * release support.
 */
final class RemoteSnapshot implements SnapshotDownload.Source {
    private static final Pattern URI = Pattern.compile(Snapshot.REMOTE_SNAPSHOT_URI_SCHEME + "(.+):(\\d+)/(-?\\d+)");

    /** How long a leader that answers pings may send no byte of any chunk, for example because its disk hangs. */
    private static final int SILENCE_MILLIS = 30_000;

    private final SnapshotCopierOptions options;
    private final Endpoint leader;
    private final long readerId;
    /** The copying thread adds to it, JRaft's threads complete and cancel. */
    private final Queue<CompletableFuture<ByteString>> inFlight = new ConcurrentLinkedQueue<>();
    /** Written by a thread of JRaft, read by the copying thread. */
    private volatile boolean cancelled;

    private RemoteSnapshot(Matcher uri, SnapshotCopierOptions options) {
        this.options = options;
        this.leader = new Endpoint(uri.group(1), Integer.parseInt(uri.group(2)));
        this.readerId = Long.parseLong(uri.group(3));
    }

    /** Returns the snapshot at this address; empty if there is no connection to it. */
    static Optional<RemoteSnapshot> at(String uri, SnapshotCopierOptions options) {
        return Optional.of(URI.matcher(uri))
                .filter(Matcher::matches)
                .map(parts -> new RemoteSnapshot(parts, options))
                .filter(remote -> options.getRaftClientService().checkConnection(remote.leader, true));
    }

    /** Fetches JRaft's description of the snapshot: its last entry, its members and its files. Blocks. */
    LocalSnapshotMetaTable describe() throws DamagedException {
        ByteString whole = request(Snapshot.JRAFT_SNAPSHOT_META_FILE, 0).join();
        LocalSnapshotMetaTable table = new LocalSnapshotMetaTable(options.getRaftOptions());
        if (!table.loadFromIoBufferAsRemote(ByteBuffer.wrap(whole.toByteArray()))
                || !table.hasMeta()
                || !table.listFiles().contains(SnapshotFiles.MANIFEST)) {
            throw new DamagedException(Snapshot.JRAFT_SNAPSHOT_META_FILE, "it describes no snapshot");
        }
        return table;
    }

    @Override
    public CompletableFuture<ByteString> read(String name, long offset) {
        // JRaft fills its whole buffer, which a system property can make larger than a chunk.
        return request(name, offset)
                .thenApply(data -> data.substring(0, Math.min(data.size(), SnapshotDownload.CHUNK_BYTES)));
    }

    private CompletableFuture<ByteString> request(String name, long offset) {
        CompletableFuture<ByteString> data = new CompletableFuture<>();
        inFlight.removeIf(CompletableFuture::isDone);
        inFlight.add(data);
        if (cancelled) {
            data.cancel(false);
            return data;
        }
        GetFileRequest request = GetFileRequest.newBuilder()
                .setReaderId(readerId)
                .setFilename(name)
                .setOffset(offset)
                .setCount(SnapshotDownload.CHUNK_BYTES)
                .build();
        RaftClientService client = options.getRaftClientService();
        client.getFile(leader, request, SILENCE_MILLIS, new RpcResponseClosureAdapter<GetFileResponse>() {
            @Override
            public void run(Status status) {
                if (status.isOk()) {
                    data.complete(getResponse().getData());
                } else {
                    data.completeExceptionally(new IOException(status.getErrorMsg()));
                }
            }
        });
        return data;
    }

    /** Fails the reads in flight, and all later ones. */
    void cancel() {
        cancelled = true;
        inFlight.forEach(data -> data.cancel(false));
    }

    @Override
    public boolean isCancelled() {
        return cancelled;
    }
}
