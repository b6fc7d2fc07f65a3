package io.lockstep.cli.recover;

import io.lockstep.api.Member;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.proto.text.ShellQuoting;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Decides which members to remove from a running cluster, so that a new member can replace one that has lost its disk.
 * It has no I/O.
 *
 * @param old the member that is replaced; empty if the cluster no longer has it
 * @param peerUrl the new member's peer URL
 * @param removed the old member, and the others that the operator has declared lost
 */
record MemberReplacementPlan(Optional<Member> old, String peerUrl, List<Member> removed) {
    /**
     * What the settings and the directory say about the lost member.
     *
     * @param id 0 if unknown
     * @param name empty if unknown, like the URL
     * @param isForeign whether the directory holds data with another cluster id, as it does after a recovery
     */
    record Lost(long id, String name, String peerUrl, boolean isForeign) {}

    /**
     * @param alsoLost the names that the operator has declared lost. An earlier attempt may have removed those members
     * @param responses whether a node runs with this peer URL
     * @throws CommandFailed if the cluster would refuse the new member, or a running one would be removed
     */
    static MemberReplacementPlan of(
            List<Member> members, Lost lost, Set<String> alsoLost, Predicate<String> responses) {
        Optional<Member> old = find(members, lost, alsoLost);
        if (lost.isForeign() && !alsoLost.contains(lost.name())) {
            throw refused("the directory holds data with another cluster id, so check --endpoints. If the data is from"
                    + " before this cluster's recovery, add --lost " + ShellQuoting.of(lost.name()));
        }
        String peerUrl = Optional.of(lost.peerUrl())
                .filter(url -> !url.isEmpty())
                .or(() -> old.map(member -> member.getPeerURLs(0)))
                .orElseThrow(() -> CommandFailed.usage("this member's peer address is unknown: name its settings with"
                        + " --config-file, or add --initial-advertise-peer-urls"));
        List<Member> removed = members.stream()
                .filter(member -> old.equals(Optional.of(member)) || alsoLost.contains(nameOf(member)))
                .toList();
        Stream.concat(Stream.of(peerUrl), removed.stream().map(member -> member.getPeerURLs(0)))
                .distinct()
                .filter(responses)
                .findFirst()
                .ifPresent(url -> {
                    throw refused("a member is running at " + url + ": stop it first, if it is the one to replace");
                });
        List<Member> voters = members.stream()
                .filter(member -> !removed.contains(member) && !member.getIsLearner())
                .toList();
        List<String> down = voters.stream()
                .filter(member -> member.getPeerURLsList().stream().noneMatch(responses))
                .map(MemberReplacementPlan::nameOf)
                .toList();
        if (!down.isEmpty() && voters.size() - down.size() <= (voters.size() + 1) / 2) {
            String names = String.join(",", down);
            throw refused("too few voters are running to add a member, because " + names + " can't be reached"
                    + " from here: start every member that still has its data. Only for one that is gone for good, add --lost "
                    + ShellQuoting.of(names));
        }
        return new MemberReplacementPlan(old, peerUrl, removed);
    }

    List<Member> kept(List<Member> members) {
        return members.stream().filter(member -> !removed.contains(member)).toList();
    }

    /** Names need not be unique, and settings get copied. So a name alone counts only if nothing contradicts it. */
    private static Optional<Member> find(List<Member> members, Lost lost, Set<String> alsoLost) {
        List<Member> found = members.stream()
                .filter(member -> member.getID() == lost.id() || isAt(member, lost.peerUrl()))
                .toList();
        if (found.isEmpty() && !lost.name().isEmpty()) {
            found = members.stream()
                    .filter(member -> member.getName().equals(lost.name()))
                    .toList();
            if (!found.isEmpty()
                    && !lost.peerUrl().isEmpty()
                    && (lost.isForeign() || !alsoLost.contains(lost.name()))) {
                throw refused("this cluster's " + lost.name() + " is at "
                        + found.get(0).getPeerURLs(0) + ", not at " + lost.peerUrl()
                        + ", so check the settings and --endpoints. If this machine takes its place, "
                        + (lost.isForeign() ? "give it an empty directory, and " : "") + "add --lost "
                        + ShellQuoting.of(lost.name()));
            }
        }
        if (found.size() > 1) {
            throw refused("the settings and the directory match both the member at "
                    + found.get(0).getPeerURLs(0) + " and that at "
                    + found.get(1).getPeerURLs(0) + ": correct the address or the directory");
        }
        return found.stream().findAny();
    }

    private static boolean isAt(Member member, String url) {
        return member.getPeerURLsList().stream()
                .anyMatch(own -> own.replaceFirst(".*://", "").equals(url.replaceFirst(".*://", "")));
    }

    /** A member that has not started has no name, and goes by its id. */
    static String nameOf(Member member) {
        return member.getName().isEmpty() ? Long.toHexString(member.getID()) : member.getName();
    }

    private static CommandFailed refused(String why) {
        return new CommandFailed("nothing was changed: " + why);
    }
}
