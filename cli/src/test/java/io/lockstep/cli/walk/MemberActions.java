package io.lockstep.cli.walk;

import static io.lockstep.cli.walk.Action.Outcome.CHANGED;
import static io.lockstep.cli.walk.Action.Outcome.SKIPPED;

import io.lockstep.cli.walk.Action.Outcome;
import io.lockstep.cli.walk.Operator.Said;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** What happens to the members of one cluster, and the procedures of recovery.md for them. */
record MemberActions(World world, Operator operator, Oracles oracles) {
    private static final Pattern LOST = Pattern.compile("(?:gone for good|was rolled back), add --lost '?([\\w,]+)");
    private static final Pattern TWO_HISTORIES = Pattern.compile("different (clusters|histories)");

    Outcome isolate(WalkMachine at) {
        if (world.isCut()) {
            return SKIPPED;
        }
        world.isolate(at);
        if (at.leads()) {
            world.clients.writeUnanswered(at);
        }
        return CHANGED;
    }

    Outcome replace(WalkMachine at) {
        Optional<WalkMachine> leader =
                world.others(at).stream().filter(WalkMachine::leads).findFirst();
        if (leader.isEmpty() || world.isCut() || !allOthersFollow(at, leader.get())) {
            return SKIPPED;
        }
        world.destroyDisk(at);
        replace(at, leader.get());
        return CHANGED;
    }

    private void replace(WalkMachine at, WalkMachine leader) {
        world.moveDataAway(at);
        operator.insist(leader, "member list")
                .text()
                .lines()
                .filter(line -> line.contains(at.peerUrl()))
                .forEach(line -> operator.insist(leader, "member remove " + line.replaceFirst(",.*", "")));
        add(at, leader);
    }

    /** A member is only added while all others answer. */
    private boolean allOthersFollow(WalkMachine at, WalkMachine leader) {
        String members = operator.kv(leader, "member list --consistency stale").text();
        return world.others(at).stream()
                .filter(member -> members.contains(member.peerUrl()))
                .allMatch(member -> member.runs()
                        && member.node().leaderId() == leader.node().memberId());
    }

    /** recovery.md, "Add the member again". */
    private void add(WalkMachine at, WalkMachine leader) {
        String name = "n" + (world.places.indexOf(at) + 1);
        operator.insist(leader, "member add " + name + " --peer-urls " + at.peerUrl());
        at.setVariables("LOCKSTEP_INITIAL_CLUSTER_STATE=existing");
        if (world.start(at).isPresent()
                || !Oracles.within(World.TIMEOUT, () -> leader.seesNoJoin() && at.seesNoJoin())) {
            throw new Violation(
                    "O7 a new member does not join",
                    "at " + at + at.endIfFatal().map(why -> ": " + why).orElse(""));
        }
    }

    Outcome recoverAlone(WalkMachine at) {
        return recover(List.of(at));
    }

    Outcome recoverPair(WalkMachine at) {
        return recover(List.of(at, world.places.get((world.places.indexOf(at) + 1) % world.places.size())));
    }

    Outcome recoverAll() {
        return recover(world.places);
    }

    /** All members crash, and only the disks of the survivors are left. The others join again with new disks. */
    private Outcome recover(List<WalkMachine> survivors) {
        List<WalkMachine> left = new ArrayList<>(survivors);
        left.removeIf(each -> !each.hasKeys());
        if (left.isEmpty()) {
            return SKIPPED;
        }
        world.places.forEach(world::crash);
        world.healNetwork();
        destroyAllBut(left);
        Said said = runRecover(left);
        if (!said.ok() && TWO_HISTORIES.matcher(said.text()).find()) {
            // The command can't know which history is wanted, and leaves the choice to the operator.
            left.subList(1, left.size()).clear();
            destroyAllBut(left);
            said = runRecover(left);
        }
        if (!said.ok() && !said.text().contains(", and nothing is lost")) {
            throw new Violation("O7 kv recover does not recover a cluster", said.text());
        }
        for (WalkMachine member : left) {
            member.dropForce();
            world.start(member);
        }
        if (!oracles.comesToHold(() -> left.stream().anyMatch(WalkMachine::leads))) {
            throw new Violation("O7 a recovered cluster does not serve", oracles.unrest());
        }
        oracles.settle();
        WalkMachine leader =
                left.stream().filter(WalkMachine::leads).findFirst().orElse(left.get(0));
        world.places.stream().filter(each -> !each.runs()).toList().forEach(lost -> replace(lost, leader));
        return CHANGED;
    }

    private void destroyAllBut(List<WalkMachine> left) {
        world.places.stream().filter(each -> !left.contains(each)).forEach(world::destroyDisk);
    }

    /** Each refusal names members that the command knows nothing about, or whose disks were set back. */
    private Said runRecover(List<WalkMachine> left) {
        String disks = left.stream().map(each -> each.disk().toString()).collect(Collectors.joining(" "));
        String command = "recover " + disks + " --yes";
        Said said = operator.kv(left.get(0), command);
        for (int refusals = 0; refusals < world.places.size(); refusals++) {
            Matcher lost = LOST.matcher(said.text());
            if (said.ok() || !lost.find()) {
                break;
            }
            command += " --lost " + lost.group(1);
            said = operator.kv(left.get(0), command);
        }
        return said;
    }
}
