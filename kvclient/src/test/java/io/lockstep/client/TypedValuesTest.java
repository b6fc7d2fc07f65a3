package io.lockstep.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.lockstep.node.embedded.EmbeddedCluster;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A value with a codec works wherever text does. */
@Tag("full")
final class TypedValuesTest extends WithCompetingClients {
    private static final Codec<Long> NUMBER = Codec.ofText(Object::toString, Long::valueOf);

    TypedValuesTest(EmbeddedCluster cluster) {
        super(cluster);
    }

    @Test
    void transaction_fencedAndCompared_writesOnlyWhileBothHold() {
        Lock lock = keys.lock("lock", keys.openLease(TTL), LONG);
        keys.put("k", 1L, NUMBER);
        Txn raise =
                Txn.when(lock.held(), Compare.value("k").equalTo(1L, NUMBER)).then(Op.put("k", 2L, NUMBER));
        Txn reset =
                Txn.when(lock.held(), Compare.value("k").notEqualTo(1L, NUMBER)).then(Op.put("k", 0L, NUMBER));

        assertThat(keys.commit(reset).succeeded()).isFalse();
        assertThat(keys.commit(raise).succeeded()).isTrue();
        assertThat(keys.commit(raise).succeeded()).isFalse();
        lock.close();
        assertThat(keys.commit(reset).succeeded()).isFalse();
        assertThat(keys.get("k", NUMBER)).contains(2L);
    }

    @Test
    void put_withALeaseOrATtl_attachesTheKey() {
        Lease lease = keys.openLease(TTL);
        keys.put("k/1", 1L, NUMBER, PutOptions.DEFAULT.lease(lease));
        keys.commit(Txn.of(Op.put("k/2", 2L, NUMBER, PutOptions.DEFAULT.lease(lease))));
        keys.put("k/3", 3L, NUMBER, TTL);
        assertThat(keys.list("k/")).extracting(key -> key.value(NUMBER)).containsExactly(1L, 2L, 3L);

        lease.close();

        assertThat(keys.list("k/")).extracting(KeyValue::key).containsExactly("k/3");
        assertThat(keys.read("k/3").first().orElseThrow().lease()).isNotZero();
    }

    @Test
    void watchAndHistory_decodeAPut_andRefuseADeletion() {
        List<WatchEvent> events = new CopyOnWriteArrayList<>();
        keys.watch("k", events::add);
        keys.put("k", 7L, NUMBER);
        keys.delete("k");
        until(() -> events.size() == 2);
        List<Change> changes = keys.history("k");

        assertThat(events.get(0).value(NUMBER)).isEqualTo(7);
        assertThat(changes.get(0).value(NUMBER)).isEqualTo(7);
        assertThat(changes.get(0).key() + changes.get(0).value()).isEqualTo("k7");
        assertThatThrownBy(() -> events.get(1).value(NUMBER)).hasMessageContaining("\"k\" was deleted");
        assertThatThrownBy(() -> changes.get(1).value(NUMBER)).hasMessageContaining("\"k\" was deleted");
    }

    @Test
    void slips_thatWouldGiveAWrongValue_throwAndNameTheKey() {
        ByteString notText = ByteString.copyFrom(new byte[] {'a', (byte) 0xff});
        keys.put("slip", notText, PutOptions.DEFAULT);
        Codec<Long> lenient =
                Codec.ofText(String::valueOf, text -> Map.of("one", 1L).get(text));
        keys.put("slip/text", "\uFFFD");
        Txn base = Txn.when(Compare.missing("slip/other"));
        Txn _ = base.then(Op.put("slip", "v"));
        List<ThrowingCallable> slips = List.of(
                () -> keys.commit(base),
                () -> keys.commitOnce(base),
                () -> keys.get("slip"),
                () -> keys.update("slip", old -> old.map(text -> text + "b")),
                () -> keys.replica("other/").get("slip"),
                () -> keys.put("slip", keys.get("none", lenient).orElse(null), lenient),
                () -> keys.get("slip/text", lenient));

        slips.forEach(slip -> assertThatThrownBy(slip)
                .satisfies(failure -> assertThat(failure.getMessage() + List.of(failure.getSuppressed()))
                        .contains("slip")));
        assertThat(keys.read("slip").first().map(KeyValue::valueBytes)).contains(notText);
        assertThat(keys.get("slip/text")).contains("\uFFFD");
    }

    @Test
    void transaction_withALongerVariant_isCommittedWithoutThatStep() {
        Txn order = Txn.when(Compare.missing("order")).then(Op.put("order", "ink"));
        Txn _ = order.then(Op.put("gift", "pen"));

        assertThat(keys.commit(order).succeeded()).isTrue();

        assertThat(keys.list("")).extracting(KeyValue::key).containsExactly("order");
    }

    @Test
    void undecodableValue_throwsTheCodecsException_andNamesItsKey() {
        keys.put("bad", "x");
        keys.queue("bad").add("x");
        Conflict.Version version = new Conflict.Version("a", Instant.EPOCH, false, ByteString.copyFromUtf8("x"), 1, 1);
        List<ThrowingCallable> reads = List.of(
                () -> keys.get("bad", NUMBER),
                () -> keys.update("bad", NUMBER, old -> old),
                () -> keys.replica("bad").get("bad", NUMBER),
                () -> keys.history("bad").get(0).value(NUMBER),
                () -> keys.queue("bad")
                        .take(keys.openLease(TTL), LONG)
                        .orElseThrow()
                        .value(NUMBER),
                () -> new Conflict(ByteString.copyFromUtf8("bad"), List.of(version)).values(NUMBER));

        for (ThrowingCallable read : reads) {
            assertThatThrownBy(read)
                    .isInstanceOf(NumberFormatException.class)
                    .satisfies(failure -> assertThat(failure.getSuppressed()[0])
                            .hasMessageContainingAll("cannot decode the value of the key", "bad"));
        }
    }
}
