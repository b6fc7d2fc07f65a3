package io.lockstep.node.boot.process;

import io.lockstep.node.base.LogTextEscaper;
import io.lockstep.node.base.admission.MemoryPlan;
import io.lockstep.node.base.clock.MaintenanceClock;
import io.lockstep.node.base.version.Version;
import io.lockstep.node.boot.logging.LogConfigurator;
import io.lockstep.node.boot.wiring.HostEnvironment;
import io.lockstep.node.boot.wiring.Node;
import io.lockstep.node.boot.wiring.SimulatedPeerFaults;
import io.lockstep.node.boot.wiring.StartupCatchUpWait;
import io.lockstep.node.config.ConfigException;
import io.lockstep.node.config.NodeConfig;
import io.lockstep.node.config.NodeFlags;
import io.lockstep.node.config.SettingSources;
import io.lockstep.node.config.Settings;
import io.lockstep.node.raft.FatalErrorListener;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code kv node}: runs one node in the foreground, until it gets SIGTERM or SIGINT, or can't continue. */
@Command(
        name = "kv node",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        abbreviateSynopsis = true,
        usageHelpWidth = 120,
        description = "Runs one node in the foreground.",
        footer = {
            "",
            "Each setting can also be given in the environment (--data-dir: LOCKSTEP_DATA_DIR) or in the file of"
                    + " --config-file.",
            "",
            "Examples:",
            "  kv node --name n1 --data-dir /var/lib/lockstep",
            "  kv node --name n1 --initial-cluster"
                    + " n1=http://10.0.0.1:2380,n2=http://10.0.0.2:2380,n3=http://10.0.0.3:2380 \\",
            "      --listen-peer-urls http://10.0.0.1:2380 --listen-client-urls http://10.0.0.1:2379",
            "",
            "Exit codes: 1 could not start, 2 a setting is wrong, 3 permanently refused or could not continue; 143 and 130"
                    + " after SIGTERM and SIGINT.",
        })
public final class NodeProcess implements Callable<Integer> {
    public static final int EXIT_NOT_STARTED = 1;
    public static final int EXIT_USAGE = 2;
    public static final int EXIT_FATAL = 3;

    /** The flags that work even if a setting is wrong. */
    private static final Set<String> HELP = Set.of("-h", "-help", "--help", "-V", "-version", "--version");

    /** Subcommands of {@code etcd} that start a proxy instead of a server. Lockstep refuses them. */
    private static final Set<String> PROXIES = Set.of("gateway", "grpc-proxy");

    private final Map<String, String> environment;
    private final boolean inPlaceOfEtcd;

    @Mixin
    private final NodeFlags flags;

    private Runnable onStarted = () -> {};
    private SettingSources sources = SettingSources.none();

    public NodeProcess() {
        this(Map.of());
    }

    NodeProcess(Map<String, String> environment) {
        this.environment = environment;
        this.inPlaceOfEtcd = SettingSources.isInPlaceOfEtcd(environment);
        this.flags = new NodeFlags(inPlaceOfEtcd);
    }

    /** Returns the exit code. A usage error is one line on standard error. */
    public static int run(String... arguments) {
        return run(() -> {}, arguments);
    }

    /** @param onStarted runs once the node has started */
    static int run(Runnable onStarted, String... arguments) {
        NodeProcess command = new NodeProcess(System.getenv());
        command.onStarted = onStarted;
        CommandLine line = new CommandLine(command);
        line.setParameterExceptionHandler((e, args) -> refuse(e.getMessage()));
        try {
            return line.execute(command.prepare(line, List.of(arguments)));
        } catch (ConfigException e) {
            return refuse(e.getMessage());
        }
    }

    /** Reads the variables and the settings file, and returns the arguments that {@code line} is to parse. */
    String[] prepare(CommandLine line, List<String> arguments) {
        line.getCommandSpec().versionProvider(() -> version(arguments));
        if (!arguments.isEmpty() && PROXIES.contains(arguments.get(0))) {
            throw new ConfigException("etcd's " + arguments.get(0) + " is not supported: give the clients the members'"
                    + " addresses, or put a TCP load balancer in front of them");
        }
        boolean onlyHelp = !arguments.isEmpty() && HELP.containsAll(arguments);
        sources = SettingSources.of(arguments, onlyHelp ? Map.of() : environment, Settings.names());
        line.setDefaultValueProvider(sources);
        return sources.arguments().toArray(String[]::new);
    }

