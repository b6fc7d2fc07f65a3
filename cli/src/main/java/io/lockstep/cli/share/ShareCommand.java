package io.lockstep.cli.share;

import io.lockstep.cli.command.ConfirmationPrompt;
import io.lockstep.cli.command.Console;
import io.lockstep.cli.command.InterruptibleWait;
import io.lockstep.cli.command.LocalSite;
import io.lockstep.cli.command.OtherSiteLogInOptions;
import io.lockstep.cli.command.ProgressIndicator;
import io.lockstep.cli.input.TokenizedLine;
import io.lockstep.cli.output.OutputBuffer;
import io.lockstep.cli.output.SharedPrefixPrinter;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.cli.usage.DurationConverter;
import io.lockstep.cli.usage.RawArgumentBytes;
import io.lockstep.client.Endpoint;
import io.lockstep.client.KvClient;
import io.lockstep.client.ShareOptions;
import io.lockstep.client.ShareOptions.ExistingKeys;
import io.lockstep.client.SharedPrefix;
import io.lockstep.client.SharedPrefix.Rule;
import io.lockstep.client.SharedPrefix.Stage;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "share",
        description = "Shares a prefix with another site, so that both write its keys, even while they are cut off.",
        footer = {
            "",
            "The command sets up both sites. If either has peers already, it connects all of them with each other. It"
                    + " changes nothing if it must refuse, and returns when all links work. If it is interrupted, repeat it.",
            "",
            "Without --with, the command changes the rule or the retention of a shared prefix, at all of its sites.",
            "",
            "A site that its peers refuse, because it was expelled or restored from an old backup, returns with --copy or --merge.",
            "",
            "Examples:",
            "  kv site share carts/ --with b",
            "  kv site share carts/ --with 10.1.0.1:2379 --name paris --their-name tokyo",
            "  kv site share carts/ --retention 720h",
            "  kv site share carts/ --with a --copy --site b      b gets the keys of a"
        })
final class ShareCommand extends MutatingShareCommand {
    @Parameters(index = "0", paramLabel = "PREFIX", description = "The prefix of the keys to share.")
    String prefix = "";

    @Option(
            names = "--with",
            paramLabel = "HOST:PORT[,...]",
            description = "The client addresses of the other site, or the name of a local site.")
    String with = "";

    @Option(
            names = "--conflicts",
            paramLabel = "RULE",
            description = "What happens to the losing version of a conflict. newest: it is dropped after the retention."
                    + " keep: it stays until somebody resolves the conflict. Default: the rule of the peers, or keep.")
    @Nullable
    Rule rule;

    @Option(
            names = "--retention",
            paramLabel = "TIME",
            converter = DurationConverter.class,
            description =
                    "How long deletions are remembered, and how long the rule newest lists a conflict. Default: the"
                            + " retention of the peers, or 168h.")
    @Nullable
    Duration retention;

    @Option(
            names = "--merge",
            description =
                    "Merge the keys of both sites. Every difference becomes a conflict, and deleted keys may come back.")
    boolean merge;

    @Option(
            names = "--copy",
            description =
                    "Replace this site's keys below the prefix with those of the other site. They are saved to a file first.")
    boolean copy;

    @Option(
            names = "--save-in",
            paramLabel = "FOLDER",
            description = "Where --copy saves the keys. Default: the current folder.")
    String saveIn = "";

    @Option(
            names = "--yes",
            description =
                    "Don't ask for confirmation before --copy replaces keys. Without a terminal, the command never asks.")
    boolean yes;

    @Option(
            names = "--name",
            paramLabel = "NAME",
            description =
                    "This site's name among its peers. Default: the name that it has, its local name, or site- and"
                            + " the start of its cluster id.")
    @Nullable
    String name;

    @Option(names = "--their-name", paramLabel = "NAME", description = "The other site's name, with the same default.")
    @Nullable
    String theirName;

    @Option(
            names = "--advertise",
            paramLabel = "URL[,...]",
            description = "Where peers reach this site. Default: the client URLs that its members advertise.")
    @Nullable
    String advertise;

    @Option(names = "--their-advertise", paramLabel = "URL[,...]", description = "Where peers reach the other site.")
    @Nullable
    String theirAdvertise;

    @Option(
            names = "--wait",
            paramLabel = "TIME",
            converter = DurationConverter.class,
            description = "How long to wait until all links work. Default: 60s.")
    Duration timeout = Duration.ofSeconds(60);

    @Mixin
    OtherSiteLogInOptions other = new OtherSiteLogInOptions();

    ShareCommand(Console console) {
        super(console);
    }

    @Override
    public void check() {
        if (merge && copy) {
            throw CommandFailed.usage("--merge and --copy contradict each other: give one of them");
        }
        boolean connects = merge
                || copy
                || Stream.of(name, theirName, advertise, theirAdvertise).anyMatch(Objects::nonNull);
        if (with.isEmpty() && (connects || (rule == null && retention == null))) {
            throw CommandFailed.usage("--with is missing: name the other site; or give only --conflicts or --retention,"
                    + " to change them for a prefix that is shared already");
        }
        PrefixSharingSetup.prefix(prefix);
        options();
    }

