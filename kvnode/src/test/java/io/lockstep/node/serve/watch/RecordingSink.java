package io.lockstep.node.serve.watch;

import com.google.protobuf.InvalidProtocolBufferException;
import io.lockstep.api.WatchResponse;
import io.lockstep.api.mvcc.Event;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** A client that records all responses, and accepts only as many as the test allows. */
final class RecordingSink implements WatchResponseSink, ResponseBacklog {
    /** After this long without progress, a stream may be reset for the sake of others. */
    static final long STALL_NANOS = TimeUnit.SECONDS.toNanos(5);

    record Response(WatchResponse response, long revision) {}

    final List<Response> responses = new ArrayList<>();
    final Map<Long, List<Event>> events = new HashMap<>();
    int mayTake = Integer.MAX_VALUE;

    /** The events that wait in the connection while it is {@link #paused}. */
    final Deque<List<EncodedEvents>> unsent = new ArrayDeque<>();

    boolean paused;
    boolean discarded;
    boolean json;
    long sentBytes;
    Object connection = this;

    void resume() {
        paused = false;
        sentBytes++;
        unsent.clear();
    }

    /** Returns the memory that the unsent events of all these clients really take. */
    static long unsentBytes(List<RecordingSink> sinks) {
        return sinks.stream()
                .flatMap(sink -> sink.unsent.stream())
                .flatMap(List::stream)
                .distinct()
                .mapToLong(events -> events.protobuf().length)
                .sum();
    }

    @Override
    public void send(WatchResponse.Builder response, long revision, SharedEvents shared) {
        if (paused) {
            unsent.add(shared.encoded());
        }
        try {
            for (Iterator<EncodedEvents> rest = shared.encoded().iterator(); rest.hasNext(); ) {
                EncodedEvents next = rest.next();
                send(response.clone().mergeFrom(next.protobuf()), rest.hasNext() ? next.revision() : revision);
            }
        } catch (InvalidProtocolBufferException e) {
            throw new AssertionError(e);
        }
    }

    @Override
    public ResponseBacklog backlog() {
        return this;
    }

    @Override
    public Object connection() {
        return connection;
    }

    @Override
    public int size() {
        return unsent.size();
    }

    @Override
    public long progress() {
        return sentBytes;
    }

    @Override
    public boolean isJson() {
        return json;
    }

    @Override
    public void discard() {
        discarded = true;
        unsent.clear();
    }

    @Override
    public boolean isReady() {
        return mayTake > 0 && !discarded;
    }

    @Override
    public void send(WatchResponse.Builder response, long revision) {
        mayTake -= mayTake == Integer.MAX_VALUE || mayTake == 0 ? 0 : 1;
        WatchResponse built = response.build();
        responses.add(new Response(built, revision));
        events.computeIfAbsent(built.getWatchId(), id -> new ArrayList<>()).addAll(built.getEventsList());
    }

    @Override
    public void fail(Throwable failure) {
        throw new AssertionError("a stream failed", failure);
    }

    WatchResponse last() {
        return responses.get(responses.size() - 1).response();
    }

    List<String> of(long id) {
        return events.getOrDefault(id, List.of()).stream()
                .map(RecordingSink::text)
                .toList();
    }

    static String text(Event event) {
        return event.getKv().getModRevision()
                + (event.getType() == Event.EventType.DELETE ? "-" : "+")
                + event.getKv().getKey().toStringUtf8();
    }
}
