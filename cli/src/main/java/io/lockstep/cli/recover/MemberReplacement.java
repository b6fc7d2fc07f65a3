package io.lockstep.cli.recover;

import io.lockstep.api.Member;
import io.lockstep.api.MemberListResponse;
import io.lockstep.cli.command.ErrorExplainer;
import io.lockstep.cli.command.InterruptibleWait;
import io.lockstep.cli.command.LocalSite;
import io.lockstep.cli.output.ControlCharEscaper;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.client.ClientException;
import io.lockstep.client.KvClient;
import io.lockstep.node.base.layout.DataDirState;
import io.lockstep.node.config.ConfigException;
import io.lockstep.node.datadir.identity.RejoinMarkerFile;
import io.lockstep.node.datadir.recover.ClusterRecovery;
import io.lockstep.node.datadir.recover.LocalMemberDirectory;
import io.lockstep.node.datadir.recover.ReplacedMemberDirectory;
import io.lockstep.node.raft.bootstrap.DataDirIdentity;
import io.lockstep.proto.failure.ExceptionMessages;
import io.lockstep.proto.text.ShellQuoting;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Replaces this machine's member in a cluster that has a majority. Like {@link StoppedClusterRecovery}, it needs the server's
 * classes.
 */
record MemberReplacement(RecoverCommand command, KvClient client, RunningClusterDiagnosis running) {
    void replace() {
        MemberListResponse cluster = running.members();
        try {
            LocalMemberDirectory memberDirectory = memberDirectory();
            MemberReplacementPlan plan = plan(cluster, memberDirectory);
            RejoinMarkerFile marker = markerFor(plan, cluster.getMembersList(), memberDirectory);
            describe(plan, cluster.getMembersList(), marker.learner());
            if (new DataDirState(memberDirectory.directory()).hasKeys()) {
                say("The data in " + memberDirectory.directory()
                        + " moves into a subfolder. If the member can still start"
                        + " with it, just start it instead.");
            }
            if (command.agrees("Replace the member in " + memberDirectory.directory() + "?")) {
                carryOut(plan, marker, memberDirectory);
            }
        } catch (IOException failed) {
            throw new CommandFailed(ExceptionMessages.of(failed));
        } catch (ConfigException wrong) {
            throw CommandFailed.usage(ExceptionMessages.of(wrong));
        }
    }

    private LocalMemberDirectory memberDirectory() throws IOException {
        if (!command.settings().isEmpty()) {
            return LocalMemberDirectory.ofSettings(
                    command.settings(),
                    command.console().environment(),
                    command.console().folder());
        }
        LocalSite site = command.localSite().orElseThrow();
        List<LocalMemberDirectory> nodes =
                LocalDataDirectories.in(site.directory(), site.cluster().clientPorts());
        String name = command.lostNames().get(0);
        return nodes.stream()
                .filter(memberDirectory -> memberDirectory.name().equals(name))
                .findAny()
                .orElseThrow(() -> CommandFailed.usage(
                        "--lost names " + name + ", but the nodes are node1 to node" + nodes.size()));
    }

    private MemberReplacementPlan plan(MemberListResponse cluster, LocalMemberDirectory memberDirectory) {
        Optional<DataDirIdentity.Owner> owner = new ReplacedMemberDirectory(memberDirectory.directory()).owner();
        boolean isForeign = owner.filter(
                        own -> own.clusterId() != cluster.getHeader().getClusterId())
                .isPresent();
        long id = isForeign ? 0 : owner.map(DataDirIdentity.Owner::memberId).orElse(0L);
        String name = memberDirectory.name().isEmpty() && isForeign
                ? memberDirectory.directory().toString()
                : memberDirectory.name();
        List<Member> members = cluster.getMembersList();
        for (String each : command.lostNames()) {
            if (!each.equals(name)
                    && members.stream().map(MemberReplacementPlan::nameOf).noneMatch(each::equals)) {
                say("--lost names " + each + ", but the cluster has no such member any more, or never had.");
            }
        }
        // This machine may reach only one of a member's two ports.
        Predicate<String> responses = url -> ClusterRecovery.isListening(url)
                || members.stream()
                        .anyMatch(member -> member.getPeerURLsList().contains(url) && running.serves(member));
        return MemberReplacementPlan.of(
                members,
                new MemberReplacementPlan.Lost(id, name, memberDirectory.peerUrl(), isForeign),
                Set.copyOf(command.lostNames()),
                responses);
    }

    private static RejoinMarkerFile markerFor(
            MemberReplacementPlan plan, List<Member> members, LocalMemberDirectory memberDirectory) throws IOException {
        boolean wasLearner = RejoinMarkerFile.in(memberDirectory.directory())
                .filter(RejoinMarkerFile::learner)
                .isPresent();
        return new RejoinMarkerFile(
                plan.old().map(Member::getIsLearner).orElse(wasLearner),
                plan.kept(members).stream()
                        .flatMap(member -> member.getPeerURLsList().stream())
                        .toList());
    }

    private void describe(MemberReplacementPlan plan, List<Member> members, boolean learner) {
        String kept = plan.kept(members).stream()
                .map(MemberReplacementPlan::nameOf)
                .sorted()
                .collect(Collectors.joining(", "));
        String removed = plan.removed().stream()
                .map(member -> ", removes " + MemberReplacementPlan.nameOf(member) + " at " + member.getPeerURLs(0))
                .collect(Collectors.joining());
        say("The cluster has a majority. It keeps " + kept + removed + ", and adds a new "
                + (learner ? "learner" : "member") + " at " + plan.peerUrl() + ".");
    }

    private void carryOut(MemberReplacementPlan plan, RejoinMarkerFile marker, LocalMemberDirectory memberDirectory)
            throws IOException {
        Optional<LocalSite> local =
                command.localSite().filter(_ -> command.settings().isEmpty());
        boolean isNew = Files.notExists(memberDirectory.directory());
        Runnable removal = () -> plan.removed()
                .forEach(member -> await(
                        client.cluster().remove(member.getID()), "removal of " + MemberReplacementPlan.nameOf(member)));
        new ReplacedMemberDirectory(memberDirectory.directory())
                .clear(marker, removal)
                .ifPresent(old -> say("The old data is in " + old));
        await(client.cluster().add(List.of(plan.peerUrl()), marker.learner()), "addition of the new member");
        if (isNew && local.isEmpty() && System.getProperty("user.name").equals("root")) {
            say(memberDirectory.directory()
                    + " is new, and belongs to root. The package's service takes it over by itself;"
                    + " for any other user, run \"chown -R USER " + ShellQuoting.of(memberDirectory.directory())
                    + "\".");
        }
        String start = local.map(site -> "run " + site.command("start " + memberDirectory.name()))
                .orElse("start the node, with its usual settings");
        say("Now " + start + ". It gets the data from the others.");
    }

    private static void await(CompletableFuture<?> change, String what) {
        try {
            InterruptibleWait.await(change);
        } catch (ClientException failed) {
            throw new CommandFailed("the cluster has not confirmed the " + what + " (" + failed.reason() + "): "
                    + (ErrorExplainer.isAuthFailure(failed)
                            ? "run the command again with --user root"
                            : "run the command again once the other members are healthy"));
        }
    }

    private void say(String line) {
        command.console().printLine(ControlCharEscaper.line(line));
    }
}
