package io.lockstep.console.fault;

import io.lockstep.cli.Kv;
import io.lockstep.cli.command.Console;
import io.lockstep.cli.command.LocalSite;
import io.lockstep.cli.local.LocalCluster;
import io.lockstep.cli.local.LocalNode;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.cli.usage.RawArgumentBytes;
import io.lockstep.client.Endpoint;
import io.lockstep.console.fault.FaultInjector.Action;
import io.lockstep.proto.failure.ExceptionMessages;
import io.lockstep.proto.fault.LinkFaults;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Causes the faults of the nodes of {@code kv up}, with the commands that a user would type. The buttons also show
 * faults that were caused in a terminal. Other members get no buttons.
 */
public final class LocalFaultInjector implements FaultInjector {
    private static final List<Action> WITHOUT_LINKS = List.of(Action.PAUSE, Action.KILL, Action.HEAL);

    private final LocalSite first;
    private final Console console;

    private record Node(LocalSite site, LocalNode process, LinkFaults links) {
        @Nullable
        Action fault() {
            if (!process.isUp()) {
                return process.pid().isEmpty() ? Action.KILL : Action.PAUSE;
            }
            return Action.ofLinks(links, process.index());
        }
    }

    /** @param first the first local site, which need not exist */
    public LocalFaultInjector(LocalSite first, Console console) {
        this.first = first;
        this.console = console;
    }

    /** Returns the local site that has one of these endpoints. */
    public Optional<LocalSite> siteOf(List<Endpoint> endpoints) {
        return endpoints.stream()
                .flatMap(endpoint -> node(endpoint.toString()).stream())
                .map(Node::site)
                .findFirst();
    }

    @Override
    public Buttons ofMember(String address) {
        return node(address)
                .map(node ->
                        new Buttons(node.links().size() == 1 ? WITHOUT_LINKS : List.of(Action.values()), node.fault()))
                .orElse(Buttons.NONE);
    }

    @Override
    public Buttons ofSite(List<String> addresses) {
        return nodes(addresses).isEmpty() ? Buttons.NONE : new Buttons(WITHOUT_LINKS, null);
    }

    @Override
    public synchronized void applyToMember(Action action, String address) {
        Node node = node(address).orElseThrow(() -> new CommandFailed(address + " is not a node of \"kv up\""));
        apply(action, node);
    }

    @Override
    public synchronized void applyToSite(Action action, List<String> addresses) {
        List<Node> nodes = nodes(addresses);
        if (action == Action.HEAL && !nodes.isEmpty()) {
            run(nodes.get(0), "heal");
            run(nodes.get(0), "start all");
        } else {
            nodes.stream().filter(node -> node.fault() != Action.KILL).forEach(node -> apply(action, node));
        }
    }

    private void apply(Action action, Node node) {
        int number = node.process().number();
        switch (action) {
            case KILL -> run(node, "kill " + number);
            case PAUSE -> pause(node.process());
            case SLOW -> run(node, "cut " + number + " --delay " + DELAY.toMillis() + "ms");
            case CUT -> run(node, "cut " + number);
            case HEAL -> {
                run(node, "heal");
                run(node, "start " + number);
            }
        }
    }

    private static void pause(LocalNode node) {
        if (node.pid().isEmpty()) {
            throw new CommandFailed(node.name() + " does not run: Heal starts it");
        }
        try {
            node.setPaused(true);
        } catch (IOException refused) {
            throw new CommandFailed(ExceptionMessages.of(refused));
        }
    }

    /** Runs a command of {@code kv} for the node's site. */
    private void run(Node node, String command) {
        String[] words = Stream.concat(
                        Stream.of(command.split(" ")),
                        Stream.of(
                                "--site",
                                node.site().name(),
                                "--dir",
                                RawArgumentBytes.ofText(first.root().toString())))
                .toArray(String[]::new);
        ByteArrayOutputStream errors = new ByteArrayOutputStream();
        Console quiet = new Console(
                InputStream.nullInputStream(),
                console.err(),
                new PrintStream(errors, true, StandardCharsets.UTF_8),
                console.environment(),
                console.folder(),
                false);
        if (Kv.run(words, quiet) != CommandFailed.DONE) {
            throw new CommandFailed(
                    errors.toString(StandardCharsets.UTF_8).strip().replaceFirst("^kv: ", ""));
        }
    }

    private List<Node> nodes(List<String> addresses) {
        return addresses.stream().flatMap(address -> node(address).stream()).toList();
    }

    private Optional<Node> node(String address) {
        try {
            for (LocalSite site : LocalSite.all(first.root())) {
                int index = site.cluster().endpoints().indexOf(address.replace("localhost:", "127.0.0.1:"));
                if (index >= 0) {
                    try (LocalCluster local = LocalCluster.openReadOnly(site, console)) {
                        return Optional.of(new Node(
                                first.withName(site.name()),
                                local.nodes().get(index),
                                local.faults().read()));
                    }
                }
            }
        } catch (IOException | CommandFailed unreadable) {
            // The nodes of a site whose file can't be read get no buttons.
        }
        return Optional.empty();
    }
}
