package io.lockstep.console.tour;

import io.lockstep.client.Compare;
import io.lockstep.client.Consistency;
import io.lockstep.client.Found;
import io.lockstep.client.Keyspace;
import io.lockstep.client.Op;
import io.lockstep.client.Txn;
import io.lockstep.client.TxnResult;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Shows how a shop oversells: its stock is smaller than the demand, and it checks the stock with stale reads at one
 * member.
 */
final class OversellDemo {
    static final int STOCK = 3;
    static final int CUSTOMERS = 8;
    static final String KEY = "stock/teapots";

    private final Keyspace nearby;
    private final Keyspace majority;

    /** What a customer got. */
    enum Sale {
        SOLD,
        /** The shop sold a teapot that it did not have. */
        OVERSOLD,
        NONE_LEFT
    }

    OversellDemo(Keyspace nearby, Keyspace majority) {
        this.nearby = nearby;
        this.majority = majority;
    }

    /** Serves all customers, one after the other. */
    List<Sale> serve(boolean withTransaction) {
        List<Sale> sales = new ArrayList<>();
        for (int customer = 0; customer < CUSTOMERS; customer++) {
            int seen = stock(nearby.read(KEY, Consistency.stale()));
            boolean sold = withTransaction ? sellIfUnchanged(seen) : sell(seen);
            Sale ifSold = Collections.frequency(sales, Sale.SOLD) < STOCK ? Sale.SOLD : Sale.OVERSOLD;
            sales.add(sold ? ifSold : Sale.NONE_LEFT);
        }
        return sales;
    }

    private boolean sell(int seen) {
        if (seen > 0) {
            majority.put(KEY, Integer.toString(seen - 1));
        }
        return seen > 0;
    }

    /** If the stock differs from what the shop saw, the transaction returns the true stock, and the shop tries again. */
    private boolean sellIfUnchanged(int seen) {
        if (seen <= 0) {
            return false;
        }
        TxnResult sale = majority.commit(Txn.when(Compare.value(KEY).equalTo(Integer.toString(seen)))
                .then(Op.put(KEY, Integer.toString(seen - 1)))
                .otherwise(Op.get(KEY)));
        return sale.succeeded() || sellIfUnchanged(stock(sale.reads().get(0)));
    }

    private static int stock(Found read) {
        return read.first().map(pair -> Integer.parseInt(pair.value())).orElse(0);
    }
}
