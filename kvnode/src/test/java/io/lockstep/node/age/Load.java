package io.lockstep.node.age;

import com.google.protobuf.ByteString;
import io.lockstep.api.Compare;
import io.lockstep.api.DeleteRangeRequest;
import io.lockstep.api.LeaseGrantRequest;
import io.lockstep.api.LeaseRevokeRequest;
import io.lockstep.api.PutRequest;
import io.lockstep.api.RequestOp;
import io.lockstep.api.TxnRequest;
import io.lockstep.proto.write.Write;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** What clients write, thinned to a few writes an hour. The writes depend only on the hour, so they can be repeated. */
enum Load {
    NONE,
    SETTINGS,
    RISING_KEYS,
    QUEUE,
    LOCKS,
    KUBERNETES,
    LARGE_VALUES;

    static final String PREFIX = "app/";

    private static final int BACKLOG_HOURS = 5;

    Stream<Write> writes(int firstHour, int endHour) {
        return IntStream.range(firstHour, endHour).mapToObj(this::writes).flatMap(List::stream);
    }

    private List<Write> writes(int hour) {
        return switch (this) {
            case NONE -> List.of();
            case SETTINGS -> List.of(write(put("settings", hour % 5, value(hour, 200))));
            case RISING_KEYS -> List.of(write(put("orders", hour, value(hour, 200))));
            case QUEUE ->
                IntStream.range(4 * hour, 4 * hour + 4)
                        .boxed()
                        .flatMap(job -> Stream.of(
                                write(put("jobs", job, value(job, 200))), delete("jobs", job - 4 * BACKLOG_HOURS)))
                        .toList();
            case LOCKS -> locks(hour);
            case KUBERNETES -> kubernetes(hour);
            case LARGE_VALUES -> List.of(write(put("files", hour % 8, value(hour, 64 << 10))));
        };
    }

    /** One holder releases its lock, and another one lets its lease expire. */
    private static List<Write> locks(int hour) {
        int released = 2 * hour + 1;
        int abandoned = released + 1;
        return List.of(
                grant(released),
                create(put("locks", released, ByteString.EMPTY).setLease(released)),
                grant(abandoned),
                create(put("locks", abandoned, ByteString.EMPTY).setLease(abandoned)),
                Write.newBuilder()
                        .setLeaseRevoke(LeaseRevokeRequest.newBuilder().setID(released))
                        .build());
    }

    /** A node's heartbeat, a pod that replaces another, and an event. {@link ScenarioRun} adds the watch and the compaction. */
    private static List<Write> kubernetes(int hour) {
        return List.of(
                write(put("nodes", hour % 3, value(hour, 400))),
                create(put("pods", Integer.reverse(hour), value(hour, 2_000))),
                delete("pods", Integer.reverse(hour - 50)),
                grant(hour + 1),
                create(put("events", hour, value(-hour, 500)).setLease(hour + 1)));
    }

    /** 64 MB of history. It shows upkeep whose work depends on the size of the store. */
    static Stream<Write> history() {
        return IntStream.range(0, 16_000).mapToObj(i -> write(put("imported", i % 10, value(i, 4_000))));
    }

    /** Returns one put for each key that the hours before this one have left. Their leases have ended. */
    Stream<Write> keysBefore(int end) {
        Map<ByteString, Write> keys = new LinkedHashMap<>();
        writes(0, end).forEach(write -> {
            PutRequest put = write.hasTxn() ? write.getTxn().getSuccess(0).getRequestPut() : write.getPut();
            if (write.hasDeleteRange()) {
                keys.remove(write.getDeleteRange().getKey());
            } else if (!put.getKey().isEmpty() && put.getLease() == 0) {
                keys.put(put.getKey(), write);
            }
        });
        return keys.values().stream();
    }

    static ByteString key(String folder, int number) {
        return ByteString.copyFromUtf8(PREFIX + folder + "/" + HexFormat.of().toHexDigits(number));
    }

    private static ByteString value(int seed, int bytes) {
        byte[] value = new byte[bytes];
        new SplittableRandom(seed).nextBytes(value);
        return ByteString.copyFrom(value);
    }

    static PutRequest.Builder put(String folder, int number, ByteString value) {
        return PutRequest.newBuilder().setKey(key(folder, number)).setValue(value);
    }

    static Write write(PutRequest.Builder put) {
        return Write.newBuilder().setPut(put).build();
    }

    private static Write create(PutRequest.Builder put) {
        Compare.Builder isAbsent = Compare.newBuilder()
                .setKey(put.getKey())
                .setTarget(Compare.CompareTarget.MOD)
                .setModRevision(0);
        return Write.newBuilder()
                .setTxn(TxnRequest.newBuilder()
                        .addCompare(isAbsent)
                        .addSuccess(RequestOp.newBuilder().setRequestPut(put)))
                .build();
    }

    private static Write delete(String folder, int number) {
        return Write.newBuilder()
                .setDeleteRange(DeleteRangeRequest.newBuilder().setKey(key(folder, number)))
                .build();
    }

    private static Write grant(long id) {
        return Write.newBuilder()
                .setLeaseGrant(LeaseGrantRequest.newBuilder().setID(id).setTTL(1_800))
                .build();
    }
}
