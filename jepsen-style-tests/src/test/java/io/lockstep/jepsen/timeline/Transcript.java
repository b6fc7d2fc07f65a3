package io.lockstep.jepsen.timeline;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.lockstep.harness.network.CallMessage;
import io.lockstep.jepsen.timeline.Observation.Call;
import io.lockstep.jepsen.timeline.Observation.Change;
import io.lockstep.jepsen.timeline.Observation.LeaseGranted;
import io.lockstep.jepsen.timeline.Observation.Read;
import io.lockstep.jepsen.timeline.Observation.RenewalSent;
import io.lockstep.jepsen.timeline.Observation.RevocationSent;
import io.lockstep.jepsen.timeline.Observation.WatchCompacted;
import io.lockstep.jepsen.timeline.Observation.WatchCreated;
import io.lockstep.jepsen.timeline.Observation.WatchDelivered;
import io.lockstep.jepsen.timeline.Observation.WriteAnswered;
import io.lockstep.jepsen.timeline.Observation.WriteSent;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Builds the observations of a run. Each step takes a second, and each change a revision, starting with 2. */
final class Transcript {
    private final List<Observation> observations = new ArrayList<>();
    private double seconds;
    private long revision = 1;

    static Bytes bytes(String text) {
        return Bytes.of(ByteString.copyFromUtf8(text));
    }

    /** A name that ends with a slash stands for a prefix. */
    static KeyRange keys(String name) {
        return new KeyRange(bytes(name), bytes(name.endsWith("/") ? name.replaceFirst("/$", "0") : ""));
    }

    Transcript put(int copy, String key, String value) {
        return write(copy, change(key, value, 0, false), true);
    }

    Transcript putWithLease(int copy, String key, long lease) {
        return write(copy, change(key, "", lease, false), true);
    }

    Transcript putAndLoseResponse(int copy, String key, String value) {
        return write(copy, change(key, value, 0, false), false);
    }

    Transcript delete(int copy, String key) {
        return write(copy, change(key, "", 0, true), true);
    }

    /** Sends a deletion that never gets a response. */
    Transcript sendDeletion(int copy, String key) {
        return add(new WriteSent(
                ++seconds, new Call(copy, observations.size()), List.of(), List.of(keys(key)), List.of()));
    }

    /** Parses a message from protobuf's text format. */
    static Message message(Message.Builder builder, String text) {
        try {
            TextFormat.merge(text, builder);
        } catch (TextFormat.ParseException e) {
            throw new UncheckedIOException(e);
        }
        return builder.build();
    }

    /** Sends a request that is refused, or never answered. */
    Transcript send(int copy, Message request) {
        observations.addAll(CallTranslator.translate(new CallMessage(0, request, null, true), copy, ++seconds));
        return this;
    }

    /** Makes a call that puts this value, or deletes the key if the value is empty. */
    Transcript call(int copy, Message request, Message response, String key, String value) {
        long sent = observations.size();
        observations.addAll(CallTranslator.translate(new CallMessage(sent, request, null, true), copy, seconds + 0.9));
        add(change(key, value, 0, value.isEmpty()));
        observations.addAll(
                CallTranslator.translate(new CallMessage(sent, request, response, true), copy, seconds + 0.1));
        return this;
    }

    /** Puts this many keys in one transaction. */
    Transcript putMany(int copy, String prefix, int count) {
        Call call = new Call(copy, observations.size());
        add(new WriteSent(++seconds, call, List.of(KeyRange.ALL), List.of(), List.of()));
        revision++;
        for (int i = 0; i < count; i++) {
            add(new Change(seconds, revision, bytes(prefix + i), bytes("v" + i), 0, false));
        }
        return add(new WriteAnswered(seconds, call, List.of(revision), true));
    }

    Transcript grant(long lease) {
        return add(new LeaseGranted(++seconds, lease));
    }

    /** Takes no time. */
    Transcript renew(long lease) {
        return add(new RenewalSent(seconds, lease));
    }

    /** Makes a call that changes nothing. */
    Transcript call(int copy, Message request, Message response) {
        long sent = observations.size();
        observations.addAll(CallTranslator.translate(new CallMessage(sent, request, null, true), copy, ++seconds));
        observations.addAll(CallTranslator.translate(new CallMessage(sent, request, response, true), copy, seconds));
        return this;
    }

    Transcript revoke(int copy, long lease) {
        return add(new RevocationSent(++seconds, copy, lease));
    }

    /** Deletes a key without a call. */
    Transcript vanish(String key) {
        return add(change(key, "", 0, true));
    }

    Transcript read(int copy, String name) {
        return add(new Read(++seconds, copy, keys(name), revision, false, false));
    }

    Transcript readStale(int copy, String key, long atRevision) {
        return add(new Read(++seconds, copy, keys(key), atRevision, true, false));
    }

    Transcript watch(int copy, String name, long fromRevision) {
        return add(new WatchCreated(++seconds, copy, keys(name), fromRevision, false));
    }

    Transcript deliver(int copy, String name, long upToRevision) {
        return add(new WatchDelivered(++seconds, copy, keys(name), upToRevision));
    }

    Transcript cancelAsCompacted(int copy, String name, long compactRevision) {
        return add(new WatchCompacted(++seconds, copy, keys(name), compactRevision));
    }

    /** Both copies run for 100 s. */
    StoreHistory history() {
        return StoreHistory.of(observations, Map.of("copy 1", 100.0, "copy 2", 100.0));
    }

    List<Entry> entries() {
        return history().entries();
    }

    Entry last() {
        List<Entry> entries = entries();
        return entries.get(entries.size() - 1);
    }

    private Change change(String key, String value, long lease, boolean deleted) {
        return new Change(++seconds, ++revision, bytes(key), bytes(value), lease, deleted);
    }

    private Transcript write(int copy, Change change, boolean delivered) {
        Call call = new Call(copy, observations.size());
        List<KeyRange> keys = List.of(keys(change.key().text()));
        add(new WriteSent(
                seconds - 0.1,
                call,
                change.deleted() ? List.of() : keys,
                change.deleted() ? keys : List.of(),
                List.of()));
        return add(change).add(new WriteAnswered(seconds + 0.1, call, List.of(revision), delivered));
    }

    private Transcript add(Observation observation) {
        observations.add(observation);
        return this;
    }
}
