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
import io.lockstep.node.config.ConfigException;
import io.lockstep.node.identity.RejoinMark;
import io.lockstep.node.recover.LostDisk;
import io.lockstep.node.recover.Place;
import io.lockstep.node.recover.RecoveryRun;
import io.lockstep.proto.failure.Reason;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Replaces this machine's member in a cluster that has a majority. Like {@link StoppedCluster}, it needs the server's
 * classes.
 */
record ReplacedMember(RecoverCommand command, KvClient client) {
    /** @param cluster the member list, as a majority has confirmed it */
    void replace(MemberListResponse cluster) {
        Set<String> lost = command.lost.stream().map(Bytes::text).collect(Collectors.toSet());
        try {
            replace(cluster, place(), lost);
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
        String name = Bytes.text(command.lost.get(0));
        return LocalPlaces.in(site.directory(), site.cluster().clientPorts()).stream()
                .filter(place -> place.name().equals(name))
                .findAny()
                .orElseThrow(() -> CommandFailed.usage("--lost names " + name + ", but the cluster has no such node"));
    }

    private void replace(MemberListResponse cluster, Place place, Set<String> lost) throws IOException {
        LostDisk disk = new LostDisk(place.directory());
        long clusterId = cluster.getHeader().getClusterId();
        long id = disk.owner()
                .filter(owner -> owner.clusterId() == clusterId)
                .map(owner -> owner.memberId())
                .orElse(0L);
        Succession plan = Succession.of(
                cluster.getMembersList(),
                new Succession.Lost(id, place.name(), place.peerUrl()),
                lost,
                RecoveryRun::answers);
        boolean learner = plan.old()
                .map(Member::getIsLearner)
                .orElse(RejoinMark.in(place.directory())
                        .filter(RejoinMark::learner)
                        .isPresent());
        List<Member> others = cluster.getMembersList().stream()
                .filter(member -> !plan.removed().contains(member))
                .toList();

        say("The cluster has a majority. It keeps " + names(others)
                + (plan.removed().isEmpty() ? "" : ", removes " + names(plan.removed())) + ", and adds a new "
                + (learner ? "learner" : "member") + " at " + plan.peerUrl() + ".");
        if (disk.hasKeys()) {
            say(place.directory() + " holds data"
                    + (disk.owner().isPresent() && id == 0 ? " of another cluster id" : "")
                    + ", which moves into a subfolder."
                    + (id != 0 && plan.old().isPresent() ? " If it is sound, just start the member instead." : ""));
        }
        if (command.agrees("Replace the member in " + place.directory() + "?")) {
            RejoinMark mark = new RejoinMark(
                    learner,
                    others.stream().map(member -> member.getPeerURLs(0)).toList());
            disk.clear(
                            mark,
                            () -> plan.removed()
                                    .forEach(member ->
                                            Waiting.on(client.cluster().remove(member.getID()))))
                    .ifPresent(old -> say("The old data is in " + old));
            add(plan.peerUrl(), learner);
            Optional<LocalSite> site =
                    command.localSite().filter(unused -> command.settings().isEmpty());
            say("Now "
                    + site.map(local -> "run " + local.command("start " + place.name()))
                            .orElse("start the node, with its usual settings")
                    + ". It gets the data from the others.");
        }
    }

    private void add(String peerUrl, boolean learner) {
        try {
            Waiting.on(client.cluster().add(List.of(peerUrl), learner));
        } catch (ClientException failed) {
            boolean loggedIn = command.connection.who(command.console()).isPresent();
            throw new CommandFailed(
                    "the new member is not added yet, so run the command again: " + Explain.failure(failed, loggedIn));
        }
    }

    private static String names(List<Member> members) {
        return members.stream().map(Succession::nameOf).collect(Collectors.joining(", "));
    }

    private void say(String line) {
        command.console().say(Shown.line(line));
    }
}
