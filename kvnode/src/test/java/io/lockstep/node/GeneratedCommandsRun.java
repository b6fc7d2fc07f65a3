package io.lockstep.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.AppenderBase;
import com.google.common.collect.ConcurrentHashMultiset;
import com.google.common.collect.EvictingQueue;
import com.google.common.collect.Multiset;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.MessageOrBuilder;
import io.grpc.CallOptions;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.lockstep.api.AlarmMember;
import io.lockstep.api.AlarmRequest;
import io.lockstep.api.AuthDisableRequest;
import io.lockstep.node.boot.ports.TestPortAllocator;
import io.lockstep.node.boot.wiring.NodeParts;
import io.lockstep.node.config.AuthSettings;
import io.lockstep.node.datadir.recover.ArchiveLocation;
import io.lockstep.node.datadir.recover.ClusterRecovery;
import io.lockstep.node.datadir.recover.LocalMemberDirectory;
import io.lockstep.node.error.KvException;
import io.lockstep.node.rpc.RpcMethodTable;
import io.lockstep.node.state.apply.CommandResult;
import io.lockstep.node.state.apply.FeatureLevel;
import io.lockstep.node.state.mvcc.ReadView;
import io.lockstep.proto.log.Command;
import io.lockstep.proto.log.Command.CommandCase;
import io.lockstep.proto.log.MemberRecord;
import io.lockstep.proto.log.SetSite;
import io.lockstep.proto.log.UpdateMember;
import io.lockstep.proto.share.ConflictRule;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/**
 * A cluster of three whole nodes that gets generated commands. Half of them are requests to any unary method of the API.
 * The others go straight into the log, as those do that members and other sites build.
 */
final class GeneratedCommandsRun implements AutoCloseable {
    private static final String[] NAMES = {"a", "b", "c"};
    private static final Duration PROPOSAL_TIMEOUT = Duration.ofSeconds(5);
    /** Some calls wait by design, such as those for a lock. */
    private static final long CALL_TIMEOUT_MILLIS = 50;

    private static final int MAX_REPEATS_OF_A_WARNING = 20;
    private static final int COMMANDS_BETWEEN_UNBLOCKS = 150;
    private static final int COMMANDS_SHOWN = 3;
    private static final List<MethodDescriptor<?, ?>> METHODS = RpcMethodTable.methodsOfApi()
            .filter(method -> method.getType() == MethodDescriptor.MethodType.UNARY)
            .toList();

    /** Members build these commands only from requests that they have checked, so they reach the log only that way. */
    private static final Set<CommandCase> CHECKED_BY_THE_API =
            Set.of(CommandCase.ADD_MEMBER, CommandCase.UPDATE_MEMBER, CommandCase.BATCH);

