package io.lockstep.examples;

import com.google.protobuf.ByteString;
import io.lockstep.client.ClientException;
import io.lockstep.client.Compare;
import io.lockstep.client.Consistency;
import io.lockstep.client.Found;
import io.lockstep.client.GetOptions;
import io.lockstep.client.KeyValue;
import io.lockstep.client.KvClient;
import io.lockstep.client.Op;
import io.lockstep.client.Txn;
import io.lockstep.client.TxnResult;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;

/**
 * Sells single items, each by its number, and gives a receipt only for what can no longer be lost. A purchase is a
 * transaction at the site that leads: it takes the item with the highest number, if the stock has not changed since the
 * buyer saw it. The receipt follows once all sites that are open have the order. If the site that leads is lost in
 * between, the order may be gone with it, and then the buyer buys again: nobody else has a receipt for that item.
 *
 * <p>The same transaction may be sent again after any failure. If it had happened already, its comparison fails, and the
 * order in its answer is the buyer's own.
 */
final class Till {
    private static final long PAUSE_MILLIS = 50;

    private final KvClient client;
    private final Names names;
    private final AtomicLong lastPurchase = new AtomicLong();
    /** Written by the operator, read by all buyers. */
    private volatile List<Branch> open;

    final LongAdder conflicts = new LongAdder();
    final LongAdder repeated = new LongAdder();
    final LongAdder lostOrders = new LongAdder();

    /** An item that belongs to its buyer. */
    record Receipt(int item, long number, ByteString purchase) {}

    /** An order that the site that leads has accepted. */
    private record Order(Receipt receipt, long revision) {}

    /** @param client with the endpoints of all sites */
    Till(KvClient client, Names names, List<Branch> open) {
        this.client = client;
        this.names = names;
        this.open = open;
    }

    /** From now on receipts need only these sites. */
    void open(List<Branch> branches) {
        open = branches;
    }

    List<Branch> open() {
        return open;
    }

    ByteString stock(int item) {
        return names.key("stock/" + item);
    }

    ByteString orders(int item) {
        return names.key("orders/" + item + "/");
    }

    ByteString order(int item, long number) {
        return orders(item).concat(Names.number(number));
    }

    /**
     * @param seen the stock as the buyer saw it, which may be old
     * @param patient false: give up, with or without an order
     * @return empty: sold out, or given up
     */
    Optional<Receipt> buy(int item, KeyValue seen, BooleanSupplier patient) {
        ByteString purchase = Names.number(lastPurchase.incrementAndGet());
        KeyValue stock = seen;
        while (patient.getAsBoolean() && Names.number(stock.valueBytes()) > 0) {
            Receipt wanted = new Receipt(item, Names.number(stock.valueBytes()), purchase);
            Optional<TxnResult> answer = commit(wanted, stock, patient);
            if (answer.isEmpty()) {
                return Optional.empty();
            }
            TxnResult known = answer.get();
            if (!known.succeeded() && !isMine(known.reads().get(1), purchase)) {
                conflicts.increment();
                stock = known.reads().get(0).first().orElseThrow();
                continue;
            }
            Order order = new Order(wanted, known.acked().revision().orElseThrow());
            if (isEverywhere(order, patient)) {
                return Optional.of(wanted);
            }
            stock = client.keys().read(stock(item), GetOptions.DEFAULT).first().orElseThrow();
        }
        return Optional.empty();
    }

    /** Repeats the transaction until it is known whether it has happened. */
    private Optional<TxnResult> commit(Receipt wanted, KeyValue stock, BooleanSupplier patient) {
        ByteString order = order(wanted.item(), wanted.number());
        Txn purchase = Txn.when(Compare.modRevision(stock.keyBytes()).equalTo(stock.modRevision()))
                .then(Op.put(stock.keyBytes(), Names.number(wanted.number() - 1)), Op.put(order, wanted.purchase()))
                .otherwise(Op.get(stock.keyBytes()), Op.get(order));
        while (patient.getAsBoolean()) {
            try {
                return Optional.of(client.keys().commit(purchase));
            } catch (ClientException perhaps) {
                repeated.increment();
                pause();
            }
        }
        return Optional.empty();
    }

    /** Waits until all open sites have the order. False: it was lost with its site, or the buyer gives up. */
    private boolean isEverywhere(Order order, BooleanSupplier patient) {
        Receipt receipt = order.receipt();
        GetOptions newEnough = GetOptions.DEFAULT.consistency(Consistency.atLeast(order.revision()));
        while (patient.getAsBoolean()) {
            try {
                for (Branch branch : open) {
                    Found there = branch.client().keys().read(order(receipt.item(), receipt.number()), newEnough);
                    if (!isMine(there, receipt.purchase())) {
                        lostOrders.increment();
                        return false;
                    }
                }
                return true;
            } catch (ClientException away) {
                pause(); // until the site answers, or the operator has closed it
            }
        }
        return false;
    }

    private static boolean isMine(Found order, ByteString purchase) {
        return order.count() > 0 && order.first().orElseThrow().valueBytes().equals(purchase);
    }

    static void pause() {
        pause(PAUSE_MILLIS);
    }

    static void pause(long millis) {
        try {
            TimeUnit.MILLISECONDS.sleep(millis);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
