package io.lockstep.bench.compare;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;
import org.apache.zookeeper.server.quorum.QuorumPeerConfig;
import org.apache.zookeeper.server.quorum.QuorumPeerMain;

/** The main class of one member of a ZooKeeper ensemble. It keeps ZooKeeper's default of fsync. */
final class ZooKeeperMember {
    /** ZooKeeper needs a second peer port for elections. That port is the first peer port minus this number. */
    private static final int ELECTION_PORT_BELOW = 20_000;

    private ZooKeeperMember() {}

    /** @param arguments name (n1 is number 1), data folder, client port, members as {@code n1=http://127.0.0.1:2380,...} */
    public static void main(String[] arguments) throws Exception {
        System.setProperty("zookeeper.admin.enableServer", "false");
        Path folder = Files.createDirectories(Path.of(arguments[1]));
        Files.writeString(folder.resolve("myid"), arguments[0].substring(1));
        Properties properties = new Properties();
        properties.setProperty("dataDir", folder.toString());
        properties.setProperty("clientPort", arguments[2]);
        properties.setProperty("clientPortAddress", "127.0.0.1");
        properties.setProperty("maxClientCnxns", "0");
        properties.setProperty("tickTime", "2000");
        properties.setProperty("initLimit", "10");
        properties.setProperty("syncLimit", "5");
        for (String member : arguments[3].split(",", -1)) {
            int peerPort = Integer.parseInt(member.substring(member.lastIndexOf(':') + 1));
            properties.setProperty(
                    "server." + member.substring(1, member.indexOf('=')),
                    "127.0.0.1:" + peerPort + ":" + (peerPort - ELECTION_PORT_BELOW));
        }
        run(properties);
    }

    private static void run(Properties properties) throws Exception {
        QuorumPeerConfig config = new QuorumPeerConfig();
        config.parseProperties(properties);
        new QuorumPeerMain().runFromConfig(config);
    }
}
