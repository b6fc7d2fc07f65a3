package shop;

import io.lockstep.client.Keyspace;
import io.lockstep.client.LeaderLatch;
import io.lockstep.client.Op;
import io.lockstep.client.QueueWorker;
import io.lockstep.client.Txn;
import io.lockstep.client.WorkerOptions;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.scheduling.annotation.EnableScheduling;

@SpringBootApplication
@EnableScheduling
public class ShopApplication {
    public static void main(String[] args) {
        SpringApplication.run(ShopApplication.class, args);
    }

    @Bean
    QueueWorker shipper(Keyspace keys) {
        // The handler may run twice for an order, but only one run commits the shipment.
        return keys.queue("orders")
                .worker(WorkerOptions.DEFAULT, order -> order.done(Txn.of(Op.put("shipped/" + order.value(), "yes"))));
    }

    @Bean
    LeaderLatch reporter(Keyspace keys) {
        return keys.latch("reporter");
    }
}
