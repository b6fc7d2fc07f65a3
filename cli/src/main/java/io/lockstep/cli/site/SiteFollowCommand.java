package io.lockstep.cli.site;

import io.lockstep.cli.command.ConfirmationPrompt;
import io.lockstep.cli.command.Console;
import io.lockstep.cli.command.InterruptibleWait;
import io.lockstep.cli.command.LocalSite;
import io.lockstep.cli.command.OtherSiteOptions;
import io.lockstep.cli.output.OutputBuffer;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.cli.usage.RawArgumentBytes;
import io.lockstep.client.DefiniteFailure;
import io.lockstep.client.Endpoint;
import io.lockstep.client.KvClient;
import io.lockstep.client.SiteStatus;
import io.lockstep.client.Sites.FollowOption;
import io.lockstep.proto.host.TlsPolicy;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "follow",
        description = "Makes this site a standby: a read-only copy that follows another site.",
        footer = {
            "",
            "The other site may also be an etcd 3.4 or newer. The members of this site connect to it with the"
                    + " --site-... settings of \"kv node\".",
            "",
            "With --force, this site stops accepting writes, and the changes that only it has are saved in a file"
                    + " before they are deleted. \"kv site replay\" writes such a file back.",
            "",
            "Examples:",
            "  kv site follow 10.0.0.1:2379,10.0.0.2:2379 --endpoints 10.1.0.1:2379 --with-users",
            "  kv site follow b --site a --force      makes local site a follow local site b"
        })
final class SiteFollowCommand extends SiteRoleCommand {
    /** Unlike a client, a site cannot connect to a unix socket. */
    private static final String FORMS = " (use host:port, http://host:port or https://host:port)";

    @Parameters(
            index = "0",
            paramLabel = "HOST:PORT[,...]",
            description =
                    "The client addresses of the site to follow, as this site's members reach them, or the name of a"
                            + " local site.")
    String source = "";

    @Option(names = "--force", description = "Follow even if this site has changes that the other site lacks.")
    boolean force;

    @Option(
            names = "--save",
            paramLabel = "FILE",
            description =
                    "The file in which --force saves this site's own changes. Default: lost-TIME.jsonl in the current"
                            + " folder.")
    @Nullable
    String save;

    @Option(names = "--discard", description = "With --force, delete this site's own changes without saving them.")
    boolean discard;

    @Option(
            names = "--yes",
            description =
                    "Don't ask for confirmation before changes are deleted. Without a terminal, the command never asks.")
    boolean yes;

    @Option(
            names = "--with-users",
            description = "Also replicate users and roles from the other site. They replace this site's own."
                    + " This site's --site-user needs the role root there.")
    boolean withUsers;

    @Option(names = "--own-users", description = "Stop replicating users and roles from the other site.")
    boolean ownUsers;

    @Mixin
    OtherSiteOptions other = new OtherSiteOptions();

    private boolean hasStoppedWrites;

    SiteFollowCommand(Console console) {
        super(console);
    }

    @Override
    public void check() {
        if ((save != null || discard) && !force) {
            throw CommandFailed.usage(
                    (discard ? "--discard" : "--save") + " needs --force; without it nothing is deleted");
        }
        if (save != null && discard) {
            throw CommandFailed.usage("--save and --discard contradict each other: give one of them");
        }
        if ("-".equals(save)) {
            throw CommandFailed.usage("--save needs a file; \"kv site lost\" writes the list to standard output");
        }
        if (withUsers && ownUsers) {
            throw CommandFailed.usage("--with-users and --own-users contradict each other: give one of them");
        }
        endpoints();
    }

    private List<Endpoint> endpoints() {
        List<Endpoint> parsed = new ArrayList<>();
        try {
            for (String text : LocalSite.endpointsOf(RawArgumentBytes.text(source), console())) {
                if (TlsPolicy.isUnixSocket(text.strip())) {
                    throw CommandFailed.usage("endpoint \"" + text + "\": a site can't follow a unix socket" + FORMS);
                }
                parsed.add(Endpoint.parse(text));
            }
            return parsed;
        } catch (IllegalArgumentException bad) {
            throw CommandFailed.usage(String.valueOf(bad.getMessage()).replaceFirst(" \\(use host:port.*", FORMS));
        }
    }

    @Override
    void change(KvClient client, OutputBuffer out) {
        Set<FollowOption> options = EnumSet.noneOf(FollowOption.class);
        if (withUsers || ownUsers) {
            options.add(withUsers ? FollowOption.WITH_USERS : FollowOption.OWN_USERS);
        }
        SiteStatus status;
        try {
            if (force) {
                keepOwnChanges(client, options);
                options.add(FollowOption.FORCE);
            }
            status = InterruptibleWait.await(client.sites().follow(endpoints(), options));
        } catch (DefiniteFailure failed) {
            if (!hasStoppedWrites) {
                throw failed;
            }
            throw new CommandFailed(
                    failed.getMessage() + "; this site keeps its data, but accepts no writes: repeat the"
                            + " command, or see " + advice(client, "status"));
        }
        SiteStatusReader statusReader = new SiteStatusReader(console());
        out.line(statusReader.name(client.endpoints()) + " follows " + statusReader.name(endpoints()) + " from now on: "
                + advice(client, "status") + " shows its progress");
        if (withUsers) {
            out.line("Its users and roles replace those of this site.");
        }
        status.warnings().stream()
                .filter(warning -> !withUsers && warning.startsWith("auth is enabled"))
                .forEach(warning -> console().note("warning: " + warning));
    }

    private void keepOwnChanges(KvClient client, Set<FollowOption> options) {
        String where = other.endpoints == null ? urls(endpoints()) : other.endpoints;
        try (UnreplicatedChanges unreplicated =
                new UnreplicatedChanges(client, () -> other.open(where, connection, console()), console())) {
            if (!unreplicated.mayExist()) {
                return;
            }
            Optional<LeadingSiteRevisionBump> overtaking = unreplicated.revisionBump();
            overtaking.map(LeadingSiteRevisionBump::warning).ifPresent(console()::note);
            String question =
                    unreplicated.describe() + ". Delete them here" + (discard ? "?" : ", after saving them in a file?");
            if (!yes && !ConfirmationPrompt.confirm(question, console())) {
                throw new CommandFailed("nothing was changed");
            }
            overtaking.ifPresent(LeadingSiteRevisionBump::run);
            if (!discard) {
                stopWrites(client, options);
                unreplicated
                        .save(save)
                        .ifPresent(saved -> print(console().buffer().line(saved)));
            }
        }
    }

    private void stopWrites(KvClient client, Set<FollowOption> options) {
        Set<FollowOption> keep = EnumSet.of(FollowOption.KEEP_CHANGES);
        keep.addAll(options);
        hasStoppedWrites = InterruptibleWait.await(client.sites().follow(endpoints(), keep))
                        .role()
                == SiteStatus.Role.SUPERSEDED;
    }
}
