package io.lockstep.lab;

import io.lockstep.client.KvClient;
import io.lockstep.examples.Shop;
import java.time.Duration;

/** Runs the example shop on the lab's cluster after the faults: once with transactions, once with blind writes. */
final class ShopOversellExperiment {
    private static final int ITEMS = 3;
    private static final int BUYERS = 12;
    /** The shop normally sells out within seconds. This limit only matters on an overloaded machine. */
    private static final Duration AT_MOST = Duration.ofSeconds(60);

    private ShopOversellExperiment() {}

    static LabResults.ShopFigures run(LabCluster labCluster, ProgressDisplay progress, int stockOfEach) {
        try (KvClient client = KvClient.builder()
                .endpoints(labCluster.endpoints().toArray(String[]::new))
                .build()) {
            progress.phase("the shop, with transactions");
            Shop.Result right = Shop.run(client, options(Shop.Way.COMPARE, stockOfEach));
            progress.phase("the shop, with a stale read and then a write");
            Shop.Result wrong = Shop.run(client, options(Shop.Way.BLIND, stockOfEach));
            return new LabResults.ShopFigures((long) ITEMS * stockOfEach, BUYERS, sales(right), sales(wrong));
        }
    }

    private static Shop.Options options(Shop.Way way, int stockOfEach) {
        return new Shop.Options(
                way, ITEMS, stockOfEach, BUYERS, AT_MOST, Duration.ofMillis(ConsistencyOrAckLevel.BOUND_MILLIS));
    }

    private static LabResults.Sales sales(Shop.Result result) {
        return new LabResults.Sales(
                result.orders(),
                result.items().stream().mapToLong(Shop.Item::left).sum(),
                result.oversold(),
                result.conflicts(),
                result.took().toMillis() / 1e3);
    }
}
