package io.lockstep.cli.recover;

import io.lockstep.api.Member;
import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.proto.text.ShellWord;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Decides which members leave a running cluster, so that a new one can take the place of one that has lost its disk. It
 * has no I/O.
 *
 * @param old the member that is replaced; empty if the cluster no longer has it
 * @param peerUrl that of the new member
 * @param removed the old member, and the others that the operator has declared lost
 */
record Succession(Optional<Member> old, String peerUrl, List<Member> removed) {
    /**
     * What the settings and the directory say about the lost member.
     *
     * @param id 0 if unknown
     * @param name empty if unknown, like the URL
     */
    record Lost(long id, String name, String peerUrl) {}

    /**
     * @param alsoLost the names of other members that are gone. An earlier attempt may have removed them
     * @param answers whether something listens at a peer URL
     * @throws CommandFailed if the cluster would refuse the new member, or a running one would be removed
     */
    static Succession of(List<Member> members, Lost lost, Set<String> alsoLost, Predicate<String> answers) {
        Optional<Member> old = find(members, lost);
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
                .filter(answers)
                .findFirst()
                .ifPresent(url -> {
                    throw refused("a member is running at " + url + ": stop it first, if it is the one to replace");
                });
        List<String> down = members.stream()
                .filter(member -> !removed.contains(member) && !member.getIsLearner())
                .filter(member -> !answers.test(member.getPeerURLs(0)))
                .map(Succession::nameOf)
                .toList();
        if (!down.isEmpty()) {
            String names = String.join(",", down);
            throw refused("no member can be added while a voter is down, and this machine can't reach " + names
                    + ": start what still has its data, and name what is gone with --lost " + ShellWord.of(names));
        }
        return new Succession(old, peerUrl, removed);
    }

    /** Names need not be unique, so they count only if nothing else matches. */
    private static Optional<Member> find(List<Member> members, Lost lost) {
        List<Member> found = members.stream()
                .filter(member -> member.getID() == lost.id() || isAt(member, lost.peerUrl()))
                .toList();
        if (found.isEmpty() && !lost.name().isEmpty()) {
            found = members.stream()
                    .filter(member -> member.getName().equals(lost.name()))
                    .toList();
        }
        if (found.size() > 1) {
            throw refused("the settings and the directory fit both the member at "
                    + found.get(0).getPeerURLs(0) + " and that at "
                    + found.get(1).getPeerURLs(0) + ": correct the address or the directory");
        }
        return found.stream().findAny();
    }

    private static boolean isAt(Member member, String url) {
        return member.getPeerURLs(0).replaceFirst(".*://", "").equals(url.replaceFirst(".*://", ""));
    }

    /** A member that has not started has no name, and goes by its id. */
    static String nameOf(Member member) {
        return member.getName().isEmpty() ? Long.toHexString(member.getID()) : member.getName();
    }

    private static CommandFailed refused(String why) {
        return new CommandFailed("nothing was changed: " + why);
    }
}
