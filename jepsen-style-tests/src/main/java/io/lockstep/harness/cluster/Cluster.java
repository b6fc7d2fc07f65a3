package io.lockstep.harness.cluster;

import io.lockstep.client.Endpoint;
import io.lockstep.harness.disk.LoopDeviceDisk;
import io.lockstep.harness.disk.NodeDisk;
import io.lockstep.harness.network.HostNames;
import io.lockstep.harness.network.NamespaceNetwork;
import io.lockstep.harness.network.PartitionableNetwork;
import io.lockstep.harness.network.RelayNetwork;
import io.lockstep.harness.process.ClusterFeature;
import io.lockstep.harness.process.OrphanedRunCleaner;
import io.lockstep.harness.process.ProblemList;
import io.lockstep.harness.process.RequiredProgram;
import io.lockstep.harness.process.ResultFileOwnership;
import io.lockstep.harness.process.RunResources;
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
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The members under test, numbered from 1. Each method that injects or undoes a fault verifies its effect. It returns
 * the problems that it found.
 *
 * <p>Closing the cluster ends every process and removes every namespace, interface, mount and file. A shutdown hook
 * does the same if the JVM exits first. If the JVM is killed, an {@link OrphanedRunCleaner} does.
 */
public final class Cluster implements AutoCloseable {
    /**
     * The description of a cluster.
     *
     * @param logFolder where the members' logs go; they are kept after the run
     * @param features the optional features that the planned faults need
     */
    public record Spec(ServerKind kind, int nodes, Path logFolder, Set<ClusterFeature> features) {
        public static final int MAX_NODES = 7;

        public Spec(ServerKind kind, int nodes, Path logFolder) {
            this(kind, nodes, logFolder, Set.of());
        }

        public Spec {
            features = Set.copyOf(features);
            if (nodes < 1 || nodes > MAX_NODES) {
                throw new IllegalArgumentException("nodes must be 1 to " + MAX_NODES + ", not " + nodes);
            }
        }
    }

    private final RunResources run;
    private final Spec spec;
    private final String token;
    private final PartitionableNetwork network;
    private final List<ServerKind.Address> addresses;
    private final FaultInjectorSet injectors;
    private final ClusterHealthPoller health;
    private final ReadPauseController readPauses;
    private final ClientPrograms programs;
    private final OrphanedRunCleaner cleaner;
    private final List<MemberProcess> members = new ArrayList<>();
    private @Nullable StandbySite standby;
    /** This field and the next three are written by the thread that injects faults, and read by other threads. */
    private final List<RequestedCompaction> compactions = new CopyOnWriteArrayList<>();

    private final List<DataLoss> losses = new CopyOnWriteArrayList<>();
    private final List<String> violations = new CopyOnWriteArrayList<>();
    private volatile Set<PartitionableNetwork.Link> cut = Set.of();
    private final Thread hook = new Thread(this::removeQuietly, "jepsen-cleanup");

    /** The extra time for a restart: twice what the first start took. Set before other threads use the cluster. */
    private Duration startAllowance = Duration.ZERO;

    private Cluster(RunResources run, Spec spec) throws IOException {
        this.run = run;
        this.spec = spec;
        this.token = "jepsen-" + run.path().getFileName() + "-" + System.nanoTime();
        this.network = spec.features().contains(ClusterFeature.RELAYS)
                ? new RelayNetwork(run, spec.nodes(), node -> member(node).pids())
                : new NamespaceNetwork(run, spec.nodes());
        this.addresses = IntStream.rangeClosed(1, spec.nodes())
                .mapToObj(network::address)
                .map(address -> spec.features().contains(ClusterFeature.NAMES) ? HostNames.named(address) : address)
                .toList();
        this.injectors = new FaultInjectorSet(spec.features(), run);
        this.health = new ClusterHealthPoller(addresses, this::isAlive);
        this.readPauses = new ReadPauseController(run.path(), members);
        this.programs = new ClientPrograms(run.path(), addresses);
        this.cleaner = new OrphanedRunCleaner();
    }

    /** @throws IOException if programs are missing; the message names the packages to install */
    public static void requireTools(Set<ClusterFeature> features) throws IOException {
        RequiredProgram.require(RequiredProgram.of(features));
    }

    /** Builds the hosts and starts the members; they may not be ready yet. */
    public static Cluster start(Spec spec) throws IOException {
        requireTools(spec.features());
        FaultInjectorSet.require(spec.features());
        Cluster cluster = new Cluster(RunResources.claim(), spec);
        Runtime.getRuntime().addShutdownHook(cluster.hook);
        try {
            cluster.build();
            if (spec.features().contains(ClusterFeature.STANDBY)) {
                cluster.standby = StandbySite.start(cluster, spec);
            }
        } catch (IOException | RuntimeException e) {
            cluster.close();
            throw e;
        }
        return cluster;
    }

