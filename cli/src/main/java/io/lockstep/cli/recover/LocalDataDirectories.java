package io.lockstep.cli.recover;

import io.lockstep.cli.command.LocalClusterFile;
import io.lockstep.cli.local.LocalArchiveSettings;
import io.lockstep.node.datadir.recover.ArchiveLocation;
import io.lockstep.node.datadir.recover.LocalMemberDirectory;
import io.lockstep.proto.backup.FormerMember;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The data directories of a cluster of {@code kv up}. */
final class LocalDataDirectories {
    private static final String HOST = "http://127.0.0.1:";

    private LocalDataDirectories() {}

    static List<LocalMemberDirectory> in(Path folder, List<Integer> clientPorts) throws IOException {
        LocalArchiveSettings local = LocalArchiveSettings.in(folder);
        ArchiveLocation archive = new ArchiveLocation(local.url(), local.keyFile());
        LocalClusterFile cluster = new LocalClusterFile("", clientPorts);
        List<LocalMemberDirectory> memberDirectories = new ArrayList<>();
        for (int node = 1; node <= cluster.size(); node++) {
            Path data = folder.resolve("node" + node).resolve("data");
            memberDirectories.add(new LocalMemberDirectory(
                    data, "node" + node, HOST + cluster.peerPort(node), List.of(), 0, archive));
        }
        return memberDirectories;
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
