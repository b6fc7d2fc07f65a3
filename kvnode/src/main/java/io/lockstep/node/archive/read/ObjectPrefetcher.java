package io.lockstep.node.archive.read;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import io.lockstep.node.archive.ObjectName;
import io.lockstep.node.archive.store.DamagedObjectException;
import io.lockstep.node.archive.store.EncryptingStore;
import io.lockstep.node.base.admission.MemoryPlan;
import io.lockstep.node.base.loops.DaemonThreads;
import io.lockstep.proto.archive.LogSegment;
import io.lockstep.proto.failure.ExceptionMessages;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * Returns objects in order, and downloads the next few in advance: a day has thousands of segments, and each takes a
 * round trip.
 */
final class ObjectPrefetcher implements AutoCloseable {
    /** An object has about 8 MiB, and the heap holds it twice while it is read. */
    static final int AHEAD = (int) MemoryPlan.ofThisProcess().scaled(4);

    private final ExecutorService threads = Executors.newFixedThreadPool(AHEAD, new DaemonThreads("archive-download-"));
    private final Deque<Future<ByteString>> begun = new ArrayDeque<>();
    private final EncryptingStore archiveStore;
    private final Iterator<ObjectName> names;

    ObjectPrefetcher(EncryptingStore archiveStore, List<ObjectName> names) {
        this.archiveStore = archiveStore;
        this.names = names.iterator();
    }

    ByteString next() throws IOException {
        while (begun.size() < AHEAD && names.hasNext()) {
            String name = names.next().toString();
            begun.add(threads.submit(() -> archiveStore.get(name)));
        }
        try {
            return begun.remove().get();
        } catch (ExecutionException e) {
            throw e.getCause() instanceof IOException known ? known : new IOException(ExceptionMessages.of(e), e);
        } catch (InterruptedException e) {
            throw new CancellationException("interrupted");
        }
    }

    /** @param name the next object */
    LogSegment segment(ObjectName name) throws IOException {
        return parse(name, next());
    }

    static LogSegment parse(ObjectName name, ByteString content) throws IOException {
        try {
            CodedInputStream in = content.newCodedInput();
            in.enableAliasing(true);
            return LogSegment.parseFrom(in);
        } catch (InvalidProtocolBufferException e) {
            throw new DamagedObjectException(name.toString(), "is not a valid segment");
        }
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
