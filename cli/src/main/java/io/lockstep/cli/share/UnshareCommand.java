package io.lockstep.cli.share;

import io.lockstep.cli.command.Console;
import io.lockstep.cli.command.InterruptibleWait;
import io.lockstep.cli.command.LocalSite;
import io.lockstep.cli.command.OtherSiteLogInOptions;
import io.lockstep.cli.input.TokenizedLine;
import io.lockstep.cli.output.OutputBuffer;
import io.lockstep.cli.output.SharedPrefixPrinter;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.cli.usage.RawArgumentBytes;
import io.lockstep.client.ClientException;
import io.lockstep.client.KvClient;
import io.lockstep.client.SharedPrefix;
import io.lockstep.client.SharedPrefix.Peer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "unshare",
        description = "Stops sharing a prefix at this site, or removes one peer. The visible keys stay.",
        footer = {
            "",
            "The remaining peers are notified, so that they don't wait for the site that has gone. If one of them can't be"
                    + " notified, the exit code is 1, and the error has the command to run for it later.",
            "",
            "Examples:",
            "  kv site unshare carts/ --site b        b keeps its keys, as ordinary keys",
            "  kv site unshare carts/ --peer c        c is gone for good"
        })
final class UnshareCommand extends MutatingShareCommand {
    @Parameters(index = "0", paramLabel = "PREFIX", description = "The shared prefix.")
    String prefix = "";

    @Option(
            names = "--peer",
            paramLabel = "NAME",
            description = "Expel this peer, and continue to share with the others. If it returns, it is refused.")
    @Nullable
    String peer;

    @Option(
            names = "--force",
            description =
                    "Stop even if conflicts are open, or a peer lacks some of this site's writes. Hidden versions are lost here.")
    boolean force;

    @Mixin
    OtherSiteLogInOptions other = new OtherSiteLogInOptions();

    UnshareCommand(Console console) {
        super(console);
    }

    @Override
    void change(KvClient client, OutputBuffer out) {
        String shared = PrefixSharingSetup.prefix(prefix);
        SharedPrefix share = SharedPrefixStatusReader.require(client, RawArgumentBytes.of(prefix));
        String gone = peer == null ? share.site() : RawArgumentBytes.text(peer);
        if (peer != null && share.peer(gone).isEmpty()) {
            throw new CommandFailed(share.site() + " has no peer " + RawArgumentBytes.quoted(peer) + " for " + shared
                    + ": \"kv site status\" shows its peers");
        }
        List<SharedPrefix> left = InterruptibleWait.await(
                peer == null
                        ? client.shares().unshare(shared, force)
                        : client.shares().expel(shared, gone));
        List<String> messages = new ArrayList<>();
        messages.add(
                peer == null
                        ? gone + " has stopped sharing " + shared + "; its keys stay, as ordinary keys"
                        : share.site() + " has stopped sharing " + shared + " with " + gone);
        List<String> failures = new ArrayList<>();
        for (Peer remaining : share.peers()) {
            try {
                if (!remaining.name().equals(gone)) {
                    messages.add(expelAt(remaining, gone, share));
                }
            } catch (ClientException | CommandFailed failed) {
                failures.add(remaining.name() + " still waits for " + gone + " (" + failed.getMessage()
                        + "). To end that, run " + advice(remaining, " --peer " + TokenizedLine.escape(gone)));
            }
        }
        SharedPrefixPrinter.changed(out, output.format, left, messages);
        if (!failures.isEmpty()) {
            throw new CommandFailed(String.join("; ", failures));
        }
    }

    private String expelAt(Peer remaining, String gone, SharedPrefix here) {
        try (KvClient there = other.open(remaining.site(), connection, console())) {
            List<Peer> peers = SharedPrefixStatusReader.find(there, RawArgumentBytes.of(prefix))
                    .map(SharedPrefix::peers)
                    .orElse(List.of());
            if (peers.stream().noneMatch(each -> each.name().equals(gone))) {
                return remaining.name() + " had already forgotten " + gone;
            }
            if (peers.stream().anyMatch(each -> isAnotherCluster(each, here))) {
                throw new CommandFailed("it was not notified, since it knows another cluster as " + here.site()
                        + "; do nothing if this one is a spare copy");
            }
            InterruptibleWait.await(there.shares().expel(PrefixSharingSetup.prefix(prefix), gone));
            return remaining.name() + " has forgotten " + gone
                    + (peers.size() == 1
                            ? ", its last peer: " + advice(remaining, "") + " ends the sharing there too"
                            : "");
        }
    }

    /** A restored copy has the name of its original, and must not act on the original's behalf. */
    private static boolean isAnotherCluster(Peer known, SharedPrefix here) {
        long origin = known.merged().origin();
        return known.name().equals(here.site())
                && origin != 0
                && origin != here.progress().origin();
    }

    private String advice(Peer at, String options) {
        String where = LocalSite.nameOf(at.site().endpoints(), console())
                .map(name -> " --site " + name)
                .orElse(" --endpoints " + OtherSiteLogInOptions.urls(at.site().endpoints()));
        return "\"kv site unshare " + TokenizedLine.escape(PrefixSharingSetup.prefix(prefix)) + options + where + '"';
    }
}