    /** The lock makes the shutdown hook wait, so that it misses no member. */
    private synchronized void build() throws IOException {
        network.up();
        injectors.install(spec.nodes());
        ResultFileOwnership.folder(spec.logFolder());
        for (ServerKind.Address address : addresses) {
            int node = members.size() + 1;
            NodeDisk disk = injectors.disk(address.name());
            MemberProcess.Program program = new MemberProcess.Program(
                    injectors.commandPrefix(node, network.commandPrefix(node)),
                    spec.kind().command(launch(address, disk, false)),
                    injectors.environment(address.name()),
                    injectors.cpuLimitOrNull(node));
            members.add(new MemberProcess(address, program, spec.logFolder().resolve(address.name() + ".log"), disk));
        }
        for (MemberProcess member : members) {
            member.start();
        }
    }

    private ServerKind.Launch launch(ServerKind.Address address, NodeDisk disk, boolean joins) {
        return new ServerKind.Launch(address, addresses, token, disk.dataFolder(), joins);
    }

    private MemberProcess member(int node) {
        return members.get(node - 1);
    }

    private ServerKind.Address address(int node) {
        return addresses.get(node - 1);
    }

    public int size() {
        return addresses.size();
    }

    public List<Integer> nodes() {
        return IntStream.rangeClosed(1, size()).boxed().toList();
    }

    /** Returns the numbers of this cluster's nodes, followed by those of the standby's nodes if there is a standby. */
    public List<Integer> nodesOfAllSites() {
        int all = size() + (standby == null ? 0 : standby.cluster().size());
        return IntStream.rangeClosed(1, all).boxed().toList();
    }

    public boolean hasStandby() {
        return standby != null;
    }

    /** Returns the standby, which exists only with {@link ClusterFeature#STANDBY}. */
    public StandbySite standby() {
        return FaultInjectorSet.installed(standby, ClusterFeature.STANDBY);
    }

    /** Returns whether the second cluster shares prefixes with this one, instead of following it. */
    public boolean shares() {
        return spec.features().contains(ClusterFeature.SHARING);
    }

    RunResources resources() {
        return run;
    }

    public ServerKind kind() {
        return spec.kind();
    }

    public ClusterHealthPoller health() {
        return health;
    }

    public ClientPrograms programs() {
        return programs;
    }

    public FaultInjectorSet injectors() {
        return injectors;
    }

    public LoopDeviceDisk disk(int node) {
        return FaultInjectorSet.installed(
                member(node).disk instanceof LoopDeviceDisk disk ? disk : null, ClusterFeature.DISKS);
    }

    /** Returns a node's member name, such as {@code n1}. */
    public String name(int node) {
        return address(node).name();
    }

    /** Returns the host at which clients reach a node. The node may belong to the standby. */
    public String host(int node) {
        return node <= size() ? address(node).host() : standby().cluster().host(node - size());
    }

    /** Returns the hosts of {@link #nodesOfAllSites}. */
    public List<String> hosts() {
        return nodesOfAllSites().stream().map(this::host).toList();
    }

    /** Returns the client port, which is the same on every node of every site. */
    public int clientPort() {
        return address(1).clientPort();
    }

    /** Returns the client URL of each member. */
    public List<String> urls() {
        return addresses.stream().map(ServerKind.Address::clientUrl).toList();
    }

    /** Returns a node's client port as {@code host:port}. */
    public String clientTarget(int node) {
        return address(node).client();
    }

    public String peerUrl(int node) {
        return address(node).peerUrl();
    }

    /** Returns an admin client for this node. */
    public AdminClient admin(int node) {
        return new AdminClient(host(node) + ":" + clientPort(), AdminClient.TIMEOUT);
    }

    /** Returns an admin client for requests about sites. It calls the leader, or node 1 if there is no leader. */
    public AdminClient siteAdmin() {
        return new AdminClient(clientTarget(health.leader().orElse(1)), AdminClient.SITE_TIMEOUT);
    }

    /** Returns the members' client ports for the Java client. */
    public List<Endpoint> endpoints() {
        return urls().stream().map(Endpoint::parse).toList();
    }

    /** Returns a node's status, or empty if it does not answer within a second. The node may belong to the standby. */
    public Optional<NodeStatus> status(int node) {
        return node <= size() ? health.status(node) : standby().cluster().status(node - size());
    }

    /** Waits until every node knows a leader and the sites are connected. Gives up if a member exits. */
    public ProblemList awaitStart(Duration timeout) {
        long began = System.nanoTime();
        ProblemList missing = health.awaitStart(timeout);
        startAllowance = Duration.ofNanos(System.nanoTime() - began).multipliedBy(2);
        if (!missing.isEmpty() || standby == null) {
            return missing;
        }
        return shares() ? SharingSitePair.of(this).begin(timeout) : standby.follow(timeout);
    }

