package io.lockstep.harness.cluster;

import io.lockstep.client.Endpoint;
import io.lockstep.harness.disk.Disk;
import io.lockstep.harness.disk.LoopDisk;
import io.lockstep.harness.network.Hosts;
import io.lockstep.harness.network.Network;
import io.lockstep.harness.network.Relays;
import io.lockstep.harness.process.Gear;
import io.lockstep.harness.process.KeptFiles;
import io.lockstep.harness.process.RunFolder;
import io.lockstep.harness.process.Tool;
import io.lockstep.harness.server.ServerKind;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The members under test. Faults are done to sets of nodes, numbered from 1; each returns what shows that it had no
 * effect, or an empty text.
 *
 * <p>Closing ends every process and removes every namespace, interface, mount and file. If the JVM is asked to end, a shutdown hook
 * does the same; if it is killed, the next run does.
 */
public final class Cluster implements AutoCloseable {
    /** Of every node. */
    public static final int CLIENT_PORT = ServerKind.Address.CLIENT_PORT;

    /**
     * What to build.
     *
     * @param logFolder where the members' output goes; it is kept
     * @param gear what some faults need
     */
    public record Spec(ServerKind kind, int nodes, Path logFolder, Set<Gear> gear) {
        public static final int MAX_NODES = 7;

        public Spec(ServerKind kind, int nodes, Path logFolder) {
            this(kind, nodes, logFolder, Set.of());
        }

        public Spec {
            gear = Set.copyOf(gear);
            if (nodes < 1 || nodes > MAX_NODES) {
                throw new IllegalArgumentException("nodes must be 1 to " + MAX_NODES + ", not " + nodes);
            }
        }
    }

    private final RunFolder run;
    private final Spec spec;
    private final String token;
    private final Hosts hosts;
    private final List<ServerKind.Address> addresses;
    private final Equipment equipment;
    private final Health health;
    private final StepStops stepStops;
    private final List<Member> members = new ArrayList<>();
    private @Nullable Standby standby;
    /** Written by the nemesis thread, read by others; as the next two. */
    private final List<Compaction> compactions = new CopyOnWriteArrayList<>();

    private final List<String> wrongs = new CopyOnWriteArrayList<>();
    private volatile Set<Hosts.Link> cut = Set.of();
    private final Thread hook = new Thread(this::removeQuietly, "jepsen-cleanup");

    private Cluster(RunFolder run, Spec spec) {
        this.run = run;
        this.spec = spec;
        this.token = "jepsen-" + run.path().getFileName() + "-" + System.nanoTime();
        this.hosts = spec.gear().contains(Gear.RELAYS)
                ? new Relays(run, spec.nodes(), node -> member(node).pids())
                : new Network(run, spec.nodes());
        this.addresses =
                IntStream.rangeClosed(1, spec.nodes()).mapToObj(hosts::address).toList();
        this.equipment = new Equipment(spec.gear(), run);
        this.health = new Health(addresses, this::isAlive);
        this.stepStops = new StepStops(run.path(), members);
    }

    /** @throws IOException one line that names the packages to install, if programs are missing */
    public static void requireTools(Set<Gear> gear) throws IOException {
        Tool.require(Tool.of(gear));
    }

    /** Builds the hosts and starts the members; they may not be ready yet. */
    public static Cluster start(Spec spec) throws IOException {
        requireTools(spec.gear());
        Equipment.require(spec.gear());
        Cluster cluster = new Cluster(RunFolder.claim(), spec);
        Runtime.getRuntime().addShutdownHook(cluster.hook);
        try {
            cluster.build();
            if (spec.gear().contains(Gear.STANDBY)) {
                cluster.standby = Standby.start(cluster, spec);
            }
        } catch (IOException | RuntimeException e) {
            cluster.close();
            throw e;
        }
        return cluster;
    }

    private void build() throws IOException {
        hosts.up();
        equipment.install(spec.nodes());
        KeptFiles.folder(spec.logFolder());
        for (ServerKind.Address address : addresses) {
            Disk disk = equipment.disk(address.name());
            Member.Program program = new Member.Program(
                    hosts.runThere(members.size() + 1),
                    spec.kind().command(launch(address, disk, false)),
                    equipment.environment(address.name()));
            members.add(new Member(address, program, spec.logFolder().resolve(address.name() + ".log"), disk));
        }
        for (Member member : members) {
            member.start();
        }
    }

    private ServerKind.Launch launch(ServerKind.Address address, Disk disk, boolean joins) {
        return new ServerKind.Launch(address, addresses, token, disk.dataFolder(), joins);
    }

    private Member member(int node) {
        return members.get(node - 1);
    }

    private ServerKind.Address address(int node) {
        return addresses.get(node - 1);
    }

    public int size() {
        return addresses.size();
    }

    /** All node numbers. */
    public List<Integer> nodes() {
        return IntStream.rangeClosed(1, size()).boxed().toList();
    }

