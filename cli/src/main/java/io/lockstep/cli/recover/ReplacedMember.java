package io.lockstep.cli.recover;

import io.lockstep.api.Member;
import io.lockstep.api.MemberListResponse;
import io.lockstep.cli.command.Explain;
import io.lockstep.cli.command.LocalSite;
import io.lockstep.cli.command.Waiting;
import io.lockstep.cli.output.Shown;
import io.lockstep.cli.usage.Bytes;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.client.ClientException;
import io.lockstep.client.KvClient;
import io.lockstep.node.base.layout.Holdings;
import io.lockstep.node.config.ConfigException;
import io.lockstep.node.datadir.identity.RejoinMark;
import io.lockstep.node.datadir.recover.LostDisk;
import io.lockstep.node.datadir.recover.Place;
import io.lockstep.node.datadir.recover.RecoveryRun;
import io.lockstep.node.raft.Identity;
import io.lockstep.proto.failure.Reason;
import io.lockstep.proto.text.ShellWord;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Replaces this machine's member in a cluster that has a majority. Like {@link StoppedCluster}, it needs the server's
 * classes.
 */
record ReplacedMember(RecoverCommand command, KvClient client, RunningCluster running) {
    void replace() {
        MemberListResponse cluster = running.members();
        try {
            Place place = place();
            Succession plan = plan(cluster, place);
            RejoinMark mark = markFor(plan, cluster.getMembersList(), place);
            describe(plan, cluster.getMembersList(), mark.learner());
            if (new Holdings(place.directory()).hasKeys()) {
                say("The data in " + place.directory() + " moves into a subfolder. If the member can still start"
                        + " with it, just start it instead.");
            }
            if (command.agrees("Replace the member in " + place.directory() + "?")) {
                carryOut(plan, mark, place);
            }
        } catch (IOException failed) {
            throw new CommandFailed(Reason.of(failed));
        } catch (ConfigException wrong) {
            throw CommandFailed.usage(Reason.of(wrong));
        }
    }

    private Place place() throws IOException {
        if (!command.settings().isEmpty()) {
            return Place.ofSettings(
                    command.settings(),
                    command.console().environment(),
                    command.console().folder());
        }
        LocalSite site = command.localSite().orElseThrow();
        List<Place> nodes = LocalPlaces.in(site.directory(), site.cluster().clientPorts());
        String name = lost().get(0);
        return nodes.stream()
                .filter(place -> place.name().equals(name))
                .findAny()
                .orElseThrow(() -> CommandFailed.usage(
                        "--lost names " + name + ", but the nodes are node1 to node" + nodes.size()));
    }

    private List<String> lost() {
        return command.lost.stream().map(Bytes::text).toList();
    }

    private Succession plan(MemberListResponse cluster, Place place) {
        Optional<Identity.Owner> owner = new LostDisk(place.directory()).owner();
        boolean isForeign = owner.filter(
                        own -> own.clusterId() != cluster.getHeader().getClusterId())
                .isPresent();
        long id = isForeign ? 0 : owner.map(Identity.Owner::memberId).orElse(0L);
        String name = place.name().isEmpty() && isForeign ? place.directory().toString() : place.name();
        List<Member> members = cluster.getMembersList();
        for (String each : lost()) {
            if (!each.equals(name) && members.stream().map(Succession::nameOf).noneMatch(each::equals)) {
                say("--lost names " + each + ", but the cluster has no such member any more, or never had.");
            }
        }
        // This machine may reach only one of a member's two ports.
        Predicate<String> answers = url -> RecoveryRun.answers(url)
                || members.stream().anyMatch(member -> member.getPeerURLs(0).equals(url) && running.serves(member));
        return Succession.of(
                members, new Succession.Lost(id, name, place.peerUrl(), isForeign), Set.copyOf(lost()), answers);
    }

    private static RejoinMark markFor(Succession plan, List<Member> members, Place place) throws IOException {
        boolean wasLearner =
                RejoinMark.in(place.directory()).filter(RejoinMark::learner).isPresent();
        return new RejoinMark(
                plan.old().map(Member::getIsLearner).orElse(wasLearner),
                plan.kept(members).stream().map(member -> member.getPeerURLs(0)).toList());
    }

    private void describe(Succession plan, List<Member> members, boolean learner) {
        String kept =
                plan.kept(members).stream().map(Succession::nameOf).sorted().collect(Collectors.joining(", "));
        String removed = plan.removed().stream()
                .map(member -> ", removes " + Succession.nameOf(member) + " at " + member.getPeerURLs(0))
                .collect(Collectors.joining());
        say("The cluster has a majority. It keeps " + kept + removed + ", and adds a new "
                + (learner ? "learner" : "member") + " at " + plan.peerUrl() + ".");
    }

    private void carryOut(Succession plan, RejoinMark mark, Place place) throws IOException {
        Optional<LocalSite> local =
                command.localSite().filter(unused -> command.settings().isEmpty());
        boolean isNew = Files.notExists(place.directory());
        Runnable removal = () -> plan.removed()
                .forEach(member ->
                        await(client.cluster().remove(member.getID()), "removal of " + Succession.nameOf(member)));
        new LostDisk(place.directory()).clear(mark, removal).ifPresent(old -> say("The old data is in " + old));
        await(client.cluster().add(List.of(plan.peerUrl()), mark.learner()), "addition of the new member");
        if (isNew && local.isEmpty() && System.getProperty("user.name").equals("root")) {
            say(place.directory() + " is new, and belongs to root. The package's service takes it over by itself;"
                    + " for any other user, run \"chown -R USER " + ShellWord.of(place.directory()) + "\".");
        }
        String start = local.map(site -> "run " + site.command("start " + place.name()))
                .orElse("start the node, with its usual settings");
        say("Now " + start + ". It gets the data from the others.");
    }

    private static void await(CompletableFuture<?> change, String what) {
        try {
            Waiting.on(change);
        } catch (ClientException failed) {
            throw new CommandFailed("the cluster has not confirmed the " + what + " (" + failed.reason() + "): "
                    + (Explain.isRefusedCaller(failed)
                            ? "run the command again with --user root"
                            : "run the command again once the other members are healthy"));
        }
    }

    private void say(String line) {
        command.console().say(Shown.line(line));
    }
}