    /**
     * Installers parse the first line of {@code etcd --version}, so etcd's version comes first when we replace etcd.
     */
    private String[] version(List<String> arguments) {
        String etcd = "etcd Version: " + SettingSources.reportedEtcdVersion(arguments, environment);
        String own = "Lockstep Version: " + Version.TEXT;
        return inPlaceOfEtcd ? new String[] {etcd, own} : new String[] {own, etcd};
    }

    /** @throws ConfigException if a node can't start with the settings that were parsed */
    NodeConfig config() {
        ImageDataDirGuard.check(sources, environment);
        NodeConfig config = flags.toConfig();
        sources.checkFirstStart(config.dataDirectory());
        sources.checkSecurity();
        return config;
    }

    List<String> warnings() {
        return sources.warnings();
    }

    private static int refuse(@Nullable String why) {
        System.err.println(
                "kv node: " + LogTextEscaper.of(String.valueOf(why)) + " (kv node --help lists the settings)");
        return EXIT_USAGE;
    }

    @Override
    public Integer call() {
        CountDownLatch end = new CountDownLatch(1);
        AtomicReference<String> reason = new AtomicReference<>("");
        Node node;
        try {
            NodeConfig config = config();
            // Set these properties before creating the first logger, which configures logging.
            flags.logLevel().ifPresent(level -> System.setProperty(LogConfigurator.LEVEL_PROPERTY, level));
            flags.logFormat().ifPresent(format -> System.setProperty(LogConfigurator.FORMAT_PROPERTY, format));
            System.getProperties().putIfAbsent(LogConfigurator.MEMBER_PROPERTY, config.name());
            sayWhereSettingsAreFrom();
            logMemoryPlan(config);
            FatalErrorListener fatal = (what, cause) -> {
                logger().error("the node can't continue and stops: {}", what, cause);
                reason.set(what);
                end.countDown();
            };
            node = start(config, fatal);
        } catch (ConfigException e) {
            LogConfigurator.flush();
            return refuse(e.getMessage() + sources.place(e));
        } catch (Node.NotStarted e) {
            LogConfigurator.flush();
            System.err.println("kv node: " + LogTextEscaper.of(String.valueOf(e.getMessage())));
            return e.isFinal() ? EXIT_FATAL : EXIT_NOT_STARTED;
        }
        Thread stop = new Thread(() -> stop(node), "lockstep-stop");
        Runtime.getRuntime().addShutdownHook(stop);
        SystemdNotifier.reportWhenServing(node, System.getenv());
        onStarted.run();
        NativeHeapTrimmer.trimPeriodically();
        awaitQuietly(end);
        // A removed member stops as after SIGTERM. After any other fatal error, closing the node could hang on the
        // broken part. The data is safe in the Raft log.
        if (node.isRemoved()) {
            node.close();
            logger().error("the node has stopped: {}", reason.get()); // Operators look at the last line.
        }
        LogConfigurator.flush();
        return end.getCount() == 0 ? EXIT_FATAL : 0;
    }

    private static void stop(Node node) {
        node.close();
        LogConfigurator.flush();
    }

    Node start(NodeConfig config, FatalErrorListener fatal) throws Node.NotStarted {
        SimulatedPeerFaults peerFaults = new SimulatedPeerFaults();
        Optional<FaultFilePoller> faults = FaultFilePoller.beforeStart(config, peerFaults);
        var host = new HostEnvironment(
                fatal,
                LogConfigurator::changeLevel,
                peerFaults,
                MaintenanceClock.SYSTEM,
                StartupCatchUpWait.OF_A_PROCESS);
        Node node = Node.start(config, host, sources::checkAuthentication);
        faults.ifPresent(follower -> follower.follow(node));
        return node;
    }

    private void sayWhereSettingsAreFrom() {
        if (!sources.usedVariables().isEmpty()) {
            logger().info("settings from the environment: {}", String.join(", ", sources.usedVariables()));
        }
        warnings().forEach(LoggerFactory.getLogger(LogConfigurator.SETTINGS_LOGGER)::warn);
    }

    private static void logMemoryPlan(NodeConfig config) {
        MemoryPlan plan = MemoryPlan.ofThisProcess();
        plan.warning(config.limits().maxRequestBytes())
                .ifPresentOrElse(
                        warning -> logger().warn("{}; {}", plan.describe(), warning),
                        () -> logger().info("{}", plan.describe()));
    }

    private static void awaitQuietly(CountDownLatch end) {
        try {
            end.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static Logger logger() {
        return LoggerFactory.getLogger(NodeProcess.class);
    }
}
