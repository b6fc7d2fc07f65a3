package io.lockstep.harness.network;

import io.lockstep.harness.process.ProblemList;
import io.lockstep.harness.process.RunResources;
import io.lockstep.harness.process.Shell;
import io.lockstep.harness.process.Wait;
import java.io.File;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Delays, loses, duplicates, reorders or corrupts the packets between a node and the switch, in both directions. Not
 * every kernel can do that, so each node's packets pass through a process of VDE's wirefilter, which has a virtual
 * interface on either side.
 */
public final class PacketFaultInjector {
    private static final int PINGS = 80;
    /** The number of pings that verify packet corruption. It is high, because corruption is rare. */
    private static final int PINGS_FOR_DAMAGE = 300;

    private static final long READY_MILLIS = 30_000;
    private static final Pattern SEQUENCE = Pattern.compile("icmp_seq=(\\d+) ");
    private static final Pattern MEAN = Pattern.compile("= [\\d.]+/([\\d.]+)/");

    /** The ways in which a link can misbehave, with the wirefilter commands that cause them. */
    public enum PacketFault {
        DELAY("delay 40+15"),
        LOSS("loss 12"),
        DUPLICATION("dup 20"),
        REORDERING("fifo 0", "delay 6+6"),
        /**
         * Flips a few bits in each million bytes. More noise would corrupt the clients' data: two flips in one packet
         * can leave the TCP checksum valid, and clients have no other checksum.
         */
        CORRUPTION("noise 30");

        private final List<String> commands;

        PacketFault(String... commands) {
            this.commands = List.of(commands);
        }
    }

    private static final List<String> NO_FAULTS = List.of("delay 0", "loss 0", "dup 0", "noise 0", "fifo 1");

    private final RunResources run;

    public PacketFaultInjector(RunResources run) {
        this.run = run;
    }

    /** Inserts a wirefilter between a node and the switch. */
    public void insert(int node) throws IOException {
        String space = run.namespace("sw");
        String port = "v-n" + node;
        String bridge = "br-n" + node;
        String inner = "in-n" + node;
        String outer = outer(node);
        Shell.run("ip", "-n", space, "link", "add", bridge, "type", "bridge");
        Shell.run("ip", "-n", space, "link", "set", bridge, "up");
        Shell.run("ip", "-n", space, "tuntap", "add", inner, "mode", "tap");
        Shell.run("ip", "-n", space, "tuntap", "add", outer, "mode", "tap");
        Shell.run("ip", "-n", space, "link", "set", port, "master", bridge, "up");
        Shell.run("ip", "-n", space, "link", "set", inner, "master", bridge, "up");
        Shell.run("ip", "-n", space, "link", "set", outer, "master", "br0", "up");
        Path hub = run.path().resolve("hub-n" + node);
        start(hub.resolve("ctl"), "vde_switch", "--hub", "--tap", inner, "--sock", hub.toString());
        start(
                socket(node),
                "wirefilter",
                "-v",
                hub + ":tap://" + outer,
                "-M",
                socket(node).toString());
    }

    /** Returns the name of the switch port that leads to a node's wirefilter. */
    static String outer(int node) {
        return "out-n" + node;
    }

    private Path socket(int node) {
        return run.path().resolve("link-n" + node);
    }

    /**
     * Starts a program and keeps its standard input open. wirefilter exits when that closes, so it ends with this JVM.
     */
    private Process run(String... command) throws IOException {
        File log = run.path().resolve("links.log").toFile();
        return Shell.process(Stream.concat(Stream.of("nsenter", run.inside("sw")), Stream.of(command))
                        .toList())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log))
                .start();
    }

    /** Waits for a program's socket. Restarts it if it ends, as wirefilter does while the hub is not listening yet. */
    private void start(Path path, String... command) throws IOException {
        Process program = run(command);
        for (long waited = 0; !Files.exists(path); waited += 10) {
            if (waited > READY_MILLIS) {
                throw new IOException(path + " is missing: install vde-switch and vde-wirefilter");
            }
            program = program.isAlive() ? program : run(command);
            Wait.millis(10);
        }
    }

    /** Makes a node's link misbehave. Reports a problem if pings show no effect. */
    public ProblemList inject(int node, PacketFault fault) throws IOException {
        return inject(node, fault, node, run.address(node == 1 ? 2 : 1));
    }

    /**
     * Makes any link misbehave, such as the one between two sites.
     *
     * @param from the node that pings {@code address} across the link, to verify the effect
     */
    ProblemList inject(int link, PacketFault fault, int from, String address) throws IOException {
        sendCommands(link, fault.commands);
        String seen = Shell.attempt(
                        "nsenter",
                        run.inside("n" + from),
                        "ping",
                        "-n",
                        "-c",
                        String.valueOf(fault == PacketFault.CORRUPTION ? PINGS_FOR_DAMAGE : PINGS),
                        "-i",
                        "0.005",
                        "-W",
                        "1",
                        "-s",
                        "1000",
                        address)
                .output();
        return ProblemList.unless(shows(fault, seen), "no " + fault.name().toLowerCase(Locale.ROOT) + " on n" + from);
    }

    private static boolean shows(PacketFault fault, String pings) {
        return switch (fault) {
            case DELAY -> {
                Matcher mean = MEAN.matcher(pings);
                yield mean.find() && Double.parseDouble(mean.group(1)) > 40;
            }
            case LOSS -> !pings.contains(" 0% packet loss");
            case DUPLICATION -> pings.contains("(DUP!)");
            case REORDERING -> isReordered(pings);
            case CORRUPTION -> pings.contains("wrong data byte") || !pings.contains(" 0% packet loss");
        };
    }

    private static boolean isReordered(String pings) {
        List<Integer> order = SEQUENCE.matcher(pings)
                .results()
                .map(match -> Integer.valueOf(match.group(1)))
                .toList();
        return !order.equals(order.stream().sorted().toList());
    }

    public void restore(int node) throws IOException {
        sendCommands(node, NO_FAULTS);
    }

    private void sendCommands(int node, List<String> commands) throws IOException {
        try (SocketChannel channel = SocketChannel.open(StandardProtocolFamily.UNIX)) {
            channel.connect(UnixDomainSocketAddress.of(socket(node)));
            ByteBuffer response = ByteBuffer.allocate(4_096);
            for (String command : commands) {
                awaitPrompt(channel, response);
                channel.write(StandardCharsets.US_ASCII.encode(command + "\n"));
            }
            String last = awaitPrompt(channel, response);
            if (!last.contains("Success")) {
                throw new IOException("wirefilter refuses " + commands + ": " + last.strip());
            }
        }
    }

    private static String awaitPrompt(SocketChannel channel, ByteBuffer response) throws IOException {
        response.clear();
        while (true) {
            if (channel.read(response) < 0) {
                throw new IOException("wirefilter has ended");
            }
            String text = StandardCharsets.US_ASCII
                    .decode(response.duplicate().flip())
                    .toString();
            if (text.endsWith("$ ")) {
                return text;
            }
        }
    }
}