    private ShareOptions options() {
        try {
            ShareOptions options = ShareOptions.DEFAULT
                    .withTimeout(timeout)
                    .withExistingKeys(merge ? ExistingKeys.MERGE : copy ? ExistingKeys.COPY : ExistingKeys.REFUSE)
                    .withEndpoints(endpoints(advertise))
                    .withTheirEndpoints(endpoints(theirAdvertise));
            options = rule == null ? options : options.withRule(rule);
            options = retention == null ? options : options.withRetention(retention);
            options = name == null ? options : options.withName(RawArgumentBytes.text(name));
            return theirName == null ? options : options.withTheirName(RawArgumentBytes.text(theirName));
        } catch (IllegalArgumentException bad) {
            throw CommandFailed.usage(String.valueOf(bad.getMessage()));
        }
    }

    private static List<Endpoint> endpoints(@Nullable String urls) {
        return urls == null
                ? List.of()
                : Stream.of(RawArgumentBytes.text(urls).split(","))
                        .map(Endpoint::parse)
                        .toList();
    }

    @Override
    void change(KvClient client, OutputBuffer out) {
        if (with.isEmpty()) {
            SharedPrefix share =
                    PrefixSharingSetup.await(client.shares().change(PrefixSharingSetup.prefix(prefix), options()));
            String retained = "; the retention is "
                    + share.retention().toString().substring(2).toLowerCase(Locale.ROOT);
            String dropped = rule == Rule.NEWEST && share.conflicts() > 0
                    ? ", after which it also drops the hidden versions of "
                            + SharedPrefixPrinter.count(share.conflicts(), "open conflict")
                    : "";
            SharedPrefixPrinter.changed(
                    out, output.format, List.of(share), List.of(PrefixSharingSetup.line(share) + retained + dropped));
            return;
        }
        String question =
                "Replace this site's keys below " + RawArgumentBytes.quoted(prefix) + " with those of the other site?";
        if (copy && !yes && !ConfirmationPrompt.confirm(question, console())) {
            throw new CommandFailed("nothing was changed");
        }
        String where = String.join(",", LocalSite.endpointsOf(RawArgumentBytes.text(with), console()));
        try (KvClient there = other.open(where, connection, console());
                ProgressIndicator _ = ProgressIndicator.of(console(), "connecting the sites")) {
            ReplacedKeysBackup replaced = new ReplacedKeysBackup(
                    client, RawArgumentBytes.of(prefix), Path.of(RawArgumentBytes.text(saveIn)), console());
            ShareOptions options = options().withSaver(replaced);
            options = name == null ? localName(client).map(options::withName).orElse(options) : options;
            options = theirName == null
                    ? localName(there).map(options::withTheirName).orElse(options)
                    : options;
            List<Long> originsBefore = merge || copy ? origins(client, there) : List.of();
            SharedPrefix share;
            try {
                share = PrefixSharingSetup.share(PrefixSharingSetup.prefix(prefix), client, there, options);
            } finally {
                replaced.files().forEach(file -> console().note("saved what the copy replaces in " + file));
            }
            List<String> messages = new ArrayList<>(List.of(PrefixSharingSetup.line(share)));
            if ((merge || copy) && originsBefore.equals(origins(client, there))) {
                messages.add("The sites had joined already, so " + (copy ? "--copy" : "--merge")
                        + " has changed nothing. To join again, first run \"kv site unshare "
                        + TokenizedLine.escape(RawArgumentBytes.text(prefix))
                        + " --force" + connection.typed() + "\".");
            } else if (copy) {
                messages.add("The keys of " + share.site() + " are replaced."
                        + replaced.keysFile()
                                .map(file -> " The old ones are saved: \"kv import " + TokenizedLine.escape(file)
                                        + connection.typed() + "\" writes them again, at all sites.")
                                .orElse(""));
            } else if (merge) {
                messages.add(
                        "Keys that only one site had deleted may come back. Keys that differ become conflicts: see \"kv conflicts list"
                                + connection.typed() + "\".");
            }
            if (share.stage() != Stage.READY
                    || share.peers().stream().anyMatch(peer -> peer.behind().isEmpty())) {
                messages.add("Existing keys may still be in transit: \"kv site status" + connection.typed()
                        + "\" shows the progress.");
            }
            SharedPrefixPrinter.changed(out, output.format, List.of(share), messages);
        }
    }

    /** Returns the origin of the prefix at each site that shares it. A site that copies or merges gets a new one. */
    private List<Long> origins(KvClient here, KvClient there) {
        return Stream.of(here, there)
                .flatMap(site -> InterruptibleWait.await(SharedPrefixStatusReader.forDisplay(site)).stream())
                .filter(share -> share.prefix().equals(RawArgumentBytes.of(prefix)))
                .map(share -> share.progress().origin())
                .toList();
    }

    private Optional<String> localName(KvClient site) {
        return PrefixSharingSetup.defaultName(site, LocalSite.nameOf(site.endpoints(), console()));
    }
}
