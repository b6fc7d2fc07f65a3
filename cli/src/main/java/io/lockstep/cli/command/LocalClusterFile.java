package io.lockstep.cli.command;

import io.lockstep.cli.usage.CommandFailed;
import io.lockstep.cli.usage.RawArgumentBytes;
import io.lockstep.proto.fault.LinkFaultFiles;
import io.lockstep.proto.file.DurableFiles;
import java.io.IOException;
import java.io.Reader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.stream.IntStream;

/**
 * The description of a local cluster, stored as {@code cluster.properties} in its folder. It never changes after the
 * cluster is created, because the members' data holds the same addresses.
 *
 * @param token distinguishes this cluster from earlier ones in the same folder
 * @param clientPorts the client port of each node, in order; the peer port is the next higher port
 */
public record LocalClusterFile(String token, List<Integer> clientPorts) {
    public static final String FOLDER = ".lockstep";
    public static final String FILE = "cluster.properties";
    private static final String FORMAT = "1";

    /** Returns the endpoints of the local cluster below this working folder, if there is one. */
    public static Optional<List<String>> endpointsIn(Path folder) {
        try {
            return read(folder.resolve(FOLDER)).map(LocalClusterFile::endpoints);
        } catch (IOException unreadable) {
            return Optional.empty();
        }
    }

    /** If the nearest {@code .lockstep} is above this working folder and holds a cluster, returns the advice to go there. */
    static Optional<String> adviceInSubfolder(Path folder) {
        Path start = folder.toAbsolutePath().normalize();
        for (Path at = start; at != null; at = at.getParent()) {
            if (Files.isDirectory(at.resolve(FOLDER))) {
                return at.equals(start) || !Files.exists(at.resolve(FOLDER).resolve(FILE))
                        ? Optional.empty()
                        : Optional.of("run the command in " + at + ", which has a local cluster");
            }
        }
        return Optional.empty();
    }

    /** Returns empty if the folder holds no cluster. */
    public static Optional<LocalClusterFile> read(Path directory) throws IOException {
        Path file = directory.resolve(FILE);
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        Properties properties = new Properties();
        try (Reader reader = Files.newBufferedReader(file)) {
            properties.load(reader);
        }
        String format = properties.getProperty("format", "");
        if (!format.equals(FORMAT)) {
            throw new IOException(file + " has format \"" + format + "\", and this kv knows " + FORMAT
                    + ": use the kv that made it, or remove the folder");
        }
        List<Integer> ports = new ArrayList<>();
        try {
            Arrays.stream(properties.getProperty("client-ports", "").split(","))
                    .map(Integer::parseInt)
                    .forEach(ports::add);
        } catch (NumberFormatException bad) {
            throw new IOException(file + " is damaged: client-ports is \"" + properties.getProperty("client-ports")
                    + "\": correct it, or end the nodes and remove the folder");
        }
        return Optional.of(new LocalClusterFile(properties.getProperty("token", ""), List.copyOf(ports)));
    }

    public void write(Path directory) throws IOException {
        String text = "# A local cluster, made by \"kv up\".\n"
                + "format=" + FORMAT + "\n"
                + "token=" + token + "\n"
                + "client-ports="
                + String.join(",", clientPorts.stream().map(String::valueOf).toList()) + "\n";
        DurableFiles.write(directory.resolve(FILE), text.getBytes(StandardCharsets.UTF_8));
    }

    public List<String> endpoints() {
        return clientPorts.stream().map(port -> "127.0.0.1:" + port).toList();
    }

    public int size() {
        return clientPorts.size();
    }

    /** Returns the index, from 0, of the node that an argument names as {@code 3}, {@code n3} or {@code node3}. */
    public int indexOf(String name) {
        return LinkFaultFiles.indexOf(name, size())
                .orElseThrow(() -> CommandFailed.usage(
                        "there is no node " + RawArgumentBytes.quoted(name) + ": the cluster has nodes 1 to " + size()
                                + (name.equals("leader") ? ", and \"kv status\" shows which one leads" : "")));
    }

    public int clientPort(int node) {
        return clientPorts.get(node - 1);
    }

    public int peerPort(int node) {
        return clientPort(node) + 1;
    }

    private String peerUrl(int node) {
        return "http://127.0.0.1:" + peerPort(node);
    }

    /** Returns the name of the node that has this peer address. */
    public Optional<String> nameAt(String peerUrl) {
        return IntStream.range(0, size())
                .filter(index -> peerUrl(index + 1).equals(peerUrl))
                .mapToObj(LinkFaultFiles::name)
                .findAny();
    }

    /** Returns the value for {@code --initial-cluster}. */
    public String initialCluster() {
        List<String> members = new ArrayList<>();
        for (int node = 1; node <= size(); node++) {
            members.add("node" + node + "=" + peerUrl(node));
        }
        return String.join(",", members);
    }
}
