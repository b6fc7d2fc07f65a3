package io.lockstep.console.tour;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.lockstep.api.KVGrpc;
import io.lockstep.api.PutRequest;
import io.lockstep.cli.command.InterruptibleWait;
import io.lockstep.client.Keyspace;
import io.lockstep.client.KvClient;
import io.lockstep.client.Op;
import io.lockstep.client.PutOptions;
import io.lockstep.client.Txn;
import java.time.Duration;
import java.time.LocalTime;
import java.time.format.DateTimeFormatter;
import java.util.concurrent.TimeUnit;

/** The keys, leases and locks that give each view of the tour something to show. */
final class SampleData {
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("HH:mm:ss.SSS");
    private static final String SHOP =
            "{\"name\":\"Corner shop\",\"currency\":\"EUR\",\"freeShippingFrom\":%d,\"payments\":[%s]}";

    private SampleData() {}

    static void write(KvClient client) {
        Keyspace keys = client.keys();
        keys.commit(Txn.of(
                Op.put("config/shop", SHOP.formatted(50, "\"card\"")),
                Op.put("config/flags/new-checkout", "on"),
                Op.put("config/flags/gift-wrap", "off"),
                Op.put("prices/tea", "4.00"),
                Op.put("prices/milk", "1.20"),
                Op.put("carts/guest", "bread")));
        keys.put("config/shop", SHOP.formatted(35, "\"card\",\"invoice\""));
        long session = InterruptibleWait.await(
                        client.leases().grant(Duration.ofMinutes(30).toSeconds(), 0))
                .getID();
        keys.put("sessions/guest", "logged in", PutOptions.DEFAULT.lease(session));
        // The client renews this lease, and so keeps the leadership, until it is closed.
        keys.campaign("leaders/mailer", "worker-1", keys.openLease(Duration.ofMinutes(1)), TourSite.TIMEOUT);
    }

    /** Writes the time, and ignores the outcome. The deadline bounds the writes that wait at a paused member. */
    static void tick(Channel member) {
        PutRequest put = PutOptions.DEFAULT.toRequest(
                ByteString.copyFromUtf8("clock"), ByteString.copyFromUtf8(TIME.format(LocalTime.now())));
        KVGrpc.newFutureStub(member).withDeadlineAfter(2, TimeUnit.SECONDS).put(put);
    }
}
