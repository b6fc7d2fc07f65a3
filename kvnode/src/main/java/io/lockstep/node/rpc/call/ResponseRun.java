package io.lockstep.node.rpc.call;

import com.google.common.collect.Iterators;
import com.google.protobuf.Message;
import io.lockstep.api.WatchResponse;
import io.lockstep.node.serve.watch.EncodedEvents;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One response of a stream, or several of one watcher that differ only in their revision and events. Their heads are built
 * when they are written, so a run that waits takes no memory for each watcher and revision.
 *
 * @param head the last response without its events; no other head is larger
 * @param events the shared events of each response; empty if the head is all
 * @param sharedBytes their size
 */
public record ResponseRun(Message head, List<EncodedEvents> events, int sharedBytes) {
    /** A response, to which the events must be added, if there are any. */
    public record Response(Message head, @Nullable EncodedEvents events) {}

    static ResponseRun of(Message head, List<EncodedEvents> events) {
        int bytes = 0;
        for (EncodedEvents each : events) {
            bytes += each.protobuf().length;
        }
        return new ResponseRun(head, events, bytes);
    }

    /** Returns an upper bound of the serialised responses, if each also has a prefix of this size. */
    public int maxBytes(int prefixBytes) {
        return Math.max(1, events.size()) * (prefixBytes + head.getSerializedSize()) + sharedBytes;
    }

    /** Builds the responses of these runs, one at a time. */
    public static Iterator<Response> responsesOf(List<ResponseRun> runs) {
        return Iterators.concat(Iterators.transform(runs.iterator(), ResponseRun::responses));
    }

    private Iterator<Response> responses() {
        Iterator<EncodedEvents> rest = events.iterator();
        return events.isEmpty()
                ? Iterators.singletonIterator(new Response(head, null))
                : Iterators.transform(
                        rest, each -> new Response(rest.hasNext() ? headAt(each.revision()) : head, each));
    }

    private WatchResponse headAt(long revision) {
        WatchResponse last = (WatchResponse) head;
        return last.toBuilder()
                .clearFragment()
                .setHeader(last.getHeader().toBuilder().setRevision(revision))
                .build();
    }
}
