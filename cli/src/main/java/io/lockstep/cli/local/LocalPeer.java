package io.lockstep.cli.local;

import io.lockstep.cli.command.Connection;
import io.lockstep.cli.command.Console;
import io.lockstep.cli.command.Explain;
import io.lockstep.cli.command.LocalSite;
import io.lockstep.cli.command.Progress;
import io.lockstep.cli.command.Waiting;
import io.lockstep.cli.input.Words;
import io.lockstep.cli.output.Shown;
import io.lockstep.cli.share.SharesLook;
import io.lockstep.cli.share.Sharing;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.client.ClientException;
import io.lockstep.client.KvClient;
import io.lockstep.client.ShareOptions;
import io.lockstep.client.SharedPrefix;
import io.lockstep.proto.file.DurableFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.List;
import java.util.Optional;

/** Sets up an additional local site that accepts writes and shares prefixes, instead of following the first site. */
final class LocalPeer {
    /** The marker file of such a site. {@code kv up} never makes a site with this file a standby. */
    static final String MARK = "writing-site";

    private final LocalSite site;
    private final Console console;

    LocalPeer(LocalSite site, Console console) {
        this.site = site;
        this.console = console;
    }

    boolean isMarked() {
        return Files.exists(site.directory().resolve(MARK));
    }

    void mark() throws IOException {
        DurableFiles.write(
                site.directory().resolve(MARK),
                "\"kv up --share\" made this site. It follows no other site.\n".getBytes(StandardCharsets.UTF_8));
    }

    /** Shares the prefix with the first site and its peers, and prints the commands that make a conflict. */
    void share(String prefix, ShareOptions asked) throws IOException {
        LocalSite first = site.withName(LocalSite.FIRST);
        try (KvClient here = LocalStandby.client(site, console);
                KvClient there = LocalStandby.client(first, console);
                Progress unused = Progress.of(console, "connecting the sites")) {
            ShareOptions options = Sharing.defaultName(here, Optional.of(site.name()))
                    .map(asked::withName)
                    .orElse(asked);
            options = Sharing.defaultName(there, Optional.of(first.name()))
                    .map(options::withTheirName)
                    .orElse(options);
            SharedPrefix share = Sharing.share(prefix, here, there, options);
            mark();
            console.say(Shown.line(Sharing.line(share)));
            printConflict(first, share);
        } catch (ClientException failed) {
            throw new CommandFailed("site " + site.name() + " runs, but \"kv site share\" is refused: "
                    + Explain.failure(failed, new Connection().who(console).isPresent()));
        }
    }

    private void printConflict(LocalSite first, SharedPrefix share) throws IOException {
        String key = Words.escape(share.prefix().toStringUtf8() + "ada");
        console.say("");
        console.say("To make a conflict and resolve it:");
        for (String command : List.of(
                site.typedCall("site cut", console),
                first.typedCall("put " + key + " milk", console),
                site.typedCall("put " + key + " tea", console),
                site.typedCall("site heal", console),
                first.typedCall("conflicts show " + key, console),
                first.typedCall("conflicts resolve " + key + " --take " + share.site(), console))) {
            console.say("  " + Shown.line(command));
        }
    }

    /** Prints what the site shares, after it has been started again. */
    void describe() throws IOException {
        try (KvClient here = LocalStandby.client(site, console)) {
            Waiting.on(SharesLook.forDisplay(here)).stream()
                    .filter(share -> !share.peers().isEmpty())
                    .forEach(share -> console.say(Shown.line(Sharing.line(share))));
        }
    }
}