    /**
     * Waits until every node acknowledges a write and the sites have caught up. The timeout for the writes is
     * extended by the time that a restarted node needs to start.
     */
    public ProblemList awaitService(Duration timeout) {
        ProblemList missing = health.awaitWrites(timeout.plus(startAllowance));
        if (!missing.isEmpty() || standby == null) {
            return missing;
        }
        if (shares()) {
            return SharingSitePair.of(this).awaitService(timeout);
        }
        return standby.cluster().health().awaitReads(timeout).prefixed("standby ");
    }

    /** Partitions a node from all others, in both directions. Earlier cuts end. */
    public ProblemList isolate(int node) {
        return cut((from, to) -> from == node || to == node);
    }

    /** Drops packets in exactly the directions {@code (from, to)} that match. Earlier cuts end. */
    public ProblemList cut(BiPredicate<Integer, Integer> isCut) {
        List<PartitionableNetwork.Link> links = nodes().stream()
                .flatMap(from -> nodes().stream().map(to -> new PartitionableNetwork.Link(from, to)))
                .filter(link -> link.from() != link.to() && isCut.test(link.from(), link.to()))
                .toList();
        cut = Set.copyOf(links);
        network.cut(links);
        List<PartitionableNetwork.Link> open = network.notCut(links);
        return ProblemList.unless(open.isEmpty(), "packets still pass: " + open);
    }

    public ProblemList healNetwork() {
        network.cut(List.of());
        cut = Set.of();
        return ProblemList.unless(network.isFullyConnected(), "something is still cut");
    }

    /** Resets the connections between these nodes and their peers. The processes keep running. */
    public ProblemList resetConnections(Collection<Integer> nodes) throws IOException {
        boolean any = false;
        for (int node : nodes) {
            any |= network.reset(node);
        }
        return ProblemList.unless(any, "no connection of nodes " + nodes + " was reset");
    }

    /** Resets those connections, and refuses new ones until {@link #acceptConnections}. To peers this looks like a crash. */
    public ProblemList refuseConnections(Collection<Integer> nodes) throws IOException {
        nodes.forEach(node -> network.refuse(node, true));
        return resetConnections(nodes);
    }

    public ProblemList acceptConnections(Collection<Integer> nodes) {
        nodes.forEach(node -> network.refuse(node, false));
        return ProblemList.NONE;
    }

    /** Returns whether the current cuts keep a node from exchanging packets with a majority. */
    public boolean isCutOff(int node) {
        Set<PartitionableNetwork.Link> now = cut;
        long reached = nodes().stream()
                .filter(other -> !now.contains(new PartitionableNetwork.Link(node, other)))
                .filter(other -> !now.contains(new PartitionableNetwork.Link(other, node)))
                .count();
        return reached <= size() / 2;
    }

    /** Starts those of these nodes that are down. */
    public ProblemList start(Collection<Integer> nodes) throws IOException {
        for (int node : nodes) {
            member(node).start();
        }
        return onEach(nodes, MemberProcess::isAlive, "does not run");
    }

    /** Starts a node with other values for some flags. The values apply to this start only. */
    public void start(int node, Map<String, String> settings) throws IOException {
        member(node).start(settings);
    }

    /** Stops processes cleanly (SIGTERM). */
    public ProblemList stop(Collection<Integer> nodes) {
        return onEach(nodes, MemberProcess::stop, "did not end");
    }

    public ProblemList kill(Collection<Integer> nodes) {
        return onEach(nodes, MemberProcess::kill, "was not killed");
    }

    public ProblemList pause(Collection<Integer> nodes) {
        return onEach(nodes, MemberProcess::pause, "was not stopped");
    }

    public ProblemList resume(Collection<Integer> nodes) {
        return onEach(nodes, MemberProcess::resume, "was not continued");
    }

    private ProblemList onEach(Collection<Integer> nodes, Predicate<MemberProcess> fault, String otherwise) {
        List<String> ineffective = new ArrayList<>();
        for (int node : nodes) {
            if (!fault.test(member(node))) {
                ineffective.add("n" + node + " " + otherwise);
            }
        }
        return new ProblemList(ineffective);
    }

    /** Allows these nodes' processes to exit before their next start, without being reported by {@link #unexpectedEvents}. */
    public void allowExit(Collection<Integer> nodes) {
        nodes.forEach(node -> member(node).allowExit());
    }

    public boolean isAlive(int node) {
        return member(node).isAlive();
    }

    /** Whether a node's process is stopped (SIGSTOP), other than by its CPU limit. */
    public boolean isStopped(int node) {
        return member(node).isPaused();
    }

    /** Returns the id of a node's current process, or 0 if the node is down. */
    public long pid(int node) {
        return member(node).pid();
    }

