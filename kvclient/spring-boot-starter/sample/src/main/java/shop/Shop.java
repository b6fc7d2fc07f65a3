package shop;

import io.lockstep.client.Compare;
import io.lockstep.client.Keyspace;
import io.lockstep.client.LeaderLatch;
import io.lockstep.client.Op;
import io.lockstep.client.Txn;
import java.util.UUID;
import org.springframework.core.env.Environment;
import org.springframework.http.ResponseEntity;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RestController;

@RestController
record Shop(Keyspace keys, LeaderLatch reporter, Environment flags) {
    @PutMapping("/stock/{item}")
    void setStock(@PathVariable String item, @RequestBody int count) {
        keys.commit(Txn.of(Op.put("stock/" + item, String.valueOf(count))));
    }

    @PostMapping("/orders/{item}")
    ResponseEntity<String> buy(@PathVariable String item) {
        if (flags.getProperty("orders.paused", Boolean.class, false)) {
            return ResponseEntity.status(503).body("orders are paused");
        }
        String key = "stock/" + item;
        String order = UUID.randomUUID().toString();
        while (true) {
            String stock = keys.get(key).orElse("0");
            int left = Integer.parseInt(stock) - 1;
            if (left < 0) {
                return ResponseEntity.status(409).body("sold out");
            }
            // The sale and its job commit together, and only if nobody has changed the stock meanwhile.
            Txn sale = Txn.when(Compare.value(key).equalTo(stock))
                    .then(
                            Op.put(key, String.valueOf(left)),
                            keys.queue("orders").adding(order));
            if (keys.commit(sale).succeeded()) {
                return ResponseEntity.ok(order);
            }
        }
    }

    @Scheduled(fixedDelay = 1000)
    void report() {
        reporter.term().ifPresent(term -> {
            String report = "orders shipped: " + keys.list("shipped/").count();
            // The condition rejects the write if another instance has taken over since the term began.
            keys.commit(Txn.when(term.leads()).then(Op.put("report", report)));
        });
    }
}
