package io.lockstep.console.tour;

import io.lockstep.client.Compare;
import io.lockstep.client.Consistency;
import io.lockstep.client.Found;
import io.lockstep.client.Keyspace;
import io.lockstep.client.Op;
import io.lockstep.client.Txn;
import io.lockstep.client.TxnResult;
import java.util.ArrayList;
import java.util.List;

/** Sells a stock that is smaller than the demand. The shop looks at the stock with stale reads at one member. */
final class Shop {
    static final int STOCK = 3;
    static final int CUSTOMERS = 8;
    static final String KEY = "stock/teapots";

    private final Keyspace nearby;
    private final Keyspace majority;

    Shop(Keyspace nearby, Keyspace majority) {
        this.nearby = nearby;
        this.majority = majority;
    }

    /** Serves all customers, and returns for each whether it was sold a teapot. */
    List<Boolean> serve(boolean withTransaction) {
        List<Boolean> sold = new ArrayList<>();
        for (int customer = 0; customer < CUSTOMERS; customer++) {
            int seen = stock(nearby.read(KEY, Consistency.stale()));
            sold.add(withTransaction ? sellIfUnchanged(seen) : sell(seen));
        }
        return sold;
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