    /** All node numbers, and on from them those of the standby, if there is one: clients use them all. */
    public List<Integer> nodesOfAllSites() {
        int all = size() + (standby == null ? 0 : standby.cluster().size());
        return IntStream.rangeClosed(1, all).boxed().toList();
    }

    public boolean hasStandby() {
        return standby != null;
    }

    /** The cluster that follows this one. */
    public Standby standby() {
        return Equipment.had(standby, Gear.STANDBY);
    }

    RunFolder folder() {
        return run;
    }

    /** What runs on the nodes. */
    public ServerKind kind() {
        return spec.kind();
    }

    /** What the members say about themselves. */
    public Health health() {
        return health;
    }

    /** What some faults are done with. */
    public Equipment equipment() {
        return equipment;
    }

    public LoopDisk disk(int node) {
        return Equipment.had(member(node).disk instanceof LoopDisk disk ? disk : null, Gear.DISKS);
    }

    /** As the members know it. */
    public String name(int node) {
        return address(node).name();
    }

    /** Where clients reach a node, also one of the standby. */
    public String host(int node) {
        return node <= size() ? address(node).host() : standby().cluster().host(node - size());
    }

    /** Where clients reach its members: a URL for each. */
    public List<String> urls() {
        return addresses.stream().map(ServerKind.Address::clientUrl).toList();
    }

    /** The same with the port: {@code host:port}. */
    public String clientTarget(int node) {
        return address(node).client();
    }

    public String peerUrl(int node) {
        return address(node).peerUrl();
    }

    /** Returns an operator who talks to this node. */
    public Operator operator(int node) {
        return new Operator(host(node) + ":" + CLIENT_PORT, Operator.TIMEOUT);
    }

    /** Returns an operator for requests about sites, who talks to the leader, or to node 1 if there is no leader. */
    public Operator siteOperator() {
        return new Operator(clientTarget(health.leader().orElse(1)), Operator.SITE_TIMEOUT);
    }

    /** Returns the members' client ports for the Java client. */
    public List<Endpoint> endpoints() {
        return urls().stream().map(Endpoint::parse).toList();
    }

    /** What a node says of itself, also one of the standby; empty if it does not answer within a second. */
    public Optional<NodeStatus> status(int node) {
        return node <= size() ? health.status(node) : standby().cluster().status(node - size());
    }

    /** Waits until all is as it should be at the start. Returns what is missing, or an empty text. */
    public String awaitStart(Duration patience) {
        String missing = health.awaitReady(patience);
        return missing.isEmpty() && standby != null ? standby.follow(patience) : missing;
    }

    /** Waits until every node acknowledges a write, and the standby has caught up. Returns what is missing, or an empty text. */
    public String awaitService(Duration patience) {
        String missing = health.awaitWrites(patience);
        if (!missing.isEmpty() || standby == null) {
            return missing;
        }
        String behind = standby.cluster().health().awaitReads(patience);
        return behind.isEmpty() ? "" : "standby " + behind;
    }

    /** Stops packets in these directions, {from, to} each, instead of those that were stopped before. */
    public String cut(Collection<int[]> directions) {
        List<Hosts.Link> links = directions.stream()
                .map(pair -> new Hosts.Link(pair[0], pair[1]))
                .toList();
        cut = Set.copyOf(links);
        hosts.cut(links);
        List<Hosts.Link> open = hosts.notCut(links);
        return open.isEmpty() ? "" : "packets still pass: " + open;
    }

    public String healNetwork() {
        hosts.cut(List.of());
        cut = Set.of();
        return hosts.isWhole() ? "" : "something is still cut";
    }

    /** Whether a node reaches no majority, because packets from or to the others are stopped. */
    public boolean isCutOff(int node) {
        Set<Hosts.Link> now = cut;
        long reached = nodes().stream()
                .filter(other -> !now.contains(new Hosts.Link(node, other)))
                .filter(other -> !now.contains(new Hosts.Link(other, node)))
                .count();
        return reached <= size() / 2;
    }

    /** Starts what does not run. */
    public String start(Collection<Integer> nodes) throws IOException {
        for (int node : nodes) {
            member(node).start();
        }
        return onEach(nodes, Member::isAlive, "does not run");
    }

    /** Starts a node that is down with other values for some flags. Its next start has the usual ones. */
    public void start(int node, Map<String, String> settings) throws IOException {
        member(node).start(settings);
    }

    /** Stops processes cleanly (SIGTERM). */
    public String stop(Collection<Integer> nodes) {
        return onEach(nodes, Member::stop, "did not end");
    }

    public String kill(Collection<Integer> nodes) {
        return onEach(nodes, Member::kill, "was not killed");
    }

    public String pause(Collection<Integer> nodes) {
        return onEach(nodes, Member::pause, "was not stopped");
    }

    public String resume(Collection<Integer> nodes) {
        return onEach(nodes, Member::resume, "was not continued");
    }

