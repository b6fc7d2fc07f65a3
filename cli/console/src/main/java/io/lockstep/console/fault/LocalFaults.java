package io.lockstep.console.fault;

import io.lockstep.cli.Kv;
import io.lockstep.cli.command.Console;
import io.lockstep.cli.command.LocalSite;
import io.lockstep.cli.usage.Bytes;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.client.Endpoint;
import io.lockstep.console.fault.Faults.Action;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Kills and restarts the nodes of {@code kv up}, with {@code kv kill} and {@code kv start}. Other members get no buttons. */
public final class LocalFaults implements Faults {
    private final Path root;
    private final Console console;

    private record Node(String site, int number) {}

    /** @param root the folder of the local cluster, which need not exist */
    public LocalFaults(Path root, Console console) {
        this.root = root;
        this.console = console;
    }

    /** Returns the name of the local site that has one of these endpoints. */
    public Optional<String> siteOf(List<Endpoint> endpoints) {
        return endpoints.stream()
                .flatMap(endpoint -> node(endpoint.toString()).stream())
                .map(Node::site)
                .findFirst();
    }

    @Override
    public Buttons ofMember(String address) {
        return node(address).isPresent() ? new Buttons(List.of(Action.KILL, Action.HEAL), null) : Buttons.NONE;
    }

    @Override
    public Buttons ofSite(List<String> addresses) {
        return Buttons.NONE;
    }

    @Override
    public synchronized void applyToMember(Action action, String address) {
        Node node = node(address).orElseThrow(() -> new CommandFailed(address + " is not a node of \"kv up\""));
        String[] words = {
            action == Action.KILL ? "kill" : "start",
            "" + node.number(),
            "--site",
            node.site(),
            "--dir",
            Bytes.ofText(root.toString())
        };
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

    @Override
    public void applyToSite(Action action, List<String> addresses) {
        addresses.forEach(address -> applyToMember(action, address));
    }

    private Optional<Node> node(String address) {
        try {
            for (LocalSite site : LocalSite.all(root)) {
                int index = site.cluster().endpoints().indexOf(address.replace("localhost:", "127.0.0.1:"));
                if (index >= 0) {
                    return Optional.of(new Node(site.name(), index + 1));
                }
            }
        } catch (IOException | CommandFailed unreadable) {
            // The nodes of a site whose file can't be read get no buttons.
        }
        return Optional.empty();
    }
}
