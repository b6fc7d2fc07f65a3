package io.lockstep.examples;

import io.lockstep.client.KvClient;
import java.io.PrintWriter;
import picocli.CommandLine.Command;
import picocli.CommandLine.IModelTransformer;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;

@Command(
        name = "carts",
        description = "Change a shopping cart at two sites while their link is cut, and let the application merge it.",
        modelTransformer = CartsCommand.WithoutSeconds.class,
        footer = {"", "Examples:", "  kv up", "  kv up --site b --share carts/", "  kv example carts"})
final class CartsCommand extends AbstractExampleCommand {
    @Mixin
    SecondSiteOption second = new SecondSiteOption();

    /** Removes an option of the other examples, because this one has a fixed number of steps. */
    static final class WithoutSeconds implements IModelTransformer {
        @Override
        public CommandSpec transform(CommandSpec spec) {
            return spec.remove(spec.findOption("--seconds"));
        }
    }

    @Override
    boolean run(KvClient client, PrintWriter out) {
        try (KvClient other = cluster.connect(cluster.members(second.endpoints))) {
            boolean holds =
                    Carts.run(client, other, AbstractExampleCommand.lines(out)).holds();
            out.println(AbstractExampleCommand.verdict(
                    holds,
                    holds
                            ? "no added item is lost, and the removed milk has not come back"
                            : "the cart should have bread, eggs and tea at both sites"));
            return holds;
        }
    }
}
