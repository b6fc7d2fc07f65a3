package io.lockstep.cli.local;

import io.lockstep.cli.command.ConnectionOptions;
import io.lockstep.cli.command.Console;
import io.lockstep.cli.command.ErrorExplainer;
import io.lockstep.cli.command.InterruptibleWait;
import io.lockstep.cli.command.LocalSite;
import io.lockstep.cli.command.ProgressIndicator;
import io.lockstep.cli.input.TokenizedLine;
import io.lockstep.cli.output.ControlCharEscaper;
import io.lockstep.cli.share.PrefixSharingSetup;
import io.lockstep.cli.share.SharedPrefixStatusReader;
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
final class SharingSiteSetup {
    /** The marker file of such a site. {@code kv up} never makes a site with this file a standby. */
    static final String MARKER_FILE = "writing-site";

    private final LocalSite site;
    private final Console console;

    SharingSiteSetup(LocalSite site, Console console) {
        this.site = site;
        this.console = console;
    }

    boolean hasMarkerFile() {
        return Files.exists(site.directory().resolve(MARKER_FILE));
    }

    void writeMarkerFile() throws IOException {
        DurableFiles.write(
                site.directory().resolve(MARKER_FILE),
                "\"kv up --share\" made this site. It follows no other site.\n".getBytes(StandardCharsets.UTF_8));
    }

    /** Shares the prefix with the first site and its peers, and prints the commands that make a conflict. */
    void share(String prefix, ShareOptions asked) throws IOException {
        StandbySiteSetup.requireSource(site, "share with", console);
        LocalSite first = site.withName(LocalSite.FIRST);
        try (KvClient here = StandbySiteSetup.client(site, console);
                KvClient there = StandbySiteSetup.client(first, console);
                ProgressIndicator _ = ProgressIndicator.of(console, "connecting the sites")) {
            ShareOptions options = PrefixSharingSetup.defaultName(here, Optional.of(site.name()))
                    .map(asked::withName)
                    .orElse(asked);
            options = PrefixSharingSetup.defaultName(there, Optional.of(first.name()))
                    .map(options::withTheirName)
                    .orElse(options);
            SharedPrefix share = PrefixSharingSetup.share(prefix, here, there, options);
            writeMarkerFile();
            console.printLine(ControlCharEscaper.line(PrefixSharingSetup.line(share)));
            printConflict(first, share);
        } catch (ClientException failed) {
            throw new CommandFailed("site " + site.name() + " runs, but \"kv site share\" is refused: "
                    + ErrorExplainer.failure(
                            failed, new ConnectionOptions().logInUser(console).isPresent()));
        }
    }

    private void printConflict(LocalSite first, SharedPrefix share) throws IOException {
        String key = TokenizedLine.escape(share.prefix().toStringUtf8() + "ada");
        console.printLine("");
        console.printLine("To make a conflict and resolve it:");
        for (String command : List.of(
                site.typedCall("site cut", console),
                first.typedCall("put " + key + " milk", console),
                site.typedCall("put " + key + " tea", console),
                site.typedCall("site heal", console),
                first.typedCall("conflicts show " + key, console),
                first.typedCall("conflicts resolve " + key + " --take " + share.site(), console))) {
            console.printLine("  " + ControlCharEscaper.line(command));
        }
    }

    /** Prints what the site shares, after it has been started again. */
    void describe() throws IOException {
        try (KvClient here = StandbySiteSetup.client(site, console)) {
            InterruptibleWait.await(SharedPrefixStatusReader.forDisplay(here)).stream()
                    .filter(share -> !share.peers().isEmpty())
                    .forEach(share -> console.printLine(ControlCharEscaper.line(PrefixSharingSetup.line(share))));
        }
    }
}
