package io.lockstep.node.age;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import io.lockstep.api.PutRequest;
import io.lockstep.node.age.Scenario.With;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The nodes of one scenario, which live hour by hour. */
final class ScenarioRun implements AutoCloseable {
    static final int DAY = 24;
    private static final int WEEK = 7 * DAY;

    final Path data;
    final Path archive;

    private final Scenario scenario;
    private final SimulatedCalendar calendar = new SimulatedCalendar();
    private final List<AgingNode> members = new ArrayList<>();
    /** The members, and the nodes of other sites. */
    private final List<AgingNode> nodes = new ArrayList<>();

    private int hour;

    ScenarioRun(Scenario scenario, Path folder) {
        this.scenario = scenario;
        this.data = folder.resolve("data");
        this.archive = folder.resolve("archive");
    }

    void start() throws Exception {
        for (int i = 0; i < (scenario.has(With.THREE_MEMBERS) ? 3 : 1); i++) {
            members.add(newNode("member" + i));
        }
        String retention = "--auto-compaction-retention=" + scenario.retentionHours();
        for (AgingNode member : members) {
            member.start(
                    members,
                    scenario.has(With.ARCHIVE) ? List.of(retention, "--archive=" + archive) : List.of(retention));
        }
        connect();
        AgingNode first = members.get(0);
        if (scenario.has(With.STANDBY)) {
            newSite("standby", retention).client().follow(first);
        }
        if (scenario.has(With.SHARED_PREFIX)) {
            AgingNode peer = newSite("peer", retention);
            client().share(first.name, peer);
            peer.client().share(peer.name, first);
        }
        if (scenario.has(With.HISTORY)) {
            client().write(Load.history());
            client().defragment();
        }
    }

    private AgingNode newNode(String name) {
        AgingNode node = new AgingNode(data.resolve(name), calendar);
        nodes.add(node);
        return node;
    }

    private AgingNode newSite(String name, String flag) throws Exception {
        AgingNode node = newNode(name);
        node.start(List.of(node), List.of(flag));
        return node;
    }

    private void connect() {
        client().revision();
        if (scenario.load() == Load.KUBERNETES) {
            client().watch();
        }
    }

    Client client() {
        return members.get(0).client();
    }

    int nodes() {
        return nodes.size();
    }

    /** Writes at once what the days before this one would leave of keys and history at its end. Days count from 1. */
    void beginAt(int day) {
        hour = (day - 1) * DAY;
        int firstKept = Math.min(hour, scenario.firstKeptHour(hour + DAY));
        if (firstKept > 0) {
            client().write(scenario.load().keysBefore(firstKept));
            awaitSites();
            client().compact(client().revision());
        }
        client().write(scenario.load().writes(firstKept, hour));
        awaitSites();
        nodes.forEach(node -> node.client().defragment());
    }

    void restartIfDue() throws Exception {
        if (scenario.has(With.RESTARTS) && hour % WEEK == 0) {
            members.forEach(hour / WEEK % 2 == 0 ? AgingNode::close : AgingNode::crash);
            for (AgingNode member : members) {
                member.startAgain();
            }
            connect();
        }
    }

    /** @param stepHours a divisor of 24. Each step has the writes of its hours, and then runs every job that is due */
    void liveDay(int stepHours) {
        for (int end = hour + DAY; hour < end; hour += stepHours) {
            if (scenario.load() == Load.KUBERNETES) {
                client().compact(client().revision());
            }
            client().write(scenario.load().writes(hour, hour + stepHours));
            calendar.skip(stepHours);
            nodes.forEach(AgingNode::catchUp);
        }
        Client.soon().until(() -> !client().hasLeases());
        awaitSites();
    }

    /** Other sites replicate in real time, and must not fall behind by days. */
    private void awaitSites() {
        if (nodes.size() > members.size()) {
            PutRequest.Builder mark = Load.put("hour", 0, ByteString.copyFromUtf8(Integer.toString(hour)));
            client().write(Stream.of(Load.write(mark)));
            for (AgingNode node : nodes) {
                Client.soon()
                        .until(() -> node.client().get(mark.getKey()).getKvsList().stream()
                                .anyMatch(found -> found.getValue().equals(mark.getValue())));
            }
        }
    }

    /** Returns a follower, or the only member. */
    AgingNode spareMember() {
        return members.stream().filter(member -> !member.leads()).findFirst().orElse(members.get(0));
    }

    /** Adds a member, and waits until it has caught up. */
    void addMember() throws Exception {
        AgingNode added = newNode("added");
        client().addLearner(added.peerUrl);
        long index = client().status().getRaftAppliedIndex();
        members.add(added);
        added.start(members, List.of("--initial-cluster-state=existing"));
        Client.soon().until(() -> added.client().status().getRaftAppliedIndex() >= index);
    }

    @Override
    public void close() {
        Lists.reverse(nodes).forEach(AgingNode::close);
    }
}
