package io.lockstep.cli.recover;

import io.lockstep.cli.command.ClusterFile;
import io.lockstep.cli.local.LocalArchive;
import io.lockstep.node.datadir.recover.ArchiveSetting;
import io.lockstep.node.datadir.recover.Place;
import io.lockstep.proto.backup.FormerMember;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The data directories of a cluster of {@code kv up}. */
final class LocalPlaces {
    private static final String HOST = "http://127.0.0.1:";

    private LocalPlaces() {}

    static List<Place> in(Path folder, List<Integer> clientPorts) throws IOException {
        LocalArchive local = LocalArchive.in(folder);
        ArchiveSetting archive = new ArchiveSetting(local.url(), local.keyFile());
        ClusterFile cluster = new ClusterFile("", clientPorts);
        List<Place> places = new ArrayList<>();
        for (int node = 1; node <= cluster.size(); node++) {
            Path data = folder.resolve("node" + node).resolve("data");
            places.add(new Place(data, "node" + node, HOST + cluster.peerPort(node), List.of(), 0, archive));
        }
        return places;
    }

    /** Returns the client ports of these members; empty if {@code kv up} has not made them. */
    static Optional<List<Integer>> portsOf(List<FormerMember> members) {
        List<Integer> ports = new ArrayList<>();
        for (int node = 1; node <= members.size(); node++) {
            String name = "node" + node;
            members.stream()
                    .filter(member ->
                            member.getName().equals(name) && member.getPeerUrl().startsWith(HOST))
                    .forEach(member ->
                            ports.add(Integer.parseInt(member.getPeerUrl().substring(HOST.length())) - 1));
        }
        return ports.isEmpty() || ports.size() < members.size() ? Optional.empty() : Optional.of(ports);
    }
}
