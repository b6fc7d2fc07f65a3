package io.lockstep.node.raft.transport;

import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ServerCalls;
import io.lockstep.node.base.loops.EventLoops;
import io.lockstep.node.base.tls.PortTlsContexts;
import io.lockstep.node.raft.LinkFaultInjector;
import io.lockstep.node.raft.PeerAddress;
import io.lockstep.node.raft.PeerMember;
import io.lockstep.node.raft.PeerMetrics;
import io.lockstep.node.raft.PeerTls;
import io.lockstep.node.raft.RaftConfig;
import io.lockstep.node.raft.transport.FrameCodec.Inbound;
import io.lockstep.node.raft.transport.PeerAddressCheck.Refusal;
import io.lockstep.proto.peer.Hello;
import io.lockstep.proto.peer.JoinReply;
import io.lockstep.proto.peer.JoinRequest;
import io.lockstep.proto.peer.Lane;
import io.lockstep.proto.peer.PeerGrpc;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The listening side of the peer port. It checks the handshake of each incoming stream, and then passes the stream's
 * requests on to their handler.
 */
final class PeerServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PeerServer.class);
    private static final long HANDSHAKE_SECONDS = 5;
    private static final int MAX_REMEMBERED_REFUSALS = 1_000;
    private static final String LATE_DNS = "DNS may be late. If this lasts, ";
    private static final Status NEEDS_TLS = Status.UNAUTHENTICATED.withDescription("this peer port needs TLS");

    /** Receives the requests, on an event loop. Must not block and must not throw. */
    interface Requests {
        void request(InboundStream stream, Inbound frame);

        PeerMetrics metricsOf(PeerMember peer);

        /** Requests, or a part of one, have arrived at that time. Called by the timer thread. */
        void dataArrived(InboundStream stream, long atNanos);

        /** The last stream that this peer had opened has ended. */
        void disconnected(PeerMember peer);
    }

    private final Handshake handshake;
    private final PeerAllowlist allowlist;

    /** The accepted streams. Event loops add and remove them; the timer drops those of removed members. */
    private final Map<InboundStream, InboundMeter> acceptedStreams = new ConcurrentHashMap<>();

    private final JoinHandler joins;
    private final Requests requests;
    private final ScheduledExecutorService timer;
    private final List<Server> servers = new ArrayList<>();
    private final LinkFaultInjector linkFaults;
    private final EventLoops loops;
    private final boolean checksAddresses;
    private final PeerAddressCheck addressCheck =
            new PeerAddressCheck(PeerAddressCheck.Dns.SYSTEM, PeerAddressCheck.DNS_DELAY);
    private final PeerTlsFailureLog tlsFailures = new PeerTlsFailureLog(LOG::warn);
    /** The refusals logged so far, so that a retry does not log the same line again. Written by event loops. */
    private final Set<String> loggedRefusals = ConcurrentHashMap.newKeySet();

    PeerServer(
            RaftConfig config,
            Handshake handshake,
            PeerAllowlist allowlist,
            JoinHandler joins,
            @Nullable PortTlsContexts tls,
            EventLoops loops,
            ScheduledExecutorService timer,
            Requests requests)
            throws IOException {
        this.handshake = handshake;
        this.allowlist = allowlist;
        this.joins = joins;
        this.requests = requests;
        this.timer = timer;
        this.linkFaults = config.port().linkFaults();
        this.loops = loops;
        this.checksAddresses =
                config.port().tls().filter(PeerTls::demandsNamedAddress).isPresent();
        try {
            for (RaftConfig.Listener listener : config.port().listeners()) {
                NettyServerBuilder builder = builder(config, listener, tls);
                loops.configure(builder);
                servers.add(start(builder, config, listener.tls() && !PeerTransport.isTlsOptional(config)));
            }
        } catch (IOException | RuntimeException e) {
            close();
            throw e;
        }
    }

    /** @param demandsTls whether only a member that {@linkplain PeerAllowlist#awaitsTls awaits TLS} may do without */
    private Server start(NettyServerBuilder builder, RaftConfig config, boolean demandsTls) throws IOException {
        return builder.addService(ServerServiceDefinition.builder(PeerGrpc.SERVICE_NAME)
                        .addMethod(FrameCodec.SERVE, (call, headers) -> open(call, demandsTls))
                        .addMethod(PeerGrpc.getJoinMethod(), (call, headers) -> join(call, headers, demandsTls))
                        .build())
                .addStreamTracerFactory(new InboundMeter.ServerTracers())
                .directExecutor()
                .maxInboundMessageSize(config.maxFrameBytes())
                .flowControlWindow(PeerTransport.WINDOW_BYTES)
                .keepAliveTime(10, TimeUnit.SECONDS)
                .keepAliveTimeout(10, TimeUnit.SECONDS)
                .build()
                .start();
    }

    /**
     * A request without a peer URL only asks whether the cluster runs, so it is allowed from any address. If it were
     * refused, a node whose DNS record is late could take the cluster for dead, and start a second one.
     */
    private ServerCall.Listener<JoinRequest> join(
            ServerCall<JoinRequest, JoinReply> call, Metadata headers, boolean demandsTls) {
        if (demandsTls && isPlain(call)) {
            return refuse(call);
        }
        ServerCallHandler<JoinRequest, JoinReply> handler =
                ServerCalls.asyncUnaryCall((request, response) -> checkAddress(
                        call, demandsTls && !request.getPeerUrl().isEmpty(), Handshake.hostsIn(request), refusal -> {
                            if (refusal.isPresent()) {
                                logRefusal("a request to join", refusal.get());
                                joins.postpone(response, refusal.get().reason());
                            } else {
                                joins.answer(request, response);
                            }
                        }));
        return handler.startCall(call, headers);
    }

    /**
     * Passes the reason for refusing the caller's address, if there is one, to the call's event loop.
     *
     * @param needsCertificate false if the caller would also be accepted without TLS
     */
    private void checkAddress(
            ServerCall<?, ?> call, boolean needsCertificate, List<String> hosts, Consumer<Optional<Refusal>> then) {
        if (checksAddresses && needsCertificate) {
            addressCheck
                    .refusal(call.getAttributes(), hosts)
                    .thenAcceptAsync(then, Objects.requireNonNull(loops.current()));
        } else {
            then.accept(Optional.empty());
        }
    }

    private static boolean isPlain(ServerCall<?, ?> call) {
        return call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION) == null;
    }

    private static <T> ServerCall.Listener<T> refuse(ServerCall<T, ?> call) {
        call.close(NEEDS_TLS, new Metadata());
        return new ServerCall.Listener<>() {};
    }

    private NettyServerBuilder builder(RaftConfig config, RaftConfig.Listener listener, @Nullable PortTlsContexts tls) {
        boolean isOptional = PeerTransport.isTlsOptional(config);
        return listener.tls() || isOptional
                ? NettyServerBuilder.forAddress(
                        listener.address(),
                        PeerTlsNegotiator.credentials(
                                Objects.requireNonNull(tls), tlsFailures, () -> isOptional || allowlist.anyAwaitsTls()))
                : NettyServerBuilder.forAddress(listener.address());
    }

    private ServerCall.Listener<Inbound> open(ServerCall<Inbound, byte[]> call, boolean demandsTls) {
        call.sendHeaders(new Metadata());
        call.request(1);
        StreamListener stream = new StreamListener(call, demandsTls);
        try {
            timer.schedule(stream::endIfSilent, HANDSHAKE_SECONDS, TimeUnit.SECONDS);
        } catch (RejectedExecutionException stopping) {
            stream.end(Status.UNAVAILABLE.withDescription("the member stops"));
        }
        return stream;
    }

    /** Reports the data that has arrived since the last call. Called by the timer thread. */
    void reportData() {
        acceptedStreams.forEach((stream, meter) -> {
            if (meter.pollProgress() && !stream.isCut()) {
                requests.dataArrived(stream, meter.arrivedNanos());
            }
        });
    }

    /** Returns for how long no data has arrived on the streams that a peer has opened; empty if there are none. */
    OptionalLong silentNanos(long memberId) {
        return silentNanos(stream -> stream.from().memberId() == memberId);
    }

    /** Returns the same for one lane. */
    OptionalLong silentNanos(long memberId, Lane lane) {
        return silentNanos(stream -> stream.from().memberId() == memberId && stream.lane() == lane);
    }

    private OptionalLong silentNanos(Predicate<InboundStream> counts) {
        return acceptedStreams.entrySet().stream()
                .filter(stream -> counts.test(stream.getKey()))
                .mapToLong(stream -> System.nanoTime() - stream.getValue().arrivedNanos())
                .min();
    }

    /** Returns the addresses that a peer advertises on the streams that it has open. */
    List<PeerAddress> advertisedBy(long memberId) {
        return acceptedStreams.keySet().stream()
                .filter(stream -> stream.from().memberId() == memberId)
                .flatMap(stream -> stream.advertised().stream())
                .distinct()
                .toList();
    }

    boolean hasStreamOf(PeerMember peer) {
        return silentNanos(peer.memberId()).isPresent();
    }

    /** Ends the streams of members that were removed. */
    void dropRemovedMembers() {
        acceptedStreams.keySet().forEach(this::dropIfRemoved);
    }

    private void dropIfRemoved(InboundStream stream) {
        if (!allowlist.find(stream.from().memberId()).equals(Optional.of(stream.from()))) {
            acceptedStreams.remove(stream);
            stream.close(Status.FAILED_PRECONDITION.withDescription("not a member any more"));
        }
    }

    /** A removed member is refused as a matter of routine: that is how it learns of its removal. */
    private void logRefusal(Hello hello, String refusal) {
        String line = "refused " + streamOf(hello) + ": " + refusal;
        logOnce(handshake.isFromRemovedMember(hello) ? LOG::info : LOG::error, line);
    }

    private void logRefusal(String what, Refusal refusal) {
        if (refusal.mayBeLateDns()) {
            logOnce(LOG::info, "postponed " + what + ": " + LATE_DNS + refusal.reason());
        } else {
            logOnce(LOG::error, "refused " + what + ": " + refusal.reason());
        }
    }

    private static String streamOf(Hello hello) {
        return "a stream of member " + Long.toHexString(hello.getFromMember());
    }

    private void logOnce(Consumer<String> log, String line) {
        if (loggedRefusals.size() < MAX_REMEMBERED_REFUSALS && loggedRefusals.add(line)) {
            log.accept(line);
        }
    }

    @Override
    public void close() {
        servers.forEach(Server::shutdownNow);
        addressCheck.close();
        try {
            for (Server server : servers) {
                server.awaitTermination(3, TimeUnit.SECONDS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private final class StreamListener extends ServerCall.Listener<Inbound> {
        private final ServerCall<Inbound, byte[]> call;
        private final boolean demandsTls;
        private final InboundMeter meter = InboundMeter.ofCurrentCall();
        /**
         * The accepted stream; null until the handshake is accepted. Written by the stream's event loop, read by the
         * timer to check the deadline.
         */
        private volatile @Nullable InboundStream stream;

        private boolean over;

        StreamListener(ServerCall<Inbound, byte[]> call, boolean demandsTls) {
            this.call = call;
            this.demandsTls = demandsTls;
        }

        private void end(Status how) {
            over = true;
            call.close(how, new Metadata());
        }

        @Override
        public void onMessage(Inbound frame) {
            InboundStream open = stream;
            if (open != null) {
                if (!open.isCut()) {
                    open.metrics().received(frame.message().getSerializedSize());
                    requests.request(open, frame);
                }
                call.request(1);
            } else if (!over) {
                greet(frame);
            }
        }

        private void greet(Inbound frame) {
            if (!(frame.message() instanceof Hello hello)) {
                end(Status.FAILED_PRECONDITION.withDescription("the first frame must be a handshake"));
                return;
            }
            if (!linkFaults.isOpen(hello.getFromMember())) {
                call.request(1); // a simulated partition drops the handshake
                return;
            }
            boolean needsTls = demandsTls && !allowlist.awaitsTls(hello.getFromMember());
            if (needsTls && isPlain(call)) {
                end(NEEDS_TLS);
                return;
            }
            checkAddress(call, needsTls, Handshake.hostsIn(hello), wrongAddress -> {
                if (wrongAddress.isPresent()) {
                    refuseAddress(hello, wrongAddress.get());
                } else if (!over) {
                    respond(hello, handshake.refusal(hello));
                }
            });
        }

        /** Late DNS is routine, so it must not look like a refusal. */
        private void refuseAddress(Hello hello, Refusal refusal) {
            logRefusal(streamOf(hello), refusal);
            if (over) {
                return; // DNS was slower than the handshake's timeout
            }
            if (refusal.mayBeLateDns()) {
                end(Status.UNAVAILABLE.withDescription(LATE_DNS + refusal.reason()));
            } else {
                respond(hello, refusal.reason());
            }
        }

        private void respond(Hello hello, @Nullable String refusal) {
            if (Handshake.NOT_YET.equals(refusal)) {
                end(Status.UNAVAILABLE.withDescription(refusal));
            } else if (refusal == null) {
                PeerMember from = allowlist.find(hello.getFromMember()).orElse(null);
                if (from == null) {
                    end(Status.FAILED_PRECONDITION.withDescription("not a member any more"));
                    return;
                }
                call.sendMessage(FrameCodec.encode(0, handshake.accept(hello)));
                InboundStream accepted =
                        new InboundStream(call, from, hello, linkFaults, requests.metricsOf(from), timer);
                stream = accepted;
                acceptedStreams.put(accepted, meter);
                dropIfRemoved(accepted); // the timer missed this stream if its member was just removed
                call.request(1);
            } else {
                logRefusal(hello, refusal);
                call.sendMessage(FrameCodec.encode(0, handshake.refuse(hello, refusal)));
                end(Status.OK);
            }
        }

        private void endIfSilent() {
            if (stream == null && !call.isCancelled()) {
                try {
                    call.close(Status.DEADLINE_EXCEEDED.withDescription("no handshake in time"), new Metadata());
                } catch (IllegalStateException e) {
                    // The stream was refused and closed in the meantime.
                    LOG.debug("stream already closed", e);
                }
            }
        }

        @Override
        public void onHalfClose() {
            InboundStream open = stream;
            if (open != null) {
                open.close(Status.OK);
            }
        }

        @Override
        public void onCancel() {
            forget();
        }

        @Override
        public void onComplete() {
            forget();
        }

        private void forget() {
            over = true;
            InboundStream open = stream;
            if (open != null && acceptedStreams.remove(open) != null && !hasStreamOf(open.from())) {
                requests.disconnected(open.from());
            }
        }
    }
}
