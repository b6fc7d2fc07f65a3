package io.lockstep.cli.share;

import io.lockstep.cli.command.Console;
import io.lockstep.cli.command.InterruptibleWait;
import io.lockstep.cli.command.ProgressIndicator;
import io.lockstep.cli.output.OutputBuffer;
import io.lockstep.cli.output.SharedPrefixPrinter;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.cli.usage.DurationConverter;
import io.lockstep.cli.usage.RawArgumentBytes;
import io.lockstep.client.KvClient;
import io.lockstep.client.SharedPrefix;
import io.lockstep.client.SharedPrefix.Peer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** A command that changes this site's links to some of its peers, for all shared prefixes. */
abstract class PeerLinkCommand extends MutatingShareCommand {
    PeerLinkCommand(Console console) {
        super(console);
    }

    /** Returns the peers as they were typed; empty for all peers. */
    abstract List<String> typedPeers();

    abstract CompletableFuture<List<SharedPrefix>> changeLink(KvClient client, String prefix, String peer);

    /** Finishes the change, and returns the line that reports it. */
    abstract String finish(KvClient client, String peers);

    final boolean isChosen(Peer peer) {
        return typedPeers().isEmpty() || typedPeers().contains(peer.name());
    }

    @Override
    final void change(KvClient client, OutputBuffer out) {
        List<SharedPrefix> shares = SharedPrefixStatusReader.all(client);
        Set<String> known = new TreeSet<>();
        shares.forEach(share -> share.peers().forEach(peer -> known.add(peer.name())));
        if (known.isEmpty()) {
            throw new CommandFailed("this site shares no prefix with another site: \"kv site share\" starts that");
        }
        for (String peer : typedPeers()) {
            if (!known.contains(peer)) {
                throw new CommandFailed("this site has no peer " + RawArgumentBytes.quoted(peer) + "; its peers are: "
                        + String.join(", ", known));
            }
        }
        for (SharedPrefix share : shares) {
            share.peers().stream()
                    .filter(this::isChosen)
                    .forEach(peer -> InterruptibleWait.await(
                            changeLink(client, share.prefix().toStringUtf8(), peer.name())));
        }
        String line = finish(client, String.join(", ", typedPeers().isEmpty() ? known : new TreeSet<>(typedPeers())));
        SharedPrefixPrinter.changed(out, output.format, SharedPrefixStatusReader.all(client), List.of(line));
    }

    @Command(
            name = "cut",
            description =
                    "Cuts this site's links to its peers, for all shared prefixes. All sites keep accepting writes.",
            footer = {
                "",
                "No changes pass in either direction until \"kv site heal\" is run at the same site, even after a restart."
                        + " Changes can still arrive through a third site. Standbys are not affected.",
                "",
                "Examples:",
                "  kv site cut",
                "  kv site cut c --site b                 only the link between b and c"
            })
    static final class Cut extends PeerLinkCommand {
        @Parameters(paramLabel = "PEER", description = "The names of the peers. Default: all.")
        List<String> peers = new ArrayList<>();

        Cut(Console console) {
            super(console);
        }

        @Override
        List<String> typedPeers() {
            return peers;
        }

        @Override
        CompletableFuture<List<SharedPrefix>> changeLink(KvClient client, String prefix, String peer) {
            return client.shares().cut(prefix, peer);
        }

        @Override
        String finish(KvClient client, String names) {
            return "this site is cut off from " + names + " until \"kv site heal" + connection.typed() + '"';
        }
    }

    @Command(
            name = "heal",
            description =
                    "Restores the links that \"kv site cut\" has cut at this site, or turns them on after a restore.",
            footer = {
                "",
                "The command returns when the sites have exchanged the writes that they made meanwhile. The exit code is 1 if"
                        + " that has not happened in time.",
                "",
                "Examples:",
                "  kv site heal",
                "  kv site heal c --site b"
            })
    static final class Heal extends PeerLinkCommand {
        @Parameters(paramLabel = "PEER", description = "The names of the peers. Default: all.")
        List<String> peers = new ArrayList<>();

        @Option(
                names = "--wait",
                paramLabel = "TIME",
                converter = DurationConverter.class,
                description = "How long to wait until the sites have exchanged their writes. Default: 30s.")
        Duration timeout = Duration.ofSeconds(30);

        Heal(Console console) {
            super(console);
        }

        @Override
        List<String> typedPeers() {
            return peers;
        }

        @Override
        CompletableFuture<List<SharedPrefix>> changeLink(KvClient client, String prefix, String peer) {
            return client.shares().heal(prefix, peer);
        }

        @Override
        String finish(KvClient client, String names) {
            long healedNanos = System.nanoTime();
            List<SharedPrefix> healed = SharedPrefixStatusReader.all(client);
            try (ProgressIndicator _ = ProgressIndicator.of(console(), "exchanging the writes")) {
                if (!SharedPrefixStatusReader.await(
                        timeout, () -> lagging(client, healed, healedNanos).isEmpty())) {
                    lagging(client, healed, healedNanos).ifPresent(peer -> {
                        throw new CommandFailed("the link to " + peer.name() + " is healed at this site, but "
                                + (peer.works()
                                        ? "the sites have not exchanged all writes yet: see \"kv site status"
                                                + connection.typed() + '"'
                                        : "does not work: " + SharedPrefixPrinter.problem(peer)));
                    });
                }
            }
            return "this site is connected with " + names + ", and has exchanged all earlier writes";
        }

        /**
         * Returns a peer with which writes from before the heal may not have been exchanged yet, in either direction.
         */
        private Optional<Peer> lagging(KvClient client, List<SharedPrefix> healed, long healedNanos) {
            Duration since = Duration.ofNanos(System.nanoTime() - healedNanos);
            return healed.stream()
                    .flatMap(before -> SharedPrefixStatusReader.find(client, before.prefix()).stream()
                            .flatMap(now -> now.peers().stream())
                            .filter(this::isChosen)
                            .filter(peer -> !peer.works()
                                    || peer.confirmed() < before.progress().sequence()
                                    || peer.behind()
                                            .filter(behind -> behind.compareTo(since) <= 0)
                                            .isEmpty()))
                    .findFirst();
        }
    }

    @Command(
            name = "accept-clock",
            description = "Accepts the writes of a peer whose clock is far ahead, so that the link to it works again.",
            footer = {
                "",
                "Correct the peer's clock first. The times of this site's next writes jump ahead to the peer's, and stay"
                        + " there until the real time has caught up. Run the command at each site that has stopped its link.",
                "",
                "Examples:",
                "  kv site accept-clock b"
            })
    static final class AcceptClock extends PeerLinkCommand {
        @Parameters(index = "0", paramLabel = "PEER", description = "The name of the peer.")
        String peer = "";

        AcceptClock(Console console) {
            super(console);
        }

        @Override
        List<String> typedPeers() {
            return List.of(peer);
        }

        @Override
        CompletableFuture<List<SharedPrefix>> changeLink(KvClient client, String prefix, String name) {
            return client.shares().acceptClock(prefix, name);
        }

        @Override
        String finish(KvClient client, String names) {
            return "this site accepts the clock of " + names;
        }
    }
}
