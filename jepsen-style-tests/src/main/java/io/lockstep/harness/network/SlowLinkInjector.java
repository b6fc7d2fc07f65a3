package io.lockstep.harness.network;

import io.lockstep.harness.process.NativeCode;
import io.lockstep.harness.process.ProblemList;
import io.lockstep.harness.process.RunResources;
import io.lockstep.harness.process.Shell;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Gives the link between two members a round trip and a bit rate. It delays packets, so TCP's windows and slow start
 * count as on a real link.
 *
 * <p>The switch diverts only the packets of slow links to the program {@code delay-packets.c}. Those of clients and of
 * other links stay in the kernel. A delayed packet enters the switch again, so cuts apply to it too.
 */
public final class SlowLinkInjector {
    private static final String TAP = "slow";
    /** The control file is a square table with this many rows, as in the program. */
    private static final int HOSTS = 8;

    private static final int SHAPE_BYTES = 16;
    private static final int PING_BYTES = 1_400;
    private static final Pattern FASTEST_PING = Pattern.compile(" = ([\\d.]+)/");

    /** @param bitsPerSecond the rate of each direction, or 0 for no limit */
    public record Shape(Duration roundTrip, long bitsPerSecond) {
        public Shape {
            if (roundTrip.isNegative() || bitsPerSecond < 0) {
                throw new IllegalArgumentException(
                        "a link's round trip and rate must not be negative: " + roundTrip + ", " + bitsPerSecond);
            }
        }

        public static Shape far(Duration roundTrip) {
            return new Shape(roundTrip, 0);
        }

        private double pingMillis() {
            return roundTrip.toMillis() + (bitsPerSecond == 0 ? 0 : 2e3 * PING_BYTES * Byte.SIZE / bitsPerSecond);
        }
    }

    private final RunResources run;
    private final ByteBuffer shapes;
    /** It ends when its standard input closes, so at the latest with this JVM. */
    private final Process delayer;

    /** Installs the injector in a {@link NamespaceNetwork} that is up. Removing the run removes it. */
    public SlowLinkInjector(RunResources run, int nodes) throws IOException {
        this.run = run;
        Path program = NativeCode.compile("delay-packets", run.path().resolve("delay-packets"));
        Path control = run.path().resolve("link-shapes");
        this.shapes = NativeCode.mapControlFile(control, HOSTS * HOSTS * SHAPE_BYTES);
        this.delayer = Shell.process(List.of("nsenter", run.inside("sw"), program.toString(), control.toString(), TAP))
                .redirectErrorStream(true)
                .start();
        String greeting = delayer.inputReader().readLine();
        if (!"ready".equals(greeting)) {
            throw new IOException("slow links are not available: " + greeting);
        }
        divertToTap(nodes);
    }

    private void divertToTap(int nodes) {
        String space = run.namespace("sw");
        Shell.run("ip", "-n", space, "link", "set", TAP, "txqueuelen", "10000", "master", "br0", "up");
        // Otherwise the switch would conclude that the sender of a delayed packet has moved to this port.
        Shell.run("ip", "-n", space, "link", "set", TAP, "type", "bridge_slave", "learning", "off", "flood", "off");
        String ports =
                IntStream.rangeClosed(1, nodes).mapToObj(node -> "v-n" + node).collect(Collectors.joining(", "));
        NamespaceNetwork.nft(run, """
                table netdev slow {
                  set links { type ipv4_addr . ipv4_addr; }
                  chain divert {
                    type filter hook ingress devices = { %s } priority 0;
                    ip saddr . ip daddr @links fwd to "%s"
                  }
                }
                """.formatted(ports, TAP));
    }

    /** Shapes both directions between two nodes, including their open connections. */
    public void shape(int one, int other, Shape shape) {
        String links = shapeDirection(one, other, shape) + ", " + shapeDirection(other, one, shape);
        NamespaceNetwork.nft(run, "add element netdev slow links { " + links + " }\n");
    }

    /** Returns the direction as an element of nft's set. */
    private String shapeDirection(int from, int to, Shape shape) {
        int offset = (from * HOSTS + to) * SHAPE_BYTES;
        shapes.putLong(offset, shape.roundTrip().toNanos() / 2);
        shapes.putLong(offset + Long.BYTES, shape.bitsPerSecond());
        return run.address(from) + " . " + run.address(to);
    }

    /** Pings across a link. Reports a problem if it is cut, or faster than this shape allows. */
    public ProblemList verify(int from, int to, Shape shape) {
        String host = run.inside("n" + from);
        // A full link drops packets, so ping repeats until it has one response.
        Matcher fastest = FASTEST_PING.matcher(
                Shell.attempt("nsenter", host, "ping", "-nc1", "-i0.2", "-w10", "-s" + PING_BYTES, run.address(to))
                        .output());
        String ping = "a ping from n" + from + " to n" + to;
        if (!fastest.find()) {
            return ProblemList.of(ping + " gets no answer");
        }
        return ProblemList.unless(
                Double.parseDouble(fastest.group(1)) >= shape.pingMillis(),
                ping + " takes only " + fastest.group(1) + " ms");
    }

    /** Makes all links fast again. Reports a problem if the slow links were dead instead. */
    public ProblemList restore() {
        NamespaceNetwork.nft(run, "flush set netdev slow links\n");
        return delayer.isAlive()
                ? ProblemList.NONE
                : ProblemList.of("delay-packets has ended with code " + delayer.exitValue());
    }
}
