package io.lockstep.examples;

import io.lockstep.client.ClientException;
import io.lockstep.client.Conflict;
import io.lockstep.client.Keyspace;
import io.lockstep.client.KvClient;
import io.lockstep.client.Registration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * A customer changes her {@link MergeableCart} at two sites while their link is cut. Once it is back, both sites see the same
 * conflict, and both run the same merge function. They end with one cart, which has every addition and every removal.
 */
public final class Carts {
    private static final String ADA = "ada";
    private static final List<String> WANTED = List.of("bread", "eggs", "tea");

    /** The items in the cart at each site, at the end. */
    public record Result(List<String> atA, List<String> atB) {
        /** Whether both sites have exactly the items that the customer wants. */
        public boolean holds() {
            return atA.equals(WANTED) && atB.equals(WANTED);
        }
    }

    private Carts() {}

    /**
     * Shares a fresh prefix between the sites, runs the scenario, and removes the prefix. Blocks.
     *
     * @param progress receives a line for each step
     * @throws ClientException if a call fails
     */
    @SuppressWarnings("try") // The merges run until their handles are closed.
    public static Result run(KvClient siteA, KvClient siteB, Consumer<String> progress) {
        try (TemporarySharedPrefix shared = new TemporarySharedPrefix(siteA, siteB, "carts")) {
            Keyspace a = shared.a();
            Keyspace b = shared.b();
            progress.accept("at a, Ada adds eggs and milk: "
                    + change(a, cart -> cart.with("eggs").with("milk")));
            shared.awaitExchange();

            shared.cut();
            progress.accept("the link is cut");
            progress.accept("at a, she swaps the milk for tea: "
                    + change(a, cart -> cart.without("milk").with("tea")));
            progress.accept("at b, she adds bread: " + change(b, cart -> cart.with("bread")));

            shared.heal();
            shared.awaitExchange();
            progress.accept("the link is back, and the cart has a conflict:");
            for (Conflict.Version version : a.conflict(ADA).orElseThrow().versions()) {
                progress.accept("  from " + version.site() + ": "
                        + version.value(MergeableCart.CODEC).items());
            }

            try (Registration atA = a.mergeConflicts("", MergeableCart.CODEC, Carts::merge);
                    Registration atB = b.mergeConflicts("", MergeableCart.CODEC, Carts::merge)) {
                shared.awaitMerges();
            }
            Result result = new Result(items(a), items(b));
            progress.accept("both sites have merged it: " + result.atA() + " at a, " + result.atB() + " at b");
            return result;
        }
    }

    private static Optional<MergeableCart> merge(Conflict conflict) {
        return conflict.values(MergeableCart.CODEC).stream().reduce(MergeableCart::merge);
    }

    private static List<String> change(Keyspace site, UnaryOperator<MergeableCart> change) {
        return site.update(
                        ADA, MergeableCart.CODEC, cart -> Optional.of(change.apply(cart.orElse(MergeableCart.EMPTY))))
                .orElseThrow()
                .items();
    }

    private static List<String> items(Keyspace site) {
        return site.get(ADA, MergeableCart.CODEC).orElse(MergeableCart.EMPTY).items();
    }
}
