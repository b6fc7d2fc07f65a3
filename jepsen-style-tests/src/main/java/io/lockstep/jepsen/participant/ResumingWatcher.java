package io.lockstep.jepsen.participant;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.ClientInterceptor;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import io.lockstep.api.WatchCreateRequest;
import io.lockstep.api.WatchGrpc;
import io.lockstep.api.WatchProgressRequest;
import io.lockstep.api.WatchRequest;
import io.lockstep.api.WatchResponse;
import io.lockstep.api.mvcc.Event;
import io.lockstep.api.mvcc.KeyValue;
import io.lockstep.jepsen.check.EventLog;
import io.lockstep.jepsen.history.KeyVersion;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A watch that survives broken streams. It resumes on another member, after the last revision that an event or a
 * progress notification has covered. Its lock orders the driving thread, which calls {@link #tick}, and gRPC's threads.
 */
final class ResumingWatcher {
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(150);
    private static final long ASK_PROGRESS_NANOS = TimeUnit.MILLISECONDS.toNanos(300);
    /** As both the start and the end of a range, a zero byte means all keys. */
    private static final ByteString EVERYTHING = ByteString.copyFrom(new byte[1]);

    private static final ClientInterceptor WITH_LEADER_ONLY = MetadataUtils.newAttachHeadersInterceptor(leaderOnly());

    private final String name;
    private final WatchSpec spec;
    private final List<Channel> members;
    private final boolean endsWithoutLeader;
    private final List<WatchMessage> messages = new ArrayList<>();
    /** For each key with an event, whether the key existed after its last event. */
    private final Map<String, Boolean> there = new HashMap<>();

    private int member;
    /** The start revision for the next stream; 0 means from now on. */
    private long from;

    private @Nullable Stream stream;
    private long triedNanos;
    private long askedNanos;
    private boolean closed;

    /**
     * @param members a channel to each member, in order
     * @param member the index of the first member to use
     * @param from the start revision; 0 means from now on
     * @param endsWithoutLeader whether to leave a member that has no leader
     */
    ResumingWatcher(
            String name, WatchSpec spec, List<Channel> members, int member, long from, boolean endsWithoutLeader) {
        this.name = name;
        this.spec = spec;
        this.members = List.copyOf(members);
        this.member = member;
        this.from = from;
        this.endsWithoutLeader = endsWithoutLeader;
        this.triedNanos = System.nanoTime() - RETRY_NANOS;
    }

    private static Metadata leaderOnly() {
        Metadata metadata = new Metadata();
        metadata.put(Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER), "true");
        return metadata;
    }

    /** Opens a new stream if the last one broke, and otherwise requests a progress notification now and then. */
    synchronized void tick() {
        long nowNanos = System.nanoTime();
        Stream open = stream;
        if (closed) {
            return;
        }
        if (open == null && nowNanos - triedNanos >= RETRY_NANOS) {
            triedNanos = nowNanos;
            stream = new Stream(member);
            stream.begin();
        } else if (open != null && open.created && nowNanos - askedNanos >= ASK_PROGRESS_NANOS) {
            askedNanos = nowNanos;
            open.ask(WatchRequest.newBuilder()
                    .setProgressRequest(WatchProgressRequest.getDefaultInstance())
                    .build());
        }
    }

    /** Returns the first revision that the watch has not received, or 0 while its start revision is unknown. */
    synchronized long next() {
        return from;
    }

    synchronized boolean sawPutOf(String key) {
        return there.containsKey(key);
    }

    synchronized boolean sawDeletionOf(String key) {
        return Boolean.FALSE.equals(there.get(key));
    }

    /** Ends the watch, and returns its complete record. */
    synchronized WatchRecord close(long dueTo) {
        closed = true;
        if (stream != null) {
            stream.end();
        }
        return record(dueTo);
    }

    synchronized WatchRecord record(long dueTo) {
        return new WatchRecord(name, spec, dueTo, messages);
    }

    private synchronized void broken(Stream which, String error) {
        if (which == stream && !closed) {
            stream = null;
            messages.add(new WatchMessage.Broken(error));
            member = (member + 1) % members.size();
        }
    }

    private synchronized void onResponse(Stream which, WatchResponse response) {
        if (which != stream || closed) {
            return;
        }
        long revision = response.getHeader().getRevision();
        if (response.getCanceled()) {
            messages.add(new WatchMessage.Canceled(response.getCompactRevision(), response.getCancelReason()));
            from = Math.max(from, response.getCompactRevision()); // earlier revisions are gone for good
            which.end();
            broken(which, "cancelled");
        } else if (response.getCreated()) {
            which.created = true;
            messages.add(new WatchMessage.Created(which.number + 1, from, revision));
            from = from == 0 ? revision + 1 : from;
        } else if (response.getEventsCount() == 0) {
            messages.add(new WatchMessage.Progress(revision));
            from = Math.max(from, revision + 1);
        } else {
            List<WatchMessage.ReceivedEvent> events =
                    response.getEventsList().stream().map(ResumingWatcher::seen).toList();
            messages.add(new WatchMessage.Events(revision, System.nanoTime(), events));
            events.forEach(seen -> there.put(seen.change().key(), seen.change().after() != null));
            from = Math.max(from, events.get(events.size() - 1).change().revision() + 1);
        }
    }

    private static WatchMessage.ReceivedEvent seen(Event event) {
        KeyValue kv = event.getKv();
        boolean deleted = event.getType() == Event.EventType.DELETE;
        return new WatchMessage.ReceivedEvent(
                new EventLog.Change(
                        kv.getModRevision(), kv.getKey().toStringUtf8(), deleted ? null : KeyVersion.of(kv)),
                event.hasPrevKv() ? KeyVersion.of(event.getPrevKv()) : null);
    }

    /** One stream to one member. */
    private final class Stream implements StreamObserver<WatchResponse> {
        private final int number;
        private final StreamObserver<WatchRequest> requests;
        private boolean created; // guarded by the watcher

        Stream(int number) {
            this.number = number;
            WatchGrpc.WatchStub stub = WatchGrpc.newStub(members.get(number));
            this.requests = (endsWithoutLeader ? stub.withInterceptors(WITH_LEADER_ONLY) : stub).watch(this);
        }

        void begin() {
            WatchCreateRequest.Builder create = WatchCreateRequest.newBuilder()
                    .setKey(spec.key().isEmpty() ? EVERYTHING : ByteString.copyFromUtf8(spec.key()))
                    .setStartRevision(from)
                    .setPrevKv(spec.before());
            if (spec.prefix()) {
                create.setRangeEnd(spec.key().isEmpty() ? EVERYTHING : prefixEnd(spec.key()));
            }
            if (!spec.puts()) {
                create.addFilters(WatchCreateRequest.FilterType.NOPUT);
            }
            if (!spec.deletes()) {
                create.addFilters(WatchCreateRequest.FilterType.NODELETE);
            }
            ask(WatchRequest.newBuilder().setCreateRequest(create).build());
        }

        void ask(WatchRequest request) {
            try {
                requests.onNext(request);
            } catch (IllegalStateException e) {
                // The call has just ended, and the observer is notified of that.
            }
        }

        void end() {
            try {
                requests.onError(Status.CANCELLED.asRuntimeException());
            } catch (IllegalStateException e) {
                // The call has ended already.
            }
        }

        /** Returns the end of the range of keys with this prefix. The prefix's last character must be ASCII. */
        private static ByteString prefixEnd(String prefix) {
            int last = prefix.length() - 1;
            return ByteString.copyFromUtf8(prefix.substring(0, last) + (char) (prefix.charAt(last) + 1));
        }

        @Override
        public void onNext(WatchResponse response) {
            onResponse(this, response);
        }

        @Override
        public void onError(Throwable failure) {
            broken(this, String.valueOf(failure.getMessage()));
        }

        @Override
        public void onCompleted() {
            broken(this, "ended by the server");
        }
    }
}