    private final Path folder;
    private final NamedNodes nodes;
    private final Random random;
    private final MessageGenerator generator;
    private final List<String> unusedUrls = Stream.of("http", "http", "https")
            .map(scheme -> scheme + "://127.0.0.1:" + TestPortAllocator.take())
            .toList();
    private final Queue<String> lastCommands = EvictingQueue.create(COMMANDS_SHOWN);
    private final Multiset<String> warnings = ConcurrentHashMultiset.create();
    private final Multiset<String> errors = ConcurrentHashMultiset.create();
    private final Logger log = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
    private final AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
            if (event.getLevel() == Level.ERROR && event.getThrowableProxy() != null) {
                errors.add(event.getMessage() + ": " + ThrowableProxyUtil.asString(event.getThrowableProxy()));
            } else if (event.getLevel().isGreaterOrEqual(Level.WARN)
                    && event.getLoggerName().startsWith("io.lockstep")) {
                warnings.add(event.getFormattedMessage());
            }
        }
    };

    GeneratedCommandsRun(Path folder, long seed) {
        this.folder = folder;
        this.nodes = new NamedNodes(folder);
        this.random = new Random(seed);
        appender.start();
        log.addAppender(appender);
        startAll();
        nodes.awaitMembers("a", NAMES);
        await().atMost(NamedNodes.TIMEOUT)
                .until(() -> NodeParts.featureLevel(nodes.node("a")) == FeatureLevel.SUPPORTED);
        // Commands may rename and move member c, but a and b must remain a majority that can find each other.
        Set<Long> reserved = Set.of(nodes.node("a").memberId(), nodes.node("b").memberId());
        generator = new MessageGenerator(random, unusedUrls, reserved);
    }

    private void startAll() {
        AuthSettings auth = AuthSettings.DEFAULT;
        for (String name : NAMES) {
            nodes.start(nodes.settings(name, NAMES).auth(new AuthSettings(auth.tokens(), auth.tokenIdle(), 4, false)));
        }
    }

    /** Sends requests and commands until the log has gained this many. Those that are refused earlier don't count. */
    void commit(int count) {
        long end = inView("a", ReadView::appliedIndex) + count;
        for (int tries = 0; inView("a", this::learn) < end; tries++) {
            assertThat(tries).as("the cluster commits commands").isLessThan(count * 20);
            if (tries % COMMANDS_BETWEEN_UNBLOCKS == 0) {
                unblock();
            }
            KvNode node = nodes.node(random.nextBoolean() ? "a" : "b");
            if (random.nextBoolean()) {
                call(node, METHODS.get(random.nextInt(METHODS.size())));
            } else {
                propose(node);
            }
            requireAlive();
        }
    }

    /** Leaves the states in which the cluster rejects most commands, picks a role, and shares a prefix. */
    private void unblock() {
        commit(Command.newBuilder().setAuthDisable(AuthDisableRequest.getDefaultInstance()));
        for (AlarmMember alarm : inView("a", ReadView::alarms)) {
            commit(Command.newBuilder()
                    .setAlarm(AlarmRequest.newBuilder()
                            .setAction(AlarmRequest.AlarmAction.DEACTIVATE)
                            .setMemberID(alarm.getMemberID())
                            .setAlarmValue(alarm.getAlarmValue())));
        }
        long epoch = inView("a", ReadView::site).getEpoch();
        SetSite.Builder role = SetSite.newBuilder().setKnownEpoch(epoch);
        if (random.nextBoolean()) {
            role.getLeadBuilder().setEpoch(epoch + 1);
        } else {
            role.getFollowBuilder()
                    .setEpoch(epoch + 1)
                    .getSourceBuilder()
                    .setClusterId(1)
                    .addEndpoints(unusedUrls.get(0));
            role.getFollowBuilder().getTermsBuilder().setCopiesUsers(random.nextBoolean());
        }
        commit(Command.newBuilder().setSetSite(role));
        Command.Builder share = Command.newBuilder().setProposerWallMillis(System.currentTimeMillis());
        share.getChangeShareBuilder()
                .setPrefix(ByteString.copyFromUtf8("a/"))
                .getJoinBuilder()
                .setSite("a")
                .setRule(ConflictRule.KEEP)
                .addPeersBuilder()
                .setSite("b")
                .addEndpoints(unusedUrls.get(1));
        commit(share);
    }

    private void commit(Command.Builder command) {
        await().atMost(NamedNodes.TIMEOUT)
                .pollDelay(Duration.ZERO)
                .failFast(this::requireAlive)
                .ignoreExceptions()
                .until(() -> NodeParts.propose(nodes.node("a"), command.setByCluster(true), PROPOSAL_TIMEOUT)
                                .join()
                        != null);
    }

    private long learn(ReadView view) {
        view.members().forEach(generator::learn);
        view.shares().forEach(generator::learn);
        generator.learn(view.site());
        generator.remember("epoch", view.site().getEpoch());
        generator.remember("revision", view.revision());
        generator.remember("term", view.term());
        generator.remember("millis", System.currentTimeMillis());
        return view.appliedIndex();
    }

    @SuppressWarnings("unchecked") // All methods of the API take and return protobuf messages.
    private void call(KvNode node, MethodDescriptor<?, ?> untyped) {
        var method = (MethodDescriptor<Message, Message>) untyped;
        var marshaller = (MethodDescriptor.PrototypeMarshaller<Message>) method.getRequestMarshaller();
        Message request = generator.any(marshaller.getMessagePrototype());
        if (method.getFullMethodName().endsWith("/MemberRemove") && namesC(request)) {
            return;
        }
        lastCommands.add(method.getFullMethodName() + " " + oneLine(request));
        CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(CALL_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
        try {
            generator.learn(ClientCalls.blockingUnaryCall(node.channel(), method, options, request));
        } catch (StatusRuntimeException refused) {
            // Most odd requests are. One that fails unexpectedly is logged as an error.
        }
    }

    private void propose(KvNode node) {
        Command command = generator.known(Command.getDefaultInstance());
        boolean isFitted = random.nextInt(3) == 0;
        while (isFitted && !CommandFitter.KINDS.contains(command.getCommandCase())) {
            command = generator.known(Command.getDefaultInstance());
        }
        if (CHECKED_BY_THE_API.contains(command.getCommandCase()) || namesC(command.getRemoveMember())) {
            return;
        }
        // Without this, few commands would pass once authentication is on.
        Command.Builder proposed = command.toBuilder().setByCluster(command.getByCluster() || random.nextBoolean());
        if (isFitted) {
            try (ReadView view = NodeParts.view(node)) {
                new CommandFitter(view).fit(proposed.setByCluster(true));
            }
        }
        lastCommands.add(oneLine(proposed));
        try {
            CommandResult result =
                    NodeParts.propose(node, proposed, PROPOSAL_TIMEOUT).join();
            if (result.response() != null) {
                generator.learn(result.response());
            }
        } catch (CompletionException failed) {
            assertThat(failed).as("%s", lastCommands).hasCauseInstanceOf(KvException.class);
        }
    }

    private static String oneLine(MessageOrBuilder message) {
        return message.toString().replaceAll("\\s+", " ").replaceAll("x{50,}", "x…");
    }

    /** A member that is removed stops, and rightly so. */
    private boolean namesC(Message removal) {
        return removal.getAllFields().containsValue(nodes.node("c").memberId());
    }

    private void requireAlive() {
        assertThat(nodes.fatals)
                .as("members that stopped after %s", lastCommands)
                .isEmpty();
    }

    /** Kills all members, so that they replay their logs. */
    void restart() {
        nodes.crash(NAMES);
        startAll();
        awaitCluster("a");
    }

    private void awaitCluster(String name) {
        await().atMost(NamedNodes.TIMEOUT)
                .pollDelay(Duration.ZERO)
                .failFast(this::requireAlive)
                .ignoreExceptions()
                .until(() -> {
                    NodeInternals.of(nodes.node(name))
                            .awaitCluster(System.nanoTime() + PROPOSAL_TIMEOUT.toNanos())
                            .join();
                    return true;
                });
    }

    /** Gives member c its real address again, as an operator would. */
    void correctAddress() {
        commit(Command.newBuilder()
                .setUpdateMember(UpdateMember.newBuilder()
                        .setMemberId(nodes.node("c").memberId())
                        .addPeerUrls(nodes.url("c"))
                        .setMoves(true)));
    }

    void requireEqualStates() {
        awaitCluster("a");
        await().atMost(NamedNodes.TIMEOUT)
                .pollDelay(Duration.ZERO)
                .failFast(this::requireAlive)
                .untilAsserted(
                        () -> assertThat(List.of(stateOf("b"), stateOf("c"))).containsOnly(stateOf("a")));
    }

    private List<Object> stateOf(String name) {
        return inView(
                name,
                view -> List.of(
                        view.appliedIndex(),
                        view.revision(),
                        view.hashKv(0),
                        view.members(),
                        view.alarms(),
                        view.site(),
                        view.shares()));
    }

    private <T> T inView(String name, Function<ReadView, T> read) {
        try (ReadView view = NodeParts.view(nodes.node(name))) {
            return read.apply(view);
        }
    }

    /** Does what {@code kv recover} does after b and c have lost their disks, and starts the members again. */
    void recover() throws IOException {
        Set<String> lost = namesOfOtherMembers();
        nodes.crash("a");
        nodes.wipe("b");
        nodes.wipe("c");
        List<LocalMemberDirectory> directories = Stream.of(NAMES)
                .map(name -> new LocalMemberDirectory(
                        nodes.directory(name), name, nodes.url(name), List.of(), 0, ArchiveLocation.NONE))
                .toList();
        try (ClusterRecovery recovery = new ClusterRecovery(folder, new AgreeingOperator())) {
            recovery.run(directories, List.of(), lost, "");
        }
        startAll();
    }

    /** A recovery calls a member by its id if its name is missing or repeated. */
    private Set<String> namesOfOtherMembers() {
        Set<String> taken = new HashSet<>(Set.of(""));
        Set<String> others = new HashSet<>();
        for (MemberRecord member : inView("a", ReadView::members)) {
            String name = taken.add(member.getName()) ? member.getName() : Long.toHexString(member.getMemberId());
            if (member.getMemberId() != nodes.node("a").memberId()) {
                others.add(name);
            }
        }
        return others;
    }

    /** Returns the unexpected exceptions and the repeated warnings that the nodes have logged. */
    List<String> logProblems() {
        List<String> problems = new ArrayList<>(errors.elementSet());
        warnings.entrySet().stream()
                .filter(warning -> warning.getCount() > MAX_REPEATS_OF_A_WARNING)
                .forEach(warning -> problems.add(warning.toString()));
        return problems;
    }

    @Override
    public void close() {
        log.detachAppender(appender);
        nodes.close();
    }

    private static final class AgreeingOperator implements ClusterRecovery.Operator {
        @Override
        public void print(String line) {}

        @Override
        public boolean confirm(String question) {
            return true;
        }

        @Override
        public boolean isDryRun() {
            return false;
        }

        @Override
        public Path save(String name, ClusterRecovery.Content content) {
            throw new AssertionError("all directories are on this machine, so nobody needs " + name);
        }
    }
}