    private String onEach(Collection<Integer> nodes, Predicate<Member> fault, String otherwise) {
        List<String> ineffective = new ArrayList<>();
        for (int node : nodes) {
            if (!fault.test(member(node))) {
                ineffective.add("n" + node + " " + otherwise);
            }
        }
        return String.join(", ", ineffective);
    }

    /** If these nodes' processes end before they are started again, that is no surprise. */
    public void excuse(Collection<Integer> nodes) {
        nodes.forEach(node -> member(node).excuse());
    }

    public boolean isAlive(int node) {
        return member(node).isAlive();
    }

    /** Whether a node's process is stopped (SIGSTOP). */
    public boolean isStopped(int node) {
        return member(node).isStopped();
    }

    /** The process of a node; another one after each start, 0 if it does not run. */
    public long pid(int node) {
        return member(node).pid();
    }

    /** The resident memory of a node's process; 0 if it does not run. */
    public long residentMiB(int node) {
        return member(node).usage().residentMiB();
    }

    /** The processes of each node. */
    public Map<Integer, List<Life>> lives() {
        Map<Integer, List<Life>> lives = new HashMap<>();
        nodes().forEach(node -> lives.put(node, member(node).lives()));
        if (standby != null) {
            standby.cluster().lives().forEach((node, all) -> lives.put(size() + node, all));
        }
        return lives;
    }

    /** Replaces a node's server from its next start on, by another version of the same. The node keeps its data. */
    public void runBy(int node, ServerKind server) {
        Member member = member(node);
        member.setCommand(server.command(launch(member.address(), member.disk, false)));
    }

    /** Starts a node without its data, as a member that was added to the cluster under the same name and address. */
    public void join(int node) throws IOException {
        Member member = member(node);
        member.kill();
        member.disk.clear();
        member.setCommand(spec.kind().command(launch(member.address(), member.disk, true)));
        member.start();
    }

    /** Notes that a node is being removed from the cluster, or may be, since this time, whether it runs or not. */
    public void leaves(int node, long sinceNanos) {
        member(node).leave(sinceNanos);
    }

    /** Notes that a node's process, which was no member when it started, is one from now on. */
    public void hasJoined(int node) {
        member(node).hasJoined();
    }

    /** Deletes the data of a node that is down. */
    public void empty(int node) throws IOException {
        member(node).disk.clear();
    }

    /** The folder of a node's data. */
    public Path data(int node) {
        return member(node).disk.dataFolder();
    }

    /** Lets members stop themselves between two steps of a read, and continues each after a time that the seed decides. Blocks. */
    public String stopAtSteps(long millis, long seed) {
        return stepStops.during(millis, seed);
    }

    /** How often members have stopped themselves, by step. */
    public Map<String, Integer> stepStops() {
        return stepStops.counts();
    }

    /** Has one node compact the history up to a revision. */
    public void compact(int node, long revision) {
        compactions.add(new Compaction(revision, System.nanoTime()));
        operator(node).ask(client -> client.maintenance().compact(revision, false));
    }

    /** Notes that members may forget what was before a revision, since some time. */
    public void forgets(long revision, long sinceNanos) {
        compactions.add(new Compaction(revision, sinceNanos));
    }

    /** The newest revision up to which history was compacted, or may have been; 0: none was. */
    public long compactedTo() {
        return compactions.stream().mapToLong(Compaction::revision).max().orElse(0);
    }

    public List<Compaction> compactions() {
        return List.copyOf(compactions);
    }

    /** Notes something that servers must never do. */
    public void wrong(String what) {
        wrongs.add(what);
    }

    /** What servers must never do and did, and processes that ended though nobody ended them. */
    public List<String> surprises() {
        Stream<String> ofStandby = standby == null
                ? Stream.empty()
                : standby.cluster().surprises().stream().map(surprise -> "standby: " + surprise);
        return Stream.of(wrongs.stream(), members.stream().flatMap(member -> member.surprises().stream()), ofStandby)
                .flatMap(each -> each)
                .toList();
    }

    /** What a node has printed. */
    public Path log(int node) {
        return member(node).log();
    }

    public List<Path> logs() {
        Stream<Path> ofStandby = standby == null ? Stream.empty() : standby.cluster().logs().stream();
        return Stream.concat(members.stream().map(Member::log), ofStandby).toList();
    }

    @Override
    public void close() {
        removeQuietly();
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException shuttingDown) {
            // The hook runs or has run: it does the same.
        }
    }

    /** Can run twice: the nemesis thread may still be at work when the JVM ends. */
    private synchronized void removeQuietly() {
        if (standby != null) {
            standby.close();
        }
        health.close();
        members.forEach(Member::kill);
        hosts.close();
        try {
            run.remove();
        } catch (IOException | RuntimeException e) {
            System.err.println("could not clear away " + run.path() + ", the next run will: " + e.getMessage());
        }
    }
}
