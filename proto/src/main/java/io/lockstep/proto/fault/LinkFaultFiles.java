package io.lockstep.proto.fault;

import io.lockstep.proto.fault.LinkFaults.Link;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The files through which {@code kv cut} injects link faults into the nodes of {@code kv up}. The command writes the
 * faults into the cluster's folder, one link per line. Each node follows that file, and writes a receipt into its own
 * folder. So only a user who may change the cluster's data can partition it.
 *
 * @param folder the cluster's folder
 * @param size the number of its nodes
 */
public record LinkFaultFiles(Path folder, int size) {
    /** The system property with which {@code kv up} gives a node its number, from 0. Other nodes follow no file. */
    public static final String NODE_PROPERTY = "lockstep.up.node";

    private static final int MAX_BYTES = 4096;
    private static final Pattern LINE = Pattern.compile("node([1-9]) node([1-9]) (?:cut|([0-9]{1,11})ns)");
    private static final String HAS_LEADER = "has a leader\n";
    private static final String HAS_OTHER_VOTERS = "has other voters\n";

    /**
     * The faults that are in effect at a node, and whether the node knows a leader.
     *
     * @param hasOtherVoters whether {@code kv member} has changed the voters that {@code kv up} made
     */
    public record Receipt(LinkFaults faults, boolean hasLeader, boolean hasOtherVoters) {}

    /** Returns the name of a node's member, and of its folder. */
    public static String name(int node) {
        return "node" + (node + 1);
    }

    /** Returns {@code node3} for {@code 3} or {@code n3}, and any other name as it is. */
    public static String fullName(String name) {
        return name.replaceFirst("^n?([1-9])$", "node$1");
    }

    /** Returns 2 for {@code 3}, {@code n3} or {@code node3}, and empty if a cluster of this size has no such node. */
    public static OptionalInt indexOf(String name, int size) {
        return IntStream.range(0, size)
                .filter(node -> name(node).equals(fullName(name)))
                .findAny();
    }

    public LinkFaults read() throws IOException {
        try {
            return parse(textOf(faultsFile()).orElse(""));
        } catch (IllegalArgumentException bad) {
            throw new IOException(faultsFile() + " is damaged (" + bad.getMessage() + "): remove it", bad);
        }
    }

    public void write(LinkFaults faults) throws IOException {
        if (faults.isEmpty()) {
            Files.deleteIfExists(faultsFile());
            Files.deleteIfExists(temporary(faultsFile()));
        } else {
            replace(faultsFile(), format(faults));
        }
    }

    /** Returns empty until the node has opened its ports. */
    public Optional<Receipt> receipt(int node) {
        try {
            return textOf(receiptFile(node))
                    .map(text -> new Receipt(
                            parse(text.replace(HAS_LEADER, "").replace(HAS_OTHER_VOTERS, "")),
                            text.contains(HAS_LEADER),
                            text.contains(HAS_OTHER_VOTERS)));
        } catch (IOException | IllegalArgumentException unreadable) {
            return Optional.empty();
        }
    }

    public void writeReceipt(int node, Receipt receipt) throws IOException {
        replace(
                receiptFile(node),
                format(receipt.faults)
                        + (receipt.hasLeader ? HAS_LEADER : "")
                        + (receipt.hasOtherVoters ? HAS_OTHER_VOTERS : ""));
    }

    public void deleteReceipt(int node) throws IOException {
        Files.deleteIfExists(receiptFile(node));
    }

    private Path faultsFile() {
        return folder.resolve("faults");
    }

    private Path receiptFile(int node) {
        return folder.resolve(name(node)).resolve("faults.seen");
    }

    private static String format(LinkFaults faults) {
        return Stream.concat(
                        faults.cuts().stream().map(link -> line(link, "cut")),
                        faults.delays().entrySet().stream()
                                .map(slow -> line(slow.getKey(), slow.getValue().toNanos() + "ns")))
                .sorted()
                .collect(Collectors.joining());
    }

    private static String line(Link link, String fault) {
        return name(link.lower()) + " " + name(link.higher()) + " " + fault + "\n";
    }

    private LinkFaults parse(String text) {
        Set<Link> cuts = new HashSet<>();
        Map<Link, Duration> delays = new HashMap<>();
        for (String line : text.lines().toList()) {
            Matcher words = LINE.matcher(line);
            if (!words.matches()) {
                throw new IllegalArgumentException("a line is not like \"node1 node3 cut\"");
            }
            Link link = Link.between(Integer.parseInt(words.group(1)) - 1, Integer.parseInt(words.group(2)) - 1);
            if (link.lower() == link.higher() || link.higher() >= size) {
                throw new IllegalArgumentException("\"" + line + "\" names no link of this cluster");
            } else if (words.group(3) == null) {
                cuts.add(link);
            } else {
                delays.put(link, Duration.ofNanos(Long.parseLong(words.group(3))));
            }
        }
        return new LinkFaults(size, cuts, delays);
    }

    private static Optional<String> textOf(Path file) throws IOException {
        if (!file.toFile().exists()) {
            return Optional.empty(); // the usual case, which should not cost an idle node an exception
        }
        try (InputStream in = Files.newInputStream(file)) {
            return Optional.of(new String(in.readNBytes(MAX_BYTES), StandardCharsets.US_ASCII));
        } catch (NoSuchFileException justDeleted) {
            return Optional.empty();
        }
    }

    private static void replace(Path file, String text) throws IOException {
        Files.move(Files.writeString(temporary(file), text), file, StandardCopyOption.ATOMIC_MOVE);
    }

    private static Path temporary(Path file) {
        return file.resolveSibling(file.getFileName() + ".tmp");
    }
}