    /** The resident memory of a node's process; 0 if it does not run. */
    public long residentMiB(int node) {
        return member(node).usage().residentMiB();
    }

    /** Returns the lifetimes of each node's processes, by node number. */
    public Map<Integer, List<ProcessLifetime>> lifetimes() {
        Map<Integer, List<ProcessLifetime>> lives = new HashMap<>();
        nodes().forEach(node -> lives.put(node, member(node).lifetimes()));
        if (standby != null) {
            standby.cluster().lifetimes().forEach((node, all) -> lives.put(size() + node, all));
        }
        return lives;
    }

    /** Makes a node run another version of the server from its next start on. The node keeps its data. */
    public void setServer(int node, ServerKind server) {
        MemberProcess member = member(node);
        member.setCommand(server.command(launch(member.address(), member.disk, false)));
    }

    /** Starts a node without its data, as a member that was added to the cluster under the same name and address. */
    public void join(int node) throws IOException {
        MemberProcess member = member(node);
        member.kill();
        member.disk.clear();
        member.setCommand(spec.kind().command(launch(member.address(), member.disk, true)));
        member.start();
    }

    /** Records that a node may have been removed from the cluster since this time, even if it still runs. */
    public void recordRemoval(int node, long sinceNanos) {
        member(node).recordRemoval(sinceNanos);
    }

    /** Records the current time as the moment when a node, whose process was already running, became a member. */
    public void recordJoin(int node) {
        member(node).recordJoin();
    }

    /** Deletes the data of a node that is down. */
    public void wipe(int node) throws IOException {
        member(node).disk.clear();
    }

    public Path data(int node) {
        return member(node).disk.dataFolder();
    }

    /**
     * Makes members pause at chosen points inside a read, for times that the seed decides. Blocks for at least
     * {@code millis}.
     */
    public ProblemList stopAtSteps(long millis, long seed) {
        return readPauses.during(millis, seed);
    }

    /** Returns how often members have paused at each stopping point inside a read. */
    public Map<String, Integer> stepStops() {
        return readPauses.counts();
    }

    /** Asks a node to compact the history up to a revision. */
    public void compact(int node, long revision) {
        compactions.add(new RequestedCompaction(revision, System.nanoTime()));
        admin(node).ask(client -> client.maintenance().compact(revision, false));
    }

    /** Records that, since the given time, members may lack the history before this revision. */
    public void recordCompaction(long revision, long sinceNanos) {
        compactions.add(new RequestedCompaction(revision, sinceNanos));
    }

    /** Returns the highest revision up to which history may have been compacted, or 0 if there was no compaction. */
    public long compactedTo() {
        return compactions.stream()
                .mapToLong(RequestedCompaction::revision)
                .max()
                .orElse(0);
    }

    public List<RequestedCompaction> compactions() {
        return List.copyOf(compactions);
    }

    /** Records that the leading site is dead, and that the next one may lack its newest writes, or all of them. */
    public void recordLoss(boolean wiped) {
        losses.add(new DataLoss(System.nanoTime(), wiped));
    }

    public List<DataLoss> losses() {
        return List.copyOf(losses);
    }

    /** Records that a server has broken a guarantee. {@link #unexpectedEvents} reports it. */
    public void recordViolation(String what) {
        violations.add(what);
    }

    /** Returns the recorded violations, and the processes that exited unexpectedly. */
    public List<String> unexpectedEvents() {
        Stream<String> ofStandby = standby == null
                ? Stream.empty()
                : standby.cluster().unexpectedEvents().stream().map(surprise -> "standby: " + surprise);
        return Stream.of(
                        violations.stream(),
                        members.stream().flatMap(member -> member.unexpectedExits().stream()),
                        ofStandby)
                .flatMap(each -> each)
                .toList();
    }

    /** Returns the file with a node's output. */
    public Path log(int node) {
        return member(node).log();
    }

    public List<Path> logs() {
        Stream<Path> ofStandby = standby == null ? Stream.empty() : standby.cluster().logs().stream();
        return Stream.concat(members.stream().map(MemberProcess::log), ofStandby)
                .toList();
    }

    @Override
    public void close() {
        removeQuietly();
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException shuttingDown) {
            // The JVM is shutting down, so the hook does the same cleanup.
        }
    }

    /** Removes everything. Both {@link #close} and the shutdown hook may call it, even while a fault is in progress. */
    private synchronized void removeQuietly() {
        programs.close();
        if (standby != null) {
            standby.close();
        }
        health.close();
        members.forEach(MemberProcess::retire);
        network.close();
        try {
            run.remove();
        } catch (IOException | RuntimeException e) {
            System.err.println("could not clean up " + run.path() + "; the next run will try again: " + e.getMessage());
        }
        cleaner.close();
    }
}
